import { afterAll, beforeAll, expect, inject, test } from "vitest";
import { upstash } from "../../adapters/upstash.ts";
import { createLocks, type Lease } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { failsWith, outcome } from "../support/outcome.ts";
import type { TestLock } from "../support/redis/lock-inspector.ts";
import { type RestFixture, restFixture } from "../support/upstash/fixture.ts";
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
    const locks = createLocks({ set: fails, eval: fails, deleteIf: fails }, { clock, wait: 0, ttl, waitUntil });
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

test.each([
  { fence: true, requests: 20 },
  { fence: false, requests: 40 },
])("a cleanup with fence: $fence sends about $requests requests in an outage", async ({ fence, requests }) => {
  const { clock, backend, waitUntil, background, sent } = createWorkerInOutage(Infinity);
  const locks = createLocks(backend, { clock, wait: 0, fence, waitUntil });

  await clock.runUntilSettled(outcome(locks.acquire("n")));
  await clock.runUntilSettled(Promise.all(background));

  expect(Math.abs(sent() - requests)).toBeLessThan(requests / 4);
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
