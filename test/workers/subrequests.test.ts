// The subrequests that a Worker sends to Upstash. docs/reference/costs.md has their numbers.
import { afterAll, beforeAll, expect, inject, onTestFinished, test } from "vitest";
import { upstash } from "../../adapters/upstash.ts";
import { createLocks, type Lease } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { bundleWithDist } from "../support/cloudflare/bundle.ts";
import { LATEST_DATE, QUIET, startWorkerd, workerOptionsFor } from "../support/cloudflare/workerd.ts";
import { root } from "../support/docs/markdown.ts";
import { startTcpProxy } from "../support/network/tcp-proxy.ts";
import { failsWith, outcome } from "../support/outcome.ts";
import type { TestLock } from "../support/redis/lock-inspector.ts";
import { respClient } from "../support/redis/resp.ts";
import { startRedis } from "../support/servers/redis.ts";
import { type RestFixture, restFixture } from "../support/upstash/fixture.ts";
import { startRestServer } from "../support/upstash/server.ts";
import { bundle } from "./support/bundle.ts";
import { isRelease } from "./support/fixture.ts";

let rest: RestFixture;
beforeAll(async () => {
  rest = await restFixture(`${inject("redisPrefix")}subrequests:`, { redisUrl: inject("redisUrl") });
});
afterAll(() => rest?.close());

const sent = (lock: TestLock) => rest.server.requests.filter(({ command }) => lock.about(command));

// The cost of verify() and extend() is listed in docs/reference/costs.md, and checked by that page's test.
test("a release takes one subrequest, even if the lock is gone", async () => {
  const lock = rest.fresh();
  async function releasing(lease: Lease): Promise<number> {
    const before = sent(lock).length;
    await lease.release();
    return sent(lock).length - before;
  }
  const lease = await rest.locks().acquire(lock.name);
  expect([await releasing(lease), await releasing(lease)]).toEqual([1, 0]);
  const gone = await rest.locks().acquire(lock.name);
  await rest.redis.send("DEL", lock.key);
  expect(await releasing(gone)).toBe(1);
});

test.each(["busy", "badGateway", "stall"] as const)(
  "a wait (%s) sends no more than maxAttempts attempts, plus at most two requests for cleanup",
  async (trouble) => {
    const lock = rest.fresh();
    if (trouble === "busy") await rest.redis.send("SET", lock.key, "somebody else", "PX", "600000");
    else {
      const when = (command: string[]) => lock.about(command) && !isRelease(command);
      rest.server.faults.always(trouble, { executed: true, when });
    }
    const cleanUps: Promise<unknown>[] = [];
    // Short only where the test waits for the timeout.
    const commandTimeout = trouble === "stall" ? 1000 : 30_000;
    const options = { maxAttempts: 6, wait: "10m", retry: { min: 5, max: 20 }, commandTimeout };
    const waitUntil = (cleanUp: Promise<unknown>) => void cleanUps.push(cleanUp);
    const code = trouble === "busy" ? "TIMEOUT" : "BACKEND";
    await expect(rest.locks({ ...options, waitUntil }).acquire(lock.name)).rejects.toMatchObject({ code });
    await Promise.all(cleanUps);
    const releases = sent(lock).filter(({ command }) => isRelease(command)).length;
    // If the first attempt sends a hash, which depends on the earlier tests, an error page is followed by the source.
    const repeats = trouble === "badGateway" && sent(lock)[0]?.sent[0]?.[0] === "EVALSHA" ? 1 : 0;
    expect(sent(lock).length - releases).toBe(6 + repeats);
    expect(trouble === "busy" ? [1] : [1, 2]).toContain(releases);
  },
);

test("a cleanup that keeps failing retries for one TTL, with 10 to 25 requests", async () => {
  for (const ttl of ["5s", "30s"]) {
    const clock = virtualClock();
    let count = 0;
    const fails = async () => {
      count++;
      throw new Error("HTTP 502");
    };
    const cleanUps: Promise<unknown>[] = [];
    const waitUntil = (cleanUp: Promise<unknown>) => void cleanUps.push(cleanUp);
    const locks = createLocks({ set: fails, eval: fails }, { clock, wait: 0, ttl, waitUntil });
    await expect(clock.runUntilSettled(locks.acquire("n"))).rejects.toMatchObject({ code: "BACKEND" });
    await clock.runUntilSettled(Promise.all(cleanUps));
    expect(count).toBeGreaterThan(10);
    expect(count).toBeLessThan(25);
  }
});

test.each([
  { maxOutage: "20s", attempts: 8 },
  { maxOutage: "1m", attempts: 10 },
])("a single attempt is sent about $attempts times in an outage of $maxOutage", async ({ maxOutage, attempts }) => {
  async function countRequests(respond: () => Promise<Response>): Promise<number> {
    const clock = virtualClock();
    let count = 0;
    const fetch = (_url: string, init: { body?: unknown }) => {
      if (!isRelease(JSON.parse(String(init.body)))) count++;
      return respond();
    };
    const locks = createLocks(upstash({ url: "https://example.test", token: "local", fetch }), { clock });
    await expect(clock.runUntilSettled(locks.tryAcquire("n", { maxOutage }))).rejects.toMatchObject({
      code: "BACKEND",
    });
    return count;
  }

  const withErrors = await countRequests(async () => new Response("Bad Gateway", { status: 502 }));
  const withDroppedConnections = await countRequests(() => Promise.reject(new Error("Network connection lost.")));

  expect(Math.abs(withErrors - attempts)).toBeLessThanOrEqual(1);
  expect(withDroppedConnections - withErrors, "the resends").toBe(3);
});

/** One request of a Worker, in virtual time, while Upstash is down. Its `fetch` throws as Cloudflare's does at `limit`. */
function createWorkerInOutage(limit: number) {
  const background: Promise<unknown>[] = [];
  let count = 0;

  async function fetch(): Promise<Response> {
    if (++count > limit) throw new Error("Too many subrequests.");
    return new Response("Bad Gateway", { status: 502 });
  }

  return {
    clock: virtualClock(),
    backend: upstash({ url: "https://example.test", token: "local", fetch }),
    waitUntil: (work: Promise<unknown>) => void background.push(work),
    background,
    sent: () => count,
  };
}

test.each([true, false])("a cleanup with fence: %s sends about 20 requests in an outage", async (fence) => {
  const { clock, backend, waitUntil, background, sent } = createWorkerInOutage(Infinity);
  const locks = createLocks(backend, { clock, wait: 0, fence, waitUntil });

  await clock.runUntilSettled(outcome(locks.acquire("n")));
  await clock.runUntilSettled(Promise.all(background));

  expect(Math.abs(sent() - 20)).toBeLessThan(5);
});

test("the cleanups of several failed waits end quietly at the subrequest limit", async () => {
  const { clock, backend, waitUntil, background, sent } = createWorkerInOutage(50);
  const locks = createLocks(backend, { clock, wait: "1s", waitUntil });

  await clock.runUntilSettled(Promise.all(["a", "b", "c"].map((name) => failsWith("BACKEND", locks.acquire(name)))));
  const sentBeforeResponse = sent();
  await clock.runUntilSettled(Promise.all(background));

  expect(sentBeforeResponse).toBeLessThan(50);
  expect(sent(), "one refused request for each cleanup").toBe(50 + 3);
});

/** A Worker that locks all the seats of an order. */
const SEATS_WORKER = `
import { createLocks } from "holdfast";
import { upstash } from "holdfast/upstash";

export default {
  async fetch(request, env, ctx) {
    const seats = await request.json();
    const locks = createLocks(upstash.fromEnv(env), { waitUntil: ctx });
    return Response.json(await locks.request(seats, (lease) => lease.names));
  },
};`;

test("an order of 24 seats takes 2 subrequests, and leaves no seat locked", async () => {
  const redis = await startRedis();
  const rest = await startRestServer({ redisUrl: redis.url });
  const inspector = respClient(redis.url);
  const code = await bundleWithDist({ stdin: { contents: SEATS_WORKER, resolveDir: root }, platform: "neutral" });
  const miniflare = startWorkerd({
    ...workerOptionsFor(code),
    bindings: { UPSTASH_REDIS_REST_URL: rest.url, UPSTASH_REDIS_REST_TOKEN: rest.token },
  });
  onTestFinished(async () => {
    await miniflare.dispose();
    await rest.close();
    inspector.close();
    await redis.stop();
  });
  const seats = Array.from({ length: 24 }, (_, index) => `seat:${index}`);

  const response = await miniflare.dispatchFetch("http://worker/", { method: "POST", body: JSON.stringify(seats) });

  expect(await response.json()).toEqual(seats);
  expect(rest.requests.map(({ commands }) => commands.length)).toEqual([2, 24]);
  expect(await inspector.send("KEYS", "lock:*")).toEqual([]);
});

/** The ways in which a Worker can create the Upstash adapter. */
const FORMS = { fetch: "shared", "an adapter per lock": "upstash(REST)", client: "upstash(client)" };

const workerWith = (adapter: string) => `
import { Redis } from "@upstash/redis/cloudflare";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks } from "../../../src/index.ts";

const client = new Redis(REST);
const shared = upstash(REST);
const run = (name, ctx) => createLocks(${adapter}, { waitUntil: ctx, commandTimeout: "30s" }).request(name, () => "ran");

export default {
  queue: (batch, env, ctx) => Promise.all(batch.messages.map(({ id }) => run(id, ctx))),
  async fetch(request, env, ctx) {
    const name = new URL(request.url).pathname;
    if (name !== "/terminated") return new Response(await run(name, ctx));

    // Leaves a command in the queue, as if the runtime had dropped its microtask.
    const { resolve } = Promise;
    Promise.resolve = () => new Promise(() => {});
    void shared.set("orphan", "token", { nx: true, px: 1000 });
    Promise.resolve = resolve;
    return new Response("ended");
  },
};`;

async function start(form: keyof typeof FORMS) {
  const redis = await startRedis();
  const rest = await startRestServer({ redisUrl: redis.url });
  const proxy = await startTcpProxy(Number(new URL(rest.url).port));
  const define = { REST: { url: `http://127.0.0.1:${proxy.port}`, token: rest.token } };
  const miniflare = startWorkerd({
    ...workerOptionsFor(await bundle(workerWith(FORMS[form]), { define }), LATEST_DATE),
    // workerd warns when a command of a request that has ended gets its response.
    ...QUIET,
    compatibilityFlags: ["service_binding_extra_handlers"],
  });
  onTestFinished(async () => {
    await miniflare.dispose();
    await proxy.close();
    await rest.close();
    await redis.stop();
  });
  return { miniflare, rest, proxy };
}

test.each([
  { form: "fetch", subrequests: 2, concurrent: 1 },
  { form: "an adapter per lock", subrequests: 40, concurrent: 20 },
  { form: "client", subrequests: 2, concurrent: 1 },
] as const)("a queue batch with 20 locks makes $subrequests subrequests through $form", async (expected) => {
  const { miniflare, rest, proxy } = await start(expected.form);
  const messages = Array.from({ length: 20 }, (_, id) => ({
    id: `${id}`,
    timestamp: new Date(),
    attempts: 1,
    body: id,
  }));
  const worker = (await miniflare.getWorker()) as unknown as { queue(name: string, batch: object[]): Promise<object> };

  // No response arrives until every acquire request has been sent.
  proxy.blackhole(true, "replies");
  const outcome = worker.queue("jobs", messages);
  await expect.poll(() => rest.requests.length).toBe(expected.concurrent);
  expect(proxy.connections).toBe(expected.concurrent);
  proxy.blackhole(false);

  expect(await outcome).toMatchObject({ outcome: "ok" });
  expect(rest.requests).toHaveLength(expected.subrequests);
});

test.each(["fetch", "client"] as const)(
  "requests that share an adapter for %s do not wait for each other",
  async (form) => {
    const { miniflare, rest } = await start(form);
    const textOf = async (name: string) => (await miniflare.dispatchFetch(`http://worker/${name}`)).text();

    rest.faults.next("stall");
    const stalled = textOf("stalled").catch(() => "ended");
    await expect.poll(() => rest.requests.length).toBe(1);

    const others = await Promise.all(["a", "b", "c", "d"].map(textOf));
    expect(others).toEqual(["ran", "ran", "ran", "ran"]);
    expect(await Promise.race([stalled, "still waiting"])).toBe("still waiting");
  },
);

test("a command that an ended request has left in the queue does not fail the next request", async () => {
  const { miniflare, rest } = await start("fetch");
  await (await miniflare.dispatchFetch("http://worker/terminated")).text();

  expect(await (await miniflare.dispatchFetch("http://worker/next")).text()).toBe("ran");
  expect(rest.requests[0]?.commands).toHaveLength(2);
});

test("a later request sends a script's hash, although it has a new adapter", async () => {
  const { miniflare, rest } = await start("an adapter per lock");

  for (const name of ["a", "b"]) await (await miniflare.dispatchFetch(`http://worker/${name}`)).text();

  expect(rest.requests.map(({ sent }) => sent[0]?.[0])).toEqual(["EVAL", "EVAL", "EVALSHA", "EVALSHA"]);
});
