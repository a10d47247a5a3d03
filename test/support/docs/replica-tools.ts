// What the tests of the manual's Redis failovers and maintenance share.
import { Redis } from "ioredis";
import type { TestContext } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks, isLockError, type Lease, type Locks, type Transport } from "../../../src/index.ts";
import type { Quorum } from "../../../src/quorum.ts";
import { sendOnce } from "../redis/resp.ts";
import type { RedisServer } from "../servers/redis.ts";
import { until } from "../until.ts";

export function untilConnected({ url }: RedisServer, replicas: number): Promise<void> {
  const isConnected = async () => (await sendOnce(url, "INFO")).includes(`connected_slaves:${replicas}`);
  return until(isConnected, `no ${replicas} replicas`);
}

/** Whether a new lock is granted. */
export function works(locks: Locks, wait = "2s"): Promise<boolean> {
  return locks
    .request(crypto.randomUUID(), { wait }, () => true)
    .catch((error) => (isLockError(error, "BACKEND") ? false : Promise.reject(error)));
}

export function connect(context: TestContext, { url }: RedisServer, replicas: number | "all" = 0): Transport {
  const redis = new Redis(url, { retryStrategy: () => 50 }).on("error", () => {});
  context.onTestFinished(() => redis.disconnect());
  return ioredis(redis, { replicas });
}

export function locksOn(context: TestContext, transport: Transport | Quorum): Locks {
  const locks = createLocks(transport, { ttl: "5m" });
  context.onTestFinished(() => locks.close({ grace: 0 }));
  return locks;
}

export async function expectStillHeld({ expect }: TestContext, lease: Lease, locks: Locks): Promise<void> {
  expect(await works(locks, "1m")).toBe(true);
  await locks.restore(lease.handOver()).extend();
  expect(await locks.tryAcquire(lease.name)).toBeNull();
}
