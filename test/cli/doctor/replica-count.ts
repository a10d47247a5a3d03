// Stages a replica that reconnects immediately, and the recovery that the manual gives for it.
import { Redis } from "ioredis";
import { expect, onTestFinished } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import type { RedisServer } from "../../support/servers/redis.ts";
import { startReplica, untilReplicating } from "../../support/servers/redis-replica.ts";
import { until } from "../../support/until.ts";
import { ownRedis, runInSharedProcess } from "../support.ts";

export const untilInfo = ({ url }: RedisServer, line: RegExp): Promise<unknown> =>
  until(async () => line.test(await sendOnce(url, "INFO", "replication")), `INFO did not show ${line}`);

/** A primary that has counted its only replica twice, and still lists the dead connection. */
export async function countReplicaTwice(): Promise<{ primary: RedisServer; locks: Locks }> {
  const primary = await ownRedis("--repl-diskless-sync-delay", "0", "--repl-timeout", "600");
  // The two halves of a gateway, so that the replica's half can be reset alone.
  const primarySide = await startTcpProxy(primary.port);
  onTestFinished(primarySide.close);
  const replicaSide = await startTcpProxy(primarySide.port);
  onTestFinished(replicaSide.close);
  onTestFinished((await startReplica(replicaSide)).stop);
  await untilReplicating(primary);

  const redis = new Redis(primary.url);
  onTestFinished(() => redis.disconnect());
  const locks = createLocks(ioredis(redis, { replicas: "all" }), { ttl: "5m", commandTimeout: "30s" });
  onTestFinished(() => locks.close({ grace: 0 }));
  await locks.request("before", { wait: "1m" }, () => {});

  primarySide.blackhole(true);
  replicaSide.point(primary.port);
  replicaSide.reset();
  await untilInfo(primary, /slave1:\S*state=online/);
  await locks.tryAcquire("during").catch(() => {});
  expect(await sendOnce(primary.url, "GET", "holdfast.replicas")).toMatch(/^2 /);

  return { primary, locks };
}

/** The finding of `doctor` about the replicas. */
export async function diagnose({ url }: RedisServer): Promise<unknown> {
  const { stdout } = await runInSharedProcess(["doctor", "--json", "--redis", url]);
  return JSON.parse(stdout).servers[0].findings.find(({ check }: { check: string }) => check === "replicas");
}

export async function followRecoverySteps(primary: RedisServer): Promise<void> {
  await sendOnce(primary.url, "CLIENT", "KILL", "TYPE", "replica");
  await untilInfo(primary, /connected_slaves:1\s+slave0:\S*state=online/);
  await sendOnce(primary.url, "DEL", "holdfast.replicas");
}
