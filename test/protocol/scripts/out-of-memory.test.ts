import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { lastRun, runScheduled } from "../../../src/cron.ts";
import { createLocks, type Lease, type Locks, type SharedLease, type Transport } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { expectBackendError } from "../../support/outcome.ts";
import { type ConnectedTransport, PUBSUB_CLIENTS } from "../../support/redis/clients.ts";
import { type RespClient, respClient } from "../../support/redis/resp.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";

let server: RedisServer;
let redis: RespClient;
let connected: ConnectedTransport;
let locks: Locks;
let others: Locks;
let ofQuorum: Locks;
beforeAll(async () => {
  server = await startRedis({ args: ["--maxmemory-policy", "noeviction"] });
  redis = respClient(server.url);
  connected = await PUBSUB_CLIENTS["ioredis 6"](server.url);
  [locks, others] = [createLocks(connected.transport, { wait: "1m" }), createLocks(connected.transport)];
  ofQuorum = createLocks(quorum([1, 2, 3].map(vote), { maxTtl: 0 }));
});
afterAll(async () => {
  await Promise.all([locks, others, ofQuorum].map((each) => each.close()));
  await connected.close();
  redis.close();
  await server.stop();
});

/** Uses the out-of-memory Redis as one server of a quorum, with a separate key prefix. */
function vote(index: number): Transport {
  const own = (key: string) => `${index}${key}`;
  return {
    set: (key, ...rest) => connected.transport.set(own(key), ...rest),
    eval: (script, keys, args) => connected.transport.eval(script, keys.map(own), args),
  };
}

const fill = () => redis.send("CONFIG", "SET", "maxmemory", "1");
const makeRoom = () => redis.send("CONFIG", "SET", "maxmemory", "0");
beforeEach(async () => {
  await makeRoom();
  await redis.send("FLUSHALL");
});

/** Returns a lease that was acquired from the wait queue, after another holder released the lock. */
async function acquireQueued(name: string, options: object = {}): Promise<Lease | SharedLease> {
  const first = await others.acquire(name);
  const next = locks.acquire(name, options);
  await expect.poll(async () => (await others.query(name)).waiting, { message: "nobody waits" }).toBe(1);
  await first.release();
  return next;
}

describe("when Redis is out of memory, a held lock can be verified, extended and released:", () => {
  test.each<[string, () => Promise<Lease | SharedLease>]>([
    ["a lock", () => locks.acquire("x")],
    ["a lock without a fencing token", () => locks.acquire("x", { fence: false })],
    ["a lock acquired by polling", () => locks.acquire("x", { fair: false })],
    ["a lock acquired from the wait queue", () => acquireQueued("x")],
    ["a lock with minHold", () => locks.acquire("x", { minHold: "5m" })],
    ["a semaphore permit", () => locks.acquire("x", { limit: 2 })],
    ["a permit with minHold", () => locks.acquire("x", { limit: 2, minHold: "5m" })],
    ["a shared lock acquired from the wait queue", () => acquireQueued("x", { mode: "shared" })],
    ["a multi-key lock", () => locks.acquire(["x", "y"])],
    [
      "a stolen lock",
      async () => {
        await others.acquire("x");
        return locks.acquire("x", { steal: true });
      },
    ],
    ["a quorum lock", () => ofQuorum.acquire("x")],
    ["a quorum lock without a fencing token", () => ofQuorum.acquire("x", { fence: false })],
    ["a quorum lock with minHold", () => ofQuorum.acquire("x", { minHold: "5m" })],
  ])("%s", async (_, take) => {
    const lease = await take();
    await fill();
    expect(await lease.verify()).toBe(true);
    await lease.extend("10m");
    expect(lease.remaining()).toBeGreaterThan(500_000);
    expect(await lease.release()).toBe(true);
    await expectBackendError(others.acquire("z", { maxAttempts: 1 }), /OOM/, /maxmemory/);
  });
});

test("when Redis is out of memory, exclusive, shared and multi-key waiters still get the lock", async () => {
  const calls = [
    () => locks.acquire("x"),
    () => locks.acquire("x", { mode: "shared" }),
    // A fair call acquires its first key before Redis runs out of memory.
    () => locks.acquire(["a", "x"], { fair: true }),
  ];
  for (const call of calls) {
    const first = await others.acquire("x");
    const next = call();
    await expect.poll(async () => (await others.query("x")).waiting, { message: "nobody waits" }).toBe(1);
    await fill();
    await first.release();
    expect(await (await next).release()).toBe(true);
    await makeRoom();
  }
});

test("when Redis is out of memory and has lost the record, a shared waiter still gets the lock", async () => {
  const losingRecord: Transport = {
    ...connected.transport,
    async eval(script, keys, args) {
      // Both go out in one tick on the holder's connection, so that its release cannot restore the record in between.
      const [, reply] = await Promise.all([
        connected.transport.eval("return redis.call('DEL', KEYS[1])", ["fence.7t5:lock:x"], []),
        connected.transport.eval(script, keys, args),
      ]);
      return reply;
    },
  };
  await using reader = createLocks(losingRecord, { wait: "1m" });
  const first = await others.acquire("x");
  const next = reader.acquire("x", { mode: "shared" });
  await expect.poll(async () => (await others.query("x")).waiting, { message: "nobody waits" }).toBe(1);

  await fill();
  await first.release();

  expect(await (await next).release()).toBe(true);
});

test("when Redis is out of memory, forceRelease works and singleFlight returns its result", async () => {
  await others.acquire("x");
  const result = singleFlight(locks, "flight", { keep: "1m" }, async () => {
    await fill();
    return "made";
  });
  expect(await result).toBe("made");
  expect(await locks.forceRelease("x")).toBe(true);
  expect((await locks.query("x")).held).toBe(false);
});

test("when Redis is out of memory at the end of a scheduled job, the history stays and the job is not repeated", async () => {
  const options = { at: new Date(Math.floor(Date.now() / 1000) * 1000) };
  expect(await runScheduled(locks, "x", options, fill)).toBe(true);

  await makeRoom();

  expect(await lastRun(locks, "x")).toMatchObject({ finishedAt: undefined });
  expect(await runScheduled(locks, "x", options, () => {})).toBe(false);
});
