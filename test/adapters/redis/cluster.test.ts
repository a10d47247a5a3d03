import { once } from "node:events";
import { Cluster } from "ioredis";
import { Cluster as Cluster5 } from "ioredis5";
import { createCluster } from "redis";
import { afterAll, describe, expect, inject, onTestFinished, test, vi } from "vitest";
import { command } from "../../../adapters/command.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks, type Transport, type Wakeups } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { rejection } from "../../support/outcome.ts";
import { withOwnFakeTimers } from "../../support/own-timers.ts";
import { respClient, sendOnce } from "../../support/redis/resp.ts";
import { slotOf } from "../../support/redis/slot.ts";
import { listLockNames } from "../../support/stores/store.ts";

const nodes = inject("clusterNodes");
const rootNodes = nodes.map(({ host, port }) => ({ url: `redis://${host}:${port}` }));

const UNCONNECTED: [string, () => Transport][] = [
  ["ioredis 5", () => ioredis(new Cluster5(nodes, { lazyConnect: true }))],
  ["ioredis 6", () => ioredis(new Cluster(nodes, { lazyConnect: true }))],
  ["node-redis 6", () => nodeRedis(createCluster({ rootNodes }))],
];

test.each(UNCONNECTED)("list() throws for an unconnected %s cluster instead of reporting no locks", async (_, make) => {
  const listed = createLocks(make()).list()[Symbol.asyncIterator]().next();
  await expect(listed).rejects.toThrow("the cluster is not connected yet. Await connect()");
});

describe.each([
  ["ioredis 5", () => new Cluster5(nodes.slice(0, 1))],
  ["ioredis 6", () => new Cluster(nodes.slice(0, 1))],
])("list() on an %s Cluster", (version, connect) => {
  test("includes a primary whose connection has closed", async () => {
    const cluster = connect();
    onTestFinished(() => cluster.disconnect());
    const locks = createLocks(ioredis(cluster), { prefix: `${inject("redisPrefix")}${version}:` });
    const names = [..."abcdefghijkl"];
    for (const name of names) await locks.acquire(name);

    const removed = once(cluster, "-node");
    cluster.nodes("master")[0]?.disconnect();
    await removed;

    expect(await listLockNames(locks)).toEqual(names);
    await locks.close();
  });

  test.each(["before", "during"])("includes a primary whose slots were redirected %s the listing", async (when) => {
    const cluster = connect();
    onTestFinished(() => cluster.disconnect());
    const transport = ioredis(cluster);
    await cluster.ping();

    const earlier = transport.nodes?.();
    // What ioredis does after MOVED. The slots of a range share one array.
    (cluster.slots.at(-1) as string[])[0] = cluster.slots[0]?.[0] as string;

    const shards = (when === "before" ? transport.nodes?.() : earlier) ?? [];
    const runIdOf = (shard: Transport) => shard.eval("return redis.call('INFO'):match('run_id:(%x+)')", [], []);
    expect(new Set(await Promise.all(shards.map(runIdOf))).size).toBe(cluster.nodes("master").length);
  });

  test("stays with a server that turns out to be a replica during the listing", async () => {
    const cluster = connect();
    onTestFinished(() => cluster.disconnect());
    await cluster.ping();
    const [shard] = ioredis(cluster).nodes?.() ?? [];
    const findRunId = () => shard?.eval("return redis.call('INFO'):match('run_id:(%x+)')", [], []);
    const runId = await findRunId();

    // What ioredis reports after a failover of every shard.
    const all = cluster.nodes("all");
    Object.assign(cluster, { nodes: (role: string) => (role === "master" ? [] : all) });

    expect(await findRunId()).toBe(runId);
  });

  test("does not continue a scan on a new connection, which may lead to a restarted server", async () => {
    const cluster = connect();
    onTestFinished(() => cluster.disconnect());
    await cluster.ping();
    const shards = ioredis(cluster).nodes?.() ?? [];
    const askAll = () => Promise.all(shards.map((shard) => shard.eval("return 1", [], [])));
    await askAll();

    const removed = once(cluster, "-node");
    cluster.nodes("master")[0]?.disconnect();
    await removed;

    await expect(askAll()).rejects.toThrow("Connection is closed");
  });

  test("throws while the client only knows its seed node", async () => {
    const cluster = connect();
    onTestFinished(() => cluster.disconnect());
    await once(cluster, "+node");

    await expect(listLockNames(createLocks(ioredis(cluster)))).rejects.toThrow("the cluster is not connected yet");
  });
});

test.each(UNCONNECTED)("pub/sub says that an unconnected %s cluster has no nodes", (_, make) =>
  withOwnFakeTimers(async () => {
    const failure = rejection((make().wakeups as Wakeups).listen("news", () => {}));
    await vi.runAllTimersAsync();

    expect(`${await failure}`).toMatch(/has not discovered any nodes yet.* waiters fall back to polling/);
  }),
);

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

test("list() throws while command() knows no nodes", async () => {
  const locks = createLocks(command(async () => null, { nodes: () => [] }));

  await expect(locks.list()[Symbol.asyncIterator]().next()).rejects.toThrow("the cluster is not connected yet");
});

const AUXILIARY = ["fence.7t5:", "queue.b0v5:", "result.qdb:", "shared.nla:"];
const PARTS = ["{", "}", "{}", "{a}", "a", "lock:", "}{", "é", "🔒", " ", "\n", "\0", ":", "user", "*", "0"];

const [node] = inject("clusterNodes");
const cluster = respClient(`redis://${node?.host}:${node?.port}`);
afterAll(() => cluster.close());

const keySlots = (keys: string[]) => cluster.sendAll(keys.map((key) => ["CLUSTER", "KEYSLOT", key]));

test("a lock's auxiliary keys hash to the same slot as the lock key, whatever braces it contains", async () => {
  const { random } = virtualClock();
  const part = () => PARTS[Math.floor(random() * PARTS.length)];
  const keys = Array.from({ length: 1000 }, () => Array.from({ length: 1 + Math.floor(random() * 8) }, part).join(""));
  const alone = await keySlots(keys);
  expect(keys.map(slotOf)).toEqual(alone);
  for (const prefix of AUXILIARY) expect(await keySlots(keys.map((key) => prefix + key)), prefix).toEqual(alone);
  // Show that this check can fail: wrapping the keys in a hash tag changes the slot of many of them.
  const tagged = await keySlots(keys.map((key) => `{${key}}:fence`));
  expect(alone.filter((slot, index) => slot !== tagged[index]).length).toBeGreaterThan(250);
});
