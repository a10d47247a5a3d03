import { Cluster, Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { createClient, createClientPool, createCluster, createSentinel } from "redis";
import { createClient as createClient4, createCluster as createCluster4 } from "redis4";
import { createClient as createClient5 } from "redis5";
import { expect, inject, test } from "vitest";
import { ioredis } from "../../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import { createLocks, type Transport } from "../../../../src/index.ts";
import { expectBackendError } from "../../../support/outcome.ts";

const url = inject("redisUrl");
const { hostname: host, port } = new URL(url);
const rootNodes = [{ url }];
const sentinel = { name: "it", sentinelRootNodes: [{ host, port: Number(port) }] };
const NOT_CONNECTED = [/not connected/, /Call connect\(\)/] as const;
const SUBSCRIBED = [/subscriber mode/, /separate client/] as const;

/** Asserts that calls fail immediately. The wait is unlimited, so a call that retried would time out the test. */
async function refuses(transport: Transport, [says, hint]: readonly [RegExp, RegExp]): Promise<void> {
  const locks = createLocks(transport, { wait: Infinity });
  const error = await expectBackendError(
    locks.request("it", () => {}),
    says,
    hint,
  );
  expect(error.message).not.toMatch(/Redis is running/);
  await expectBackendError(locks.query("it"), says, hint);
}

test.each([
  ["redis 4", () => createClient4({ url })],
  ["redis 5", () => createClient5({ url, disableOfflineQueue: true })],
  ["redis 6", () => createClient({ url })],
  ["a pool of redis 6", () => createClientPool({ url })],
  ["a cluster of redis 4", () => createCluster4({ rootNodes })],
  ["a cluster of redis 6", () => createCluster({ rootNodes })],
  ["a sentinel of redis 6", () => createSentinel(sentinel)],
])("a client that was never connected fails immediately with advice: %s", async (_, make) => {
  await refuses(nodeRedis(make()), NOT_CONNECTED);
});

test("a closed ioredis Cluster fails immediately with advice", async () => {
  const cluster = new Cluster([{ host, port: Number(port) }], { lazyConnect: true });
  cluster.disconnect();
  await expect.poll(() => cluster.status).toBe("end");
  await refuses(ioredis(cluster), NOT_CONNECTED);
});

test("a client in subscriber mode, which cannot run other commands, fails immediately with advice", async () => {
  for (const client of [new Redis5(url), new Redis(url, { protocol: 2 })]) {
    await client.subscribe("news");
    await refuses(ioredis(client), SUBSCRIBED);
    client.disconnect();
  }
  const node4 = await createClient4({ url }).connect();
  const node6 = await createClient({ url, RESP: 2 }).connect();
  for (const client of [node4, node6]) {
    await client.subscribe("news", () => {});
    await refuses(nodeRedis(client), SUBSCRIBED);
    await client.disconnect();
  }
});
