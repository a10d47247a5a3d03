// A Cluster gains a shard while a client is idle, as that of an admin route is.
import { Cluster } from "ioredis";
import { Cluster as Cluster5 } from "ioredis5";
import { createCluster } from "redis";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { faulty } from "../../../src/testing.ts";
import { failsWith } from "../../support/outcome.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import { slotOf } from "../../support/redis/slot.ts";
import type { RedisServer } from "../../support/servers/redis.ts";
import { startLoneNode } from "../../support/servers/redis-cluster.ts";
import { listLockNames } from "../../support/stores/store.ts";
import { until } from "../../support/until.ts";

const stack = new AsyncDisposableStack();
afterAll(() => stack.disposeAsync());

let idle: Record<"ioredis 5" | "ioredis 6" | "faulty()" | "node-redis", Transport>;

async function startNode(): Promise<RedisServer> {
  return stack.adopt(await startLoneNode(), (server) => server.stop());
}

function waitForInfo({ url }: RedisServer, text: string): Promise<unknown> {
  return until(async () => (await sendOnce(url, "CLUSTER", "INFO")).includes(text), `${url} lacks ${text}`);
}

async function startOnlyShard(): Promise<RedisServer> {
  const node = await startNode();
  await sendOnce(node.url, "CLUSTER", "ADDSLOTS", ...Array.from({ length: 16_384 }, (_, slot) => `${slot}`));
  await waitForInfo(node, "state:ok");
  return node;
}

async function connectIoredis(Client: typeof Cluster | typeof Cluster5, seed: RedisServer): Promise<Transport> {
  const cluster = stack.adopt(new Client([{ host: seed.host, port: seed.port }]), (each) => each.disconnect());
  await cluster.ping();
  return ioredis(cluster);
}

async function connectNodeRedis({ url }: RedisServer): Promise<Transport> {
  const cluster = stack.adopt(createCluster({ rootNodes: [{ url }] }), (each) => each.destroy());
  await cluster.connect();
  return nodeRedis(cluster);
}

async function addShardFor(key: string, old: RedisServer): Promise<void> {
  const added = await startNode();
  await sendOnce(old.url, "CLUSTER", "MEET", added.host, `${added.port}`);
  await waitForInfo(added, "state:ok");
  await waitForInfo(old, "known_nodes:2");

  const id = await sendOnce(added.url, "CLUSTER", "MYID");
  await sendOnce(added.url, "CLUSTER", "BUMPEPOCH");
  for (const { url } of [added, old]) await sendOnce(url, "CLUSTER", "SETSLOT", `${slotOf(key)}`, "NODE", id);
}

beforeAll(async () => {
  const first = await startOnlyShard();
  idle = {
    "ioredis 5": await connectIoredis(Cluster5, first),
    "ioredis 6": await connectIoredis(Cluster, first),
    "faulty()": faulty(await connectIoredis(Cluster, first)),
    "node-redis": await connectNodeRedis(first),
  };

  await addShardFor("lock:new", first);
  const locks = stack.use(createLocks(await connectIoredis(Cluster, first), { ttl: "10m" }));
  for (const name of ["new", "old"]) await locks.acquire(name);
});

test.for(["ioredis 5", "ioredis 6", "faulty()"] as const)("list() on %s includes the new shard", async (client) => {
  expect(await listLockNames(createLocks(idle[client]))).toEqual(["new", "old"]);
});

test("list() on node-redis rejects until the client has discovered the new shard", async () => {
  const locks = createLocks(idle["node-redis"]);

  const { message } = await failsWith("BACKEND", listLockNames(locks));
  expect(message).toMatch(/has not discovered.* Connect a new client/);

  await locks.query("new");
  expect(await listLockNames(locks)).toEqual(["new", "old"]);
});

test.for([
  { client: "ioredis 5", Client: Cluster5 },
  { client: "ioredis 6", Client: Cluster },
])("without a new shard, list() on $client works at maxclients", async ({ Client }) => {
  const node = await startOnlyShard();
  await using locks = createLocks(await connectIoredis(Client, node));
  await locks.acquire("held");

  await sendOnce(node.url, "CONFIG", "SET", "maxclients", "1");

  expect(await listLockNames(locks)).toEqual(["held"]);
});
