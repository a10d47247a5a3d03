import { Redis as UpstashRedis } from "@upstash/redis";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { type Fetch, upstash } from "../../../adapters/upstash.ts";
import { subscribe } from "../../../adapters/upstash-subscribe.ts";
import { createLocks, type LockEvent, type Transport } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";
import { failsWith } from "../../support/outcome.ts";
import { withOwnFetch } from "../../support/own-fetch.ts";

const url = "https://upstash.invalid";
const token = "AXlzAAIjcDFrandom+token==";

const responding = (status: number, body: string) => vi.fn(async () => new Response(body, { status }));

test.each([
  ["fetch", () => upstash({ url, token })],
  ["an @upstash/redis client", () => upstash(new UpstashRedis({ url, token }))],
])("through %s, a used-up plan ends a wait after one request and is not blamed on the token", async (_, connect) => {
  const error = "ERR This database has reached current Fixed plan limits. Please upgrade manually";
  const fetch = responding(403, JSON.stringify({ error }));

  const { message } = await withOwnFetch(fetch, () => failsWith("BACKEND", createLocks(connect()).acquire("a")));
  expect(message).toMatch(/Upgrade the plan of this database, or raise its budget\.$/);
  expect(fetch).toHaveBeenCalledOnce();
});

/** The clock does not advance, so the cleanup is not retried. */
function failAttempt(transport: Transport): Promise<Error> {
  return failsWith("BACKEND", createLocks(transport, { clock: virtualClock(), onEvent() {} }).tryAcquire("a"));
}

describe.for([
  { client: "fetch", connect: () => upstash({ url, token }) },
  { client: "an @upstash/redis client", connect: () => upstash(new UpstashRedis({ url, token })) },
])("through $client", ({ connect }) => {
  test.for([
    { status: 429, body: "<html>Sorry</html>" },
    { status: 502, body: "<html>Sorry</html>" },
    { status: 503, body: '{"message":"Sorry"}' },
  ])("HTTP $status with $body is reported as an outage", async ({ status, body }) => {
    const attempt = () => failAttempt(connect());

    const { message } = await withOwnFetch(responding(status, body), attempt);

    expect(message).toContain("Upstash or a gateway is unavailable");
    expect(message).not.toContain("Check that Redis is running");
  });
});

test("HTTP 530, which a Worker gets for an unknown host, points at the URL", async () => {
  const { message } = await failAttempt(upstash({ url, token, fetch: responding(530, "error code: 1016") }));

  expect(message).toMatch(/HTTP 530.*URL/);
  expect(message).not.toMatch(/unavailable|later/);
});

test("an @upstash/redis client's error for a gateway's JSON is recognized by its start", async () => {
  const reject = () => Promise.reject(new Error("undefined, some other text"));
  const client = { set: reject, eval: reject };

  const { message } = await failAttempt(upstash(client));

  expect(message).toContain("Upstash or a gateway is unavailable");
});

test("Upstash's own server error is not blamed on the URL either", async () => {
  const { message } = await failAttempt(upstash({ url, token, fetch: responding(500, '{"error":"Sorry"}') }));

  expect(message).toMatch(/HTTP 500: Sorry\. Try again later\.$/);
});

test("a gateway's timeout is retried, even with a JSON error", async () => {
  const fetch = vi.fn<Fetch>(async () => ({ status: 408, text: async () => '{"error":"Request Timeout"}' }));
  const clock = virtualClock();
  const locks = createLocks(upstash({ url, token, fetch }), { clock });
  const beganAt = clock.now();

  await failsWith("BACKEND", clock.runUntilSettled(locks.acquire("a", { wait: "5s" })));

  expect(clock.now() - beganAt).toBeGreaterThan(4000);
});

/** Returns the message of the `failed` event of a waiter that subscribes with this `fetch`. */
async function subscriptionError(fetch: Fetch, options = { token }): Promise<string> {
  const failures: string[] = [];
  const onEvent = ({ error }: LockEvent) => void (error && failures.push(error.message));
  const wakeups = subscribe({ url, fetch, ...options });
  await using locks = createLocks({ ...memory(), wakeups }, { onEvent, wait: "1m" });

  const holder = await locks.acquire("a");
  const waiting = locks.request("a", () => {});
  await expect.poll(() => failures).toHaveLength(1);

  await holder.release();
  await waiting;
  return failures[0] as string;
}

test.each([
  [400, '{"error":"no such endpoint"}', "supports /subscribe"],
  [404, "Not Found", "supports /subscribe"],
  [200, "", "supports /subscribe"],
  [400, `{"error":"NOPERM this user may not run 'subscribe'"}`, "+subscribe"],
])("a subscription that gets HTTP %i with %j does not report an outage", async (status, body, advice) => {
  const message = await subscriptionError(responding(status, body));

  expect(message).toContain("pub/sub is unavailable, so waiters fall back to polling");
  expect(message).toContain(advice);
  expect(message).not.toContain("Redis is running");
});

describe("the REST token", () => {
  const START = token.slice(0, 8);

  test.each<[string, Fetch]>([
    ["in a response", responding(401, `invalid token ${token}`)],
    ["after an escape sequence", responding(401, JSON.stringify({ error: `invalid token:\n${token}` }))],
    ["percent-encoded", responding(400, `/subscribe?_token=${encodeURIComponent(token)}`)],
    ["where the response is truncated", responding(401, `${" ".repeat(190)}${token}`)],
    ["in an error from fetch", () => Promise.reject(new Error("failed", { cause: new Error(`token ${token}`) }))],
  ])("is removed from a subscription's error if it is %s", async (_, fetch) => {
    const message = await subscriptionError(fetch);

    expect(message).toContain("<secret>");
    expect(message).not.toContain(START);
  });

  test.each([token, "Xk3v9Qp2Lm", "hunter"])("is removed from a command's error if it is %s", async (token) => {
    const fetch = responding(401, JSON.stringify({ error: `invalid token ${token}` }));

    const { message } = await failsWith("BACKEND", createLocks(upstash({ url, token, fetch })).acquire("a"));
    expect(message).toContain("invalid token <secret>");
  });

  test("is not looked for in the HTTP status", async () => {
    const fetch = responding(401, JSON.stringify({ error: "Unauthorized" }));

    const { message } = await failsWith("BACKEND", createLocks(upstash({ url, token: "1", fetch })).acquire("a"));
    expect(message).toContain("HTTP 401: Unauthorized. Check the password or token");
  });

  test.each([
    ["password", "ERR invalid password", "Check the password or token"],
    ["limit", "ERR max requests limit exceeded", "Raise the request quota"],
    ["1", "ERR Error running script (call to f_0): @user_script:1: WRONGTYPE wrong kind of value", "holds other data"],
  ])("%s stays in an error that it identifies", async (token, error, advice) => {
    const fetch = responding(400, JSON.stringify({ error }));
    const locks = createLocks(upstash({ url, token, fetch }), { maxAttempts: 1 });
    onTestFinished(() => locks.close({ grace: 0 }));

    const { message } = await failsWith("BACKEND", locks.acquire("a"));

    expect(message).toContain(advice);
    expect(message).not.toContain("<secret>");
  });

  test("is removed where the server echoes it, even if it also identifies the error", async () => {
    const fetch = responding(400, JSON.stringify({ error: 'ERR invalid password: "password" was rejected' }));
    const locks = createLocks(upstash({ url, token: "password", fetch }));

    const { message } = await failsWith("BACKEND", locks.acquire("a"));

    expect(message).toContain('ERR invalid password: "<secret>" was rejected');
  });

  test("may be missing from a subscription, whose waiters then poll", async () => {
    const fetch = responding(200, "");

    const message = await subscriptionError(fetch, { token: undefined as never });

    expect(message).toContain('"token" is not set');
    expect(fetch).not.toHaveBeenCalled();
  });

  test("is also removed from inside a word if it has 12 characters", async () => {
    const message = await subscriptionError(responding(401, "invalid BearerXk3v9Qp2LmZa"), { token: "Xk3v9Qp2LmZa" });

    expect(message).toContain("invalid Bearer<secret>");
  });

  test("is only removed as a whole word if it is short", async () => {
    const message = await subscriptionError(responding(401, "localhost rejects local"), { token: "local" });

    expect(message).toContain("localhost rejects <secret>");
  });
});

test("an error response from holdfast dev does not suggest starting it", async () => {
  const fetch = async () => ({ status: 500, text: async () => '{"error":"broken"}' });
  const clock = virtualClock();
  const locks = createLocks(upstash({ url: "http://127.0.0.1:1", token: "local", fetch }), { clock });

  expect((await failsWith("BACKEND", locks.tryAcquire("x"))).message).not.toContain("holdfast dev");
});

test.each([
  ["local", true],
  ["of-a-proxy", false],
])("with the token %s, a refused connection on loopback suggests starting holdfast dev: %s", async (token, isDev) => {
  const fetch = () => Promise.reject(new TypeError("fetch failed"));
  const locks = createLocks(upstash({ url: "http://127.0.0.1:1", token, fetch }), { clock: virtualClock() });

  const { message } = await failsWith("BACKEND", locks.tryAcquire("x", { maxAttempts: 1 }));

  expect(message.includes("holdfast dev")).toBe(isDev);
});

test("options without a URL are told what is missing, and not taken for a mock", () => {
  expect(() => upstash({ token } as never)).toThrow('"url"');
});
