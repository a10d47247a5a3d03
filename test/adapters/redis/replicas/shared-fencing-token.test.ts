// A promoted replica can still have holders that have since released the lock, and new holders share their token.
import { Redis } from "ioredis";
import { describe, expect, onTestFinished, test } from "vitest";
import { ioredis } from "../../../../adapters/ioredis.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import type { RedisServer } from "../../../support/servers/redis.ts";
import { startReplicatedPair, untilReplicating } from "../../../support/servers/redis-replica.ts";

type Sharing = { limit?: number; mode?: "shared" };

function locksAt({ url }: RedisServer): Locks {
  const redis = new Redis(url).on("error", () => {});
  onTestFinished(() => redis.disconnect());
  return createLocks(ioredis(redis), { ttl: "5m", wait: "1m", commandTimeout: "30s", renew: false });
}

/** The replica receives an acquisition, but neither its release nor the next acquisition. */
async function failOverWithOldHolder(oldOptions: Sharing, lostOptions: Sharing) {
  const { primary, replica, link, failOver, stop } = await startReplicatedPair();
  onTestFinished(stop);
  const locks = locksAt(primary);
  const old = await locks.acquire("x", oldOptions);
  await untilReplicating(primary);

  link.blackhole(true);
  await old.release();
  const lostFence = await locks.request("x", lostOptions, ({ fence }) => fence);
  await failOver();

  return { promoted: locksAt(replica), oldFence: old.fence, lostFence };
}

describe("after an asynchronous failover", () => {
  test.for<[string, Sharing, Sharing]>([
    ["a semaphore's fencing token goes backward", { limit: 2 }, { limit: 2 }],
    ["a reader gets a lower fencing token than an earlier writer", { mode: "shared" }, {}],
  ])("%s", async ([, options, lostOptions]) => {
    const { promoted, oldFence, lostFence } = await failOverWithOldHolder(options, lostOptions);

    const fence = await promoted.request("x", options, (lease) => lease.fence);

    expect(fence).toBe(oldFence);
    expect(fence).toBeLessThan(lostFence);
  });

  test("a semaphore's fencing token increases again once it has been free", async () => {
    const { promoted, lostFence } = await failOverWithOldHolder({ limit: 2 }, { limit: 2 });

    await promoted.forceRelease("x");

    expect(await promoted.request("x", { limit: 2 }, ({ fence }) => fence)).toBeGreaterThan(lostFence);
  });
});
