import { createSentinel } from "redis";
import { test } from "vitest";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import { createLocks } from "../../../../src/index.ts";
import { sendOnce } from "../../../support/redis/resp.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { startReplica, untilReplicating } from "../../../support/servers/redis-replica.ts";
import { startSentinel } from "../../../support/servers/redis-sentinel.ts";
import { NODE_REDIS_SENTINEL_OPTIONS } from "../clients/redis.ts";
import { ignore } from "../entries.ts";

test("node-redis follows a failover while its Sentinel is paused", async ({ expect, onTestFinished }) => {
  const primary = await startRedis();
  const replica = await startReplica(primary);
  await untilReplicating(primary);
  const [paused, healthy] = await Promise.all([startSentinel(primary), startSentinel(primary)]);
  for (const server of [primary, replica, paused, healthy]) onTestFinished(server.stop);
  // As in a running deployment, the Sentinels know each other before the client connects.
  await expect.poll(() => sendOnce(paused.url, "INFO", "sentinel")).toContain("sentinels=2");
  await expect.poll(() => sendOnce(paused.url, "SENTINEL", "SENTINELS", "it")).not.toContain("disconnected");

  const sentinelRootNodes = [paused, healthy].map(({ host, port }) => ({ host, port }));
  const redis = createSentinel({ ...NODE_REDIS_SENTINEL_OPTIONS, name: "it", sentinelRootNodes }).on("error", ignore);
  const locks = createLocks(nodeRedis(await redis.connect()));
  onTestFinished(() => locks.close({ grace: 0 }).finally(() => redis.destroy()));

  await Promise.all([primary.kill("SIGSTOP"), paused.kill("SIGSTOP")]);
  await expect.poll(() => sendOnce(healthy.url, "SENTINEL", "FAILOVER", "it")).toBe("OK");

  expect(await locks.request("new", { wait: "50s" }, () => "ran")).toBe("ran");
});
