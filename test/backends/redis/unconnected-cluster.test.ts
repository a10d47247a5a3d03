import { Cluster } from "ioredis";
import { Cluster as Cluster5 } from "ioredis5";
import { createCluster } from "redis";
import { createCluster as createCluster4 } from "redis4";
import { createCluster as createCluster5 } from "redis5";
import { expect, inject, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks, type Transport } from "../../../src/index.ts";

const nodes = inject("clusterNodes");
const rootNodes = nodes.map(({ host, port }) => ({ url: `redis://${host}:${port}` }));

test.each<[string, () => Transport]>([
  ["ioredis 5", () => ioredis(new Cluster5(nodes, { lazyConnect: true }))],
  ["ioredis 6", () => ioredis(new Cluster(nodes, { lazyConnect: true }))],
  ["node-redis 4", () => nodeRedis(createCluster4({ rootNodes }))],
  ["node-redis 5", () => nodeRedis(createCluster5({ rootNodes }))],
  ["node-redis 6", () => nodeRedis(createCluster({ rootNodes }))],
])("list() throws for an unconnected %s cluster instead of reporting no locks", async (_, make) => {
  const listed = createLocks(make()).list()[Symbol.asyncIterator]().next();
  await expect(listed).rejects.toThrow("the cluster is not connected yet. Await connect()");
});
