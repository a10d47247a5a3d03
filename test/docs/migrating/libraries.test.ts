// Checks the behavior and the client setup that docs/migrating/libraries.md describes. ports/ compares the calls.
import { Redis, type RedisOptions } from "ioredis";
import { Mutex } from "redis-semaphore";
import Redlock from "redlock";
import { afterAll, beforeAll, expect, inject, onTestFinished, test, vi } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { inlineCodeIn } from "../../support/docs/markdown.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { findTable } from "../../support/docs/tables.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import { Redlock5, SesameRedlock } from "./ports/libraries.ts";
import { PAGE, runSetup } from "./ports/page.ts";

const MINUTE = 60_000;
const client = new Redis(inject("redisUrl"));
afterAll(() => client.disconnect());

const keyOf = (name: string) => `${inject("redisPrefix")}behavior:${name}`;
const newLocks = () => createLocks(ioredis(client, { wakeups: false }), { prefix: "", ttl: MINUTE });

const [, stopRefreshPort = ""] = findTable(PAGE, "`stopRefresh()`").find(([old]) => old === "`stopRefresh()`") ?? [];
const stopRefresh = new Function("lease", inlineCodeIn(stopRefreshPort).join(""));

test("close() leaves a lock to expire, as redlock.quit() does", async () => {
  const redlock = new Redlock([client.duplicate()]);
  await redlock.acquire([keyOf("quit")], MINUTE);
  await redlock.quit();
  expect(await client.pttl(keyOf("quit"))).toBeGreaterThan(0);

  const locks = newLocks();
  await locks.acquire([keyOf("close")]);
  await locks.close();
  expect(await client.pttl(keyOf("close"))).toBeGreaterThan(0);
});

test("after close(), a lock with minHold or one that was handed over still excludes redlock", async () => {
  const [first, second, handedOver] = [keyOf("first"), keyOf("second"), keyOf("handed over")];
  const locks = newLocks();
  await locks.acquire([first, second], { minHold: MINUTE });
  (await locks.acquire([handedOver])).handOver();
  await locks.close();

  const redlock = new Redlock([client], { retryCount: 0 });
  for (const key of [first, second, handedOver]) {
    await expect(redlock.acquire([key], MINUTE), key).rejects.toMatchObject({ name: "ExecutionError" });
  }
});

test("a duration below one second, which redlock accepts as a number, needs a unit", async () => {
  await new Redlock([client]).acquire([keyOf("short")], 999);

  const { locks } = virtualLocks();
  await expect(locks.acquire(["short"], { ttl: 999 })).rejects.toMatchObject({ code: "OPTIONS" });
  expect(await locks.acquire(["short"], { ttl: "999ms" })).toMatchObject({ held: true });
});

test("redis-semaphore's stopRefresh() stops the renewals and leaves the lock to expire", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const mutex = new Mutex(client as never, keyOf("refresh"), { lockTimeout: MINUTE });
  await mutex.acquire();
  expect(vi.getTimerCount()).toBe(1);

  mutex.stopRefresh();
  expect(vi.getTimerCount()).toBe(0);
  expect(await client.pttl(`mutex:${keyOf("refresh")}`)).toBeGreaterThan(0);
  await mutex.release();
});

test("the port of stopRefresh() does the same", async () => {
  const { clock, locks } = virtualLocks();
  stopRefresh(await locks.acquire("job", { ttl: MINUTE, renew: true }));

  await clock.advance(MINUTE - 1);
  expect(await locks.query("job")).toMatchObject({ held: true });
  await clock.advance(2);
  expect(await locks.query("job")).toMatchObject({ held: false });
});

test("neither stopRefresh() nor its port throws once the lock is gone", async () => {
  const mutex = new Mutex(client as never, keyOf("gone"), { lockTimeout: MINUTE });
  await mutex.acquire();
  await client.del(`mutex:${keyOf("gone")}`);
  expect(() => mutex.stopRefresh()).not.toThrow();

  const { clock, locks } = virtualLocks();
  const lease = await locks.acquire("job", { ttl: MINUTE });
  await clock.advance(2 * MINUTE);
  expect(() => stopRefresh(lease)).not.toThrow();
});

test("a wait that is shorter than the round trip fails on a free lock", async () => {
  const { clock, locks, network } = virtualLocks();
  network.treat = () => ({ responseDelay: 150 });
  const acquire = (name: string, wait: number) => clock.runUntilSettled(locks.acquire(name, { wait }));

  await expect(acquire("two retries of 50 ms", 100)).rejects.toMatchObject({ code: "BACKEND" });
  expect(await acquire("a second", 1000)).toMatchObject({ held: true });
});

// Whether the page's client finds the old library's locks, and what happens without its advice.

let server: RedisServer;
beforeAll(async () => {
  server = await startRedis();
});
afterAll(() => server.stop());

function createAppClient(options: RedisOptions = {}): Redis {
  const redis = new Redis(server.port, server.host, options);
  onTestFinished(() => redis.disconnect());
  return redis;
}

async function setUp(
  redis: Redis,
  overrides: RedisOptions = {},
  prefix = "",
): Promise<{ locks: Locks; lockClient: Redis }> {
  const { lockClient, transport } = await runSetup(redis, overrides);
  onTestFinished(() => lockClient.disconnect());
  return { locks: createLocks(transport, { prefix }), lockClient };
}

async function seesLock(name: string, redis: Redis, overrides?: RedisOptions, prefix?: string): Promise<boolean> {
  const { locks } = await setUp(redis, overrides, prefix);
  return (await locks.query(name)).held;
}

test("after select(), the duplicate only sees redlock's lock if it is given the database", async () => {
  const redis = createAppClient();
  await redis.select(2);

  await new Redlock5([redis]).acquire(["selected"], MINUTE);

  expect(await seesLock("selected", redis)).toBe(false);
  expect(await seesLock("selected", redis, { db: 2 })).toBe(true);
});

test.each([
  [{}, 0],
  [{ db: 3 }, 3],
])("@sesamecare-oss/redlock with %j locks in database %i, not in its client's", async (settings, db) => {
  const redis = createAppClient({ db: 2 });

  await new SesameRedlock([redis], settings).acquire([`sesame:${db}`], MINUTE);

  expect(await seesLock(`sesame:${db}`, redis)).toBe(false);
  expect(await seesLock(`sesame:${db}`, redis, { db })).toBe(true);
});

test("a keyPrefix that moves to prefix names the same key", async () => {
  const redis = createAppClient({ keyPrefix: "app:" });

  await new Redlock5([redis]).acquire(["prefixed"], MINUTE);

  expect(await seesLock("prefixed", redis, { keyPrefix: "" }, "app:")).toBe(true);
});

test("the copy of a lazy client without an offline queue acquires in its first attempt", async () => {
  const { locks } = await setUp(createAppClient({ lazyConnect: true, enableOfflineQueue: false }));

  await using lease = await locks.tryAcquire("lazy");

  expect(lease).toMatchObject({ held: true });
});

test("with the documented code, a release notifies a python-redis-lock waiter", async () => {
  const [redis, waiter] = [new Redis(inject("redisUrl")), new Redis(inject("redisUrl"))];
  onTestFinished(() => {
    redis.disconnect();
    waiter.disconnect();
  });
  const { lockClient, transport } = await runSetup(redis);
  const body = `${sampleBody(PAGE, "lock-signal:")} return locks;`;
  const locks: Locks = await new AsyncFunction("redis", "createLocks", "transport", body)(
    redis,
    createLocks,
    transport,
  );
  onTestFinished(() => lockClient.disconnect());

  const name = `${inject("redisPrefix")}python`;
  const lease = await locks.acquire(name);
  const woken = waiter.blpop(`lock-signal:${name}`, 60);
  await lease.release();
  expect(await woken).toEqual([`lock-signal:${name}`, "1"]);
});
