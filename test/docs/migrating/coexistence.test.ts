// Runs holdfast and another library on one key, as during a migration: they exclude each other, and both get turns.
import { Lock as UpstashLock } from "@upstash/lock";
import { Redis as UpstashRedis } from "@upstash/redis";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { defaultTimeoutOptions, Mutex } from "redis-semaphore";
import Redlock from "redlock";
import { createLock, IoredisAdapter } from "redlock-universal";
import { tryLock } from "simple-redis-mutex";
import { afterAll, beforeAll, expect, inject, onTestFinished, test, vi } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { type AcquireOptions, createLocks } from "../../../src/index.ts";
import { type RestServer, startRestServer } from "../../support/upstash/server.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import { optionsInSample, prefixOf } from "./ports/page.ts";

const MINUTE = 60_000;
const client = new Redis(inject("redisUrl"));
const nodeRedis = createClient({ url: inject("redisUrl") });
let rest: RestServer;
beforeAll(async () => {
  await nodeRedis.connect();
  rest = await startRestServer({ redisUrl: inject("redisUrl") });
});
afterAll(async () => {
  await rest?.close();
  await nodeRedis.close();
  client.disconnect();
});

type Release = () => Promise<unknown>;

/** One acquire attempt with each library. Returns a release function, or else rejects or returns undefined. */
const LIBRARIES: Record<string, (name: string) => Promise<Release | undefined>> = {
  async redlock(name) {
    const lock = await new Redlock([client], { retryCount: 0 }).acquire([name], MINUTE);
    return () => lock.release();
  },
  async "redis-semaphore"(name) {
    const mutex = new Mutex(client as never, name, {
      lockTimeout: MINUTE,
      acquireAttemptsLimit: 1,
      refreshInterval: 0,
    });
    return (await mutex.tryAcquire()) ? () => mutex.release() : undefined;
  },
  async "redlock-universal"(name) {
    const lock = createLock({ adapter: new IoredisAdapter(client), key: name, ttl: MINUTE, retryAttempts: 0 });
    const handle = await lock.acquire();
    return () => lock.release(handle);
  },
  async "@upstash/lock"(name) {
    const { url, token } = rest;
    const lock = new UpstashLock({
      id: name,
      redis: new UpstashRedis({ url, token }),
      lease: MINUTE,
      retry: { attempts: 1, delay: 0 },
    });
    return (await lock.acquire()) ? () => lock.release() : undefined;
  },
  async "simple-redis-mutex"(name) {
    const [got, release] = await tryLock(nodeRedis, name, { timeout: MINUTE });
    return got ? release : undefined;
  },
};

test.each(Object.entries(LIBRARIES))("%s and holdfast exclude each other on one key", async (library, attempt) => {
  const prefix = prefixOf(library);
  const name = `${inject("redisPrefix")}${library}`;
  const locks = createLocks(ioredis(client), { prefix });
  const take = (): Promise<Release | undefined> => attempt(name).catch(() => undefined);

  const theirs = await take();
  expect(theirs).toBeDefined();
  expect(await locks.tryAcquire(name)).toBeNull();
  await theirs?.();

  const ours = await locks.acquire(name);
  expect(await take()).toBeUndefined();
  // A stale release from either library must not affect the other's lock.
  await theirs?.().catch(() => {});
  expect(await ours.verify()).toBe(true);
  await client.del(prefix + name);
  const again = await take();
  expect(again).toBeDefined();
  await ours.release();
  expect(await locks.query(name)).toMatchObject({ held: true });
  await again?.();
  expect(await locks.query(name)).toMatchObject({ held: false });
});

/** Each library's default delay between attempts, given a random number. */
const PAUSES = { redlock: (random: number) => 100 + 200 * random, "redis-semaphore": () => 10 };

/** Part of each library's example. */
const EXAMPLES: Record<string, string> = { redlock: "redlock.using(", "redis-semaphore": "new Mutex(" };

async function retryFor(library: string): Promise<AcquireOptions["retry"]> {
  return (await optionsInSample(EXAMPLES[library] as string)).retry;
}

// On a real event loop, waiters with a fixed delay poll in step, so waiters with jitter would get most of the turns.
test("with the documented `retry`, every delay is exactly that of redis-semaphore", async () => {
  const { clock, network, rival } = virtualLocks();
  const locks = createLocks(
    { set: network.set, eval: network.eval },
    { clock, retry: await retryFor("redis-semaphore") },
  );
  await rival.acquire("x");
  await expect(clock.runUntilSettled(locks.acquire("x", { maxAttempts: 20 }))).rejects.toThrow("20 attempts");

  const times = network.calls.slice(0, 20).map(({ at }) => at);
  const delays = times.slice(1).map((at, index) => at - (times[index] as number));
  expect(new Set(delays)).toEqual(new Set([defaultTimeoutOptions.retryInterval]));
});

test.each(Object.entries(PAUSES))(
  "with the documented `retry`, callers get a fair share alongside %s",
  async (library, pauseOf) => {
    const retry = await retryFor(library);
    const { clock, store, network } = virtualLocks();
    const random = vi.spyOn(Math, "random").mockImplementation(() => clock.random());
    onTestFinished(() => random.mockRestore());
    network.treat = () => ({ requestDelay: 0.2 + clock.random(), responseDelay: 0.2 + clock.random() });
    const polling = { set: network.set, eval: network.eval };
    const ours = createLocks(polling, { clock, retry, wait: Infinity });
    const theirs = createLocks(polling, { clock, fence: false });
    const pause = (ms: number) => new Promise<void>((resolve) => void clock.timer(ms, resolve));
    const turns = { ours: 0, theirs: 0 };

    async function holdfast(): Promise<void> {
      while (clock.monotonic() < 30_000) {
        await ours.request("x", () => pause(100));
        turns.ours++;
        await pause(100);
      }
    }
    async function other(): Promise<void> {
      while (clock.monotonic() < 30_000) {
        const lease = await theirs.tryAcquire("x");
        if (lease) {
          await pause(100);
          await lease.release();
          turns.theirs++;
        }
        await pause(lease ? 100 : pauseOf(clock.random()));
      }
    }
    await clock.runUntilSettled(Promise.all([holdfast(), holdfast(), other(), other()]));
    expect(store.entries().filter(({ key }) => key === "lock:x")).toEqual([]);
    const share = turns.ours / (turns.ours + turns.theirs);
    expect(share).toBeGreaterThan(0.4);
    expect(share).toBeLessThan(0.6);
  },
);
