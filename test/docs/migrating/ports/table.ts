/** Each old library's common calls beside their ports, and what both must do. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Lock as UpstashLock } from "@upstash/lock";
import type { Redis as UpstashRedis } from "@upstash/redis";
import type { Redis } from "ioredis";
import { Mutex } from "redis-semaphore";
import { createUniversalLock, loadSimpleMutex, Redlock4, Redlock5, SesameRedlock, type Work } from "./libraries.ts";
import {
  type Port,
  portInSample,
  portWithNull,
  portWithOptions,
  portWithoutRenewal,
  SINGLE_ATTEMPT,
  singleAttemptOverRest,
} from "./page.ts";

/** What the tests expect from an old call, and so from its port. */
export interface Behavior {
  /** How long it tries to acquire a held lock, in seconds. With 0, it makes a single attempt. */
  triesFor: number;
  /** How long the lock outlasts a crashed holder, in seconds. */
  expiry: number;
  renews: boolean;
}

interface CallOn<Name, Client> extends Behavior {
  call: string;
  /** Whose example has the prefix. */
  library: string;
  client: Name;
  old(client: Client, name: string, work: Work): Promise<unknown>;
  port: Port;
}

export type Call = CallOn<"ioredis", Redis> | CallOn<"node-redis", never> | CallOn<"REST", UpstashRedis>;

const REDLOCK = { library: "redlock", expiry: 30 } as const;
const SEMAPHORE = { library: "redis-semaphore", expiry: 10, renews: true } as const;
const UNIVERSAL = { library: "redlock-universal", expiry: 30 } as const;
const UPSTASH = { library: "@upstash/lock", expiry: 10, renews: false } as const;
const SIMPLE = { library: "simple-redis-mutex", expiry: 30, renews: false } as const;
const HAND_WRITTEN = { library: "SET NX", triesFor: 0, expiry: 1800, renews: false } as const;

/** By default, redlock renews 500 ms before the expiry, which one stall of the test would miss. */
const RENEW_EARLY = { automaticExtensionThreshold: 5000 };

async function workAndRelease(work: Work, release: () => Promise<unknown>): Promise<void> {
  await work();
  await release();
}

async function acquireWithRedlock(redis: Redis, name: string, work: Work, settings = {}): Promise<void> {
  const lock = await new Redlock5([redis], settings).acquire([name], 30_000);
  await workAndRelease(work, () => lock.release());
}

async function acquireWithUniversal(redis: Redis, key: string, work: Work, settings = {}): Promise<void> {
  const lock = createUniversalLock(redis, { key, ...settings });
  const handle = await lock.acquire();
  await workAndRelease(work, () => lock.release(handle));
}

async function tryWithSemaphore(redis: Redis, name: string, work: Work, settings = {}): Promise<void> {
  const mutex = new Mutex(redis, name, settings);
  if (await mutex.tryAcquire()) await workAndRelease(work, () => mutex.release());
}

async function acquireWithUpstash(redis: UpstashRedis, id: string, work: Work, settings = {}): Promise<void> {
  const lock = new UpstashLock({ id, redis, ...settings });
  if (await lock.acquire()) await workAndRelease(work, () => lock.release());
}

export const CALLS: Call[] = [
  {
    call: "redlock 5: using",
    ...REDLOCK,
    client: "ioredis",
    triesFor: 2,
    renews: true,
    old: (redis, name, work) => new Redlock5([redis], RENEW_EARLY).using([name], 30_000, work),
    port: portInSample("redlock.using("),
  },
  {
    call: "@sesamecare-oss/redlock: using",
    ...REDLOCK,
    client: "ioredis",
    triesFor: 2,
    renews: true,
    old: (redis, name, work) => new SesameRedlock([redis], RENEW_EARLY).using([name], 30_000, work),
    port: portInSample("redlock.using("),
  },
  {
    call: "redlock 5: acquire",
    ...REDLOCK,
    client: "ioredis",
    triesFor: 2,
    renews: false,
    old: acquireWithRedlock,
    port: portInSample("redlock.acquire("),
  },
  {
    call: "redlock 5: acquire with retryCount: 0",
    ...REDLOCK,
    client: "ioredis",
    triesFor: 0,
    renews: false,
    old: (redis, name, work) => acquireWithRedlock(redis, name, work, { retryCount: 0 }),
    port: portWithOptions("redlock.acquire(", "acquire", SINGLE_ATTEMPT),
  },
  {
    call: "redlock 5: acquire with retryCount: -1",
    ...REDLOCK,
    client: "ioredis",
    triesFor: Infinity,
    renews: false,
    old: (redis, name, work) => acquireWithRedlock(redis, name, work, { retryCount: -1 }),
    port: portWithOptions("redlock.acquire(", "acquire", {}),
  },
  {
    call: "redlock 4: lock",
    ...REDLOCK,
    client: "ioredis",
    triesFor: 2,
    renews: false,
    async old(redis, name, work) {
      const lock = await new Redlock4([redis]).lock(name, 30_000);
      await workAndRelease(work, () => lock.unlock());
    },
    port: portInSample("redlock.acquire("),
  },
  {
    call: "redis-semaphore: acquire",
    ...SEMAPHORE,
    client: "ioredis",
    triesFor: 10,
    async old(redis, name, work) {
      const mutex = new Mutex(redis, name);
      await mutex.acquire();
      await workAndRelease(work, () => mutex.release());
    },
    port: portInSample("new Mutex("),
  },
  {
    call: "redis-semaphore: tryAcquire",
    ...SEMAPHORE,
    client: "ioredis",
    triesFor: 10,
    old: tryWithSemaphore,
    port: portWithNull("new Mutex("),
  },
  {
    call: "redis-semaphore: tryAcquire with acquireAttemptsLimit: 1",
    ...SEMAPHORE,
    client: "ioredis",
    triesFor: 0,
    old: (redis, name, work) => tryWithSemaphore(redis, name, work, { acquireAttemptsLimit: 1 }),
    port: portWithOptions("new Mutex(", "acquire", SINGLE_ATTEMPT),
  },
  {
    call: "redlock-universal: using",
    ...UNIVERSAL,
    client: "ioredis",
    triesFor: 0.3,
    renews: true,
    old: (redis, key, work) => createUniversalLock(redis, { key }).using(work),
    port: portInSample("createLock({"),
  },
  {
    call: "redlock-universal: acquire",
    ...UNIVERSAL,
    client: "ioredis",
    triesFor: 0.3,
    renews: false,
    old: acquireWithUniversal,
    port: portWithoutRenewal("createLock({"),
  },
  {
    call: "redlock-universal: acquire with retryAttempts: 0",
    ...UNIVERSAL,
    client: "ioredis",
    triesFor: 0,
    renews: false,
    old: (redis, key, work) => acquireWithUniversal(redis, key, work, { retryAttempts: 0 }),
    port: portWithOptions("createLock({", "acquire", SINGLE_ATTEMPT),
  },
  {
    call: "@upstash/lock: acquire",
    ...UPSTASH,
    client: "REST",
    triesFor: 0.3,
    old: acquireWithUpstash,
    port: portInSample("new Lock("),
  },
  {
    call: "@upstash/lock: acquire with attempts: 1",
    ...UPSTASH,
    client: "REST",
    triesFor: 0,
    old: (redis, id, work) => acquireWithUpstash(redis, id, work, { retry: { attempts: 1, delay: 0 } }),
    port: singleAttemptOverRest("new Lock("),
  },
  {
    call: "simple-redis-mutex: lock",
    ...SIMPLE,
    client: "node-redis",
    triesFor: Infinity,
    old: async (redis, name, work) => workAndRelease(work, await loadSimpleMutex().lock(redis, name)),
    port: portInSample("lock(redis,"),
  },
  {
    call: "simple-redis-mutex: tryLock",
    ...SIMPLE,
    client: "node-redis",
    triesFor: 0,
    async old(redis, name, work) {
      const [hasLock, release] = await loadSimpleMutex().tryLock(redis, name);
      if (hasLock) await workAndRelease(work, release);
    },
    port: portWithOptions("lock(redis,", "tryAcquire", SINGLE_ATTEMPT),
  },
  {
    call: "SET NX with ioredis",
    ...HAND_WRITTEN,
    client: "ioredis",
    async old(redis, name, work) {
      const key = `lock:${name}`;
      const isAcquired = await redis.set(key, randomUUID(), "EX", 1800, "NX");
      if (isAcquired) await workAndRelease(work, () => redis.del(key));
    },
    port: portInSample("redis.set("),
  },
  {
    call: "SET NX in a loop",
    ...HAND_WRITTEN,
    client: "ioredis",
    triesFor: 2,
    async old(redis, name, work) {
      const key = `lock:${name}`;
      for (let attempt = 1; attempt <= 21; attempt++) {
        if (await redis.set(key, randomUUID(), "EX", 1800, "NX")) return workAndRelease(work, () => redis.del(key));
        await sleep(100);
      }
    },
    port: portWithNull("redis.set(", { maxAttempts: 21, retry: () => 100, wait: Infinity }),
  },
  {
    call: "SET NX over REST",
    ...HAND_WRITTEN,
    client: "REST",
    async old(redis, name, work) {
      const key = `lock:${name}`;
      const isAcquired = await redis.set(key, randomUUID(), { nx: true, ex: 1800 });
      if (isAcquired) await workAndRelease(work, () => redis.del(key));
    },
    port: singleAttemptOverRest("redis.set("),
  },
];
