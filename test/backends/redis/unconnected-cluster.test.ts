import { Cluster } from "ioredis";
import { Cluster as Cluster5 } from "ioredis5";
import { createCluster } from "redis";
import { createCluster as createCluster4 } from "redis4";
import { createCluster as createCluster5 } from "redis5";
import { expect, inject, onTestFinished, test, vi } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks, type Transport, type Wakeups } from "../../../src/index.ts";
import { rejection } from "../../support/outcome.ts";
import { sendOnce } from "../../support/redis/resp.ts";

const nodes = inject("clusterNodes");
const rootNodes = nodes.map(({ host, port }) => ({ url: `redis://${host}:${port}` }));

const UNCONNECTED: [string, () => Transport][] = [
  ["ioredis 5", () => ioredis(new Cluster5(nodes, { lazyConnect: true }))],
  ["ioredis 6", () => ioredis(new Cluster(nodes, { lazyConnect: true }))],
  ["node-redis 4", () => nodeRedis(createCluster4({ rootNodes }))],
  ["node-redis 5", () => nodeRedis(createCluster5({ rootNodes }))],
  ["node-redis 6", () => nodeRedis(createCluster({ rootNodes }))],
];

test.each(UNCONNECTED)("list() throws for an unconnected %s cluster instead of reporting no locks", async (_, make) => {
  const listed = createLocks(make()).list()[Symbol.asyncIterator]().next();
  await expect(listed).rejects.toThrow("the cluster is not connected yet. Await connect()");
});

test.each(UNCONNECTED)("pub/sub says that an unconnected %s cluster has no nodes", async (_, make) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());

  const failure = rejection((make().wakeups as Wakeups).listen("news", () => {}));
  await vi.runAllTimersAsync();

  expect(`${await failure}`).toMatch(/has not discovered any nodes yet.* waiters fall back to polling/);
});

test("a subscription starts once an ioredis Cluster has discovered its nodes", async () => {
  const cluster = new Cluster(nodes, { lazyConnect: true });
  onTestFinished(() => cluster.disconnect());
  const [channel, onMessage] = [`${inject("redisPrefix")}discovered`, vi.fn()];

  const listening = (ioredis(cluster).wakeups as Wakeups).listen(channel, onMessage);
  await cluster.connect();
  const stop = await listening;
  onTestFinished(() => stop());
  await sendOnce(rootNodes[0]!.url, "PUBLISH", channel, "hello");

  await expect.poll(() => onMessage.mock.calls).toEqual([["hello"]]);
});
