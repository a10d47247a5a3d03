// A Cluster gains a shard, or replaces one, while a client is idle, as that of an admin route is.
import { Cluster } from "ioredis";
import { Cluster as Cluster5 } from "ioredis5";
import { createCluster } from "redis";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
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

async function assignAllSlots(node: RedisServer): Promise<void> {
  await sendOnce(node.url, "CLUSTER", "ADDSLOTS", ...Array.from({ length: 16_384 }, (_, slot) => `${slot}`));
  await waitForInfo(node, "state:ok");
}

async function startOnlyShard(): Promise<RedisServer> {
  const node = await startNode();
  await assignAllSlots(node);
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

async function addShardFor(key: string, ...members: RedisServer[]): Promise<RedisServer> {
  const added = await startNode();
  const nodes = [added, ...members];
  for (const { url } of members) await sendOnce(url, "CLUSTER", "MEET", added.host, `${added.port}`);
  await waitForInfo(added, "state:ok");
  for (const node of nodes) await waitForInfo(node, `known_nodes:${nodes.length}`);

  const id = await sendOnce(added.url, "CLUSTER", "MYID");
  await sendOnce(added.url, "CLUSTER", "BUMPEPOCH");
  for (const { url } of nodes) await sendOnce(url, "CLUSTER", "SETSLOT", `${slotOf(key)}`, "NODE", id);
  return added;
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

describe.for([
  { fate: "is still a member", isRemoved: false },
  { fate: "was removed, and still runs", isRemoved: true },
])("if the node of a replaced shard $fate", ({ isRemoved }) => {
  // ioredis asks a random node.
  const IOREDIS_CLIENTS = [Cluster5, Cluster].flatMap((Client) => Array(8).fill(Client));
  let viaIoredis: Transport[];
  let viaNodeRedis: Transport;

  beforeAll(async () => {
    const kept = await startOnlyShard();
    const replaced = await addShardFor("lock:moved", kept);
    // Otherwise, it would become a replica when it loses its last slot.
    await sendOnce(replaced.url, "CONFIG", "SET", "cluster-allow-replica-migration", "no");
    viaIoredis = await Promise.all(IOREDIS_CLIENTS.map((Client) => connectIoredis(Client, kept)));
    viaNodeRedis = await connectNodeRedis(kept);

    const successor = await addShardFor("lock:moved", kept, replaced);
    await addShardFor("lock:new", kept, replaced, successor);
    if (isRemoved) await sendOnce(replaced.url, "CLUSTER", "RESET", "SOFT");
    const locks = stack.use(createLocks(await connectIoredis(Cluster, kept), { ttl: "10m" }));
    for (const name of ["moved", "new"]) await locks.acquire(name);
  });

  test("list() on ioredis includes the new shards, or rejects", async () => {
    const list = (transport: Transport) => listLockNames(createLocks(transport)).catch(({ code }) => code);

    const outcomes = await Promise.all(viaIoredis.map(list));

    for (const each of outcomes) expect(each).toBeOneOf([["moved", "new"], "BACKEND"]);
    expect(outcomes).toContainEqual(["moved", "new"]);
  });

  test("list() on node-redis rejects", async () => {
    const locks = createLocks(viaNodeRedis);

    const { message } = await failsWith("BACKEND", listLockNames(locks));

    expect(message).toMatch(/has not discovered.* Connect a new client/);
  });
});

test("list() on ioredis needs no retry although most of the nodes that it knows were removed", async () => {
  const nodes = [await startOnlyShard()];
  for (const key of ["lock:a", "lock:b", "lock:c"]) nodes.push(await addShardFor(key, ...nodes));
  const [kept, ...removed] = nodes as [RedisServer, ...RedisServer[]];
  const transport = await connectIoredis(Cluster, kept);
  const id = await sendOnce(kept.url, "CLUSTER", "MYID");
  for (const { url } of removed) await sendOnce(url, "CLUSTER", "RESET", "SOFT");
  for (const key of ["lock:a", "lock:b", "lock:c"]) {
    await sendOnce(kept.url, "CLUSTER", "SETSLOT", `${slotOf(key)}`, "NODE", id);
  }

  // Each attempt starts at a random node.
  for (let attempt = 0; attempt < 10; attempt++) await expect(transport.refreshNodes?.()).resolves.toBeUndefined();
});

test("list() on node-redis rejects if its only node was removed", async () => {
  const node = await startOnlyShard();
  const locks = createLocks(await connectNodeRedis(node));

  await sendOnce(node.url, "CLUSTER", "RESET", "SOFT");

  await failsWith("BACKEND", listLockNames(locks));
});

test("list() on node-redis accepts a cluster that was created again at the same address", async () => {
  const node = await startOnlyShard();
  await using locks = createLocks(await connectNodeRedis(node));

  await sendOnce(node.url, "CLUSTER", "RESET", "HARD");
  await assignAllSlots(node);
  await locks.acquire("held");

  expect(await listLockNames(locks)).toEqual(["held"]);
});
