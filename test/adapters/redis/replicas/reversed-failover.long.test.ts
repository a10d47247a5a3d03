/** Shows the reversed failover in docs/operate/replicas.md, and that a number does not have it. */
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { expect, onTestFinished, test } from "vitest";
import { ioredis } from "../../../../adapters/ioredis.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { startFlappingDeployment } from "../../../support/failover/flapping.ts";
import { untilInfo } from "../../../support/failover/planned.ts";
import { sendOnce } from "../../../support/redis/resp.ts";
import type { RedisServer } from "../../../support/servers/redis.ts";

/** Sentinel demotes a replica that has reported itself as a primary for 8 seconds, and has not gone down in that time. */
const UNTIL_SENTINEL_DEMOTES_MS = 14_000;

/** Each setting has its own prefix, and no lock expires during the test. */
function locksOn({ url }: RedisServer, replicas: number | "all"): Locks {
  const redis = new Redis(url).on("error", () => {});
  const locks = createLocks(ioredis(redis, { replicas }), { prefix: `${replicas}:`, ttl: "10m", wait: "1m" });
  onTestFinished(() => locks.close({ grace: 0 }).finally(() => redis.disconnect()));
  return locks;
}

test('a reversed failover admits a second holder with "all", but not with the number of replicas', async () => {
  const { primary, replica, isolatedSentinel, setNetwork, stop } = await startFlappingDeployment();
  onTestFinished(stop);
  const [rivalWithAll, rivalWithNumber] = [locksOn(primary, "all"), locksOn(primary, 1)];
  await rivalWithAll.request("counts the replicas", () => {});
  const earlier = await locksOn(primary, 1).acquire("earlier");

  setNetwork("partitioned");
  await untilInfo(replica, /role:master/);

  // The network recovers for a moment, so the isolated Sentinel sees the new role, but not the reason for it.
  setNetwork("one connection");
  await expect
    .poll(() => sendOnce(isolatedSentinel.url, "SENTINEL", "REPLICAS", "it"))
    .toMatch(/role-reported\W+master/);
  setNetwork("partitioned");

  const [holder] = await Promise.all([
    locksOn(replica, "all").acquire("job"),
    expect(locksOn(replica, 1).acquire("job", { wait: "5s" })).rejects.toThrow(/of 1 required replicas/),
    sleep(UNTIL_SENTINEL_DEMOTES_MS),
  ]);

  // When the network heals, that connection is again the first to recover.
  setNetwork("one connection");
  await untilInfo(replica, /role:slave/);
  setNetwork("healthy");

  const rival = await rivalWithAll.acquire("job");
  expect({ holder: holder.held, rival: rival.held }).toEqual({ holder: true, rival: true });

  // With the number, nobody held "job" yet, and the earlier lock is intact.
  expect(await rivalWithNumber.acquire("job")).toMatchObject({ held: true });
  expect(await rivalWithNumber.tryAcquire("earlier")).toBeNull();
  await earlier.extend();
}, 240_000);
