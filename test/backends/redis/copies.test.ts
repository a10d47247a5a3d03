// The TCP adapters report each copy of a command that may have reached Redis.
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Cluster, Redis } from "ioredis";
import { Cluster as Cluster5, Redis as Redis5 } from "ioredis5";
import { createClient, createSentinel } from "redis";
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from "vitest";
import { command } from "../../../adapters/command.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import type { Transport } from "../../../src/index.ts";
import { DELETE_IF } from "../../../src/protocol/delete-if.ts";
import { startTcpProxy, type TcpProxy } from "../../support/network/tcp-proxy.ts";
import { CLUSTER_CLIENTS, type Connect, PUBSUB_CLIENTS } from "../../support/redis/clients.ts";
import { countCopies, sendCounted } from "../../support/redis/copies.ts";
import { RESPOND_WITH_BUSY, sendOnce } from "../../support/redis/resp.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { startSentinel } from "../../support/servers/redis-sentinel.ts";
import { until } from "../../support/until.ts";

const ignore = () => {};
const ONCE = { copies: 1, executions: 1 };

let server: RedisServer;
beforeAll(async () => {
  server = await startRedis();
});
afterAll(() => server.stop());

async function openProxy(): Promise<TcpProxy> {
  const proxy = await startTcpProxy(server.port, server.host);
  onTestFinished(proxy.close);
  return proxy;
}

const untilExecuted = (key: string) =>
  until(async () => (await sendOnce(server.url, "EXISTS", key)).includes("1"), "The command was not executed");

/** Lets Redis execute a command, and resets the connection in place of the response. */
async function loseResponse(proxy: TcpProxy, transport: Transport): ReturnType<typeof sendCounted> {
  const key = crypto.randomUUID();
  proxy.blackhole(true, "replies");
  const sent = sendCounted(transport, key);
  await untilExecuted(key);

  proxy.reset();
  proxy.blackhole(false);
  return sent;
}

const deleteMissing = (transport: Transport) =>
  countCopies((onCopy) => transport.deleteIf?.(`${inject("redisPrefix")}missing`, "token", 20_000, onCopy));

const CLIENTS: Record<string, Connect> = {
  ...PUBSUB_CLIENTS,
  "ioredis with auto-pipelining": async (url) => {
    const client = new Redis(url, { enableAutoPipelining: true }).on("error", ignore);
    return { transport: ioredis(client), close: () => client.disconnect() };
  },
  "ioredis with replicas": async (url) => {
    const client = new Redis(url).on("error", ignore);
    return { transport: ioredis(client, { replicas: "all" }), close: () => client.disconnect() };
  },
  "node-redis with Sentinel": async (url) => {
    const { host, port, stop } = await startSentinel({ host: "127.0.0.1", port: Number(new URL(url).port) });
    const client = createSentinel({ name: "it", sentinelRootNodes: [{ host, port }] }).on("error", ignore);
    return { transport: nodeRedis(await client.connect()), close: () => client.destroy().finally(stop) };
  },
};

describe.each(Object.entries(CLIENTS))("%s", (name, connect) => {
  async function open(): Promise<{ proxy: TcpProxy; transport: Transport }> {
    const proxy = await openProxy();
    const { transport, close } = await connect(proxy.url);
    onTestFinished(async () => void (await close()));
    await transport.eval("return 1", [], []);
    return { proxy, transport };
  }

  test("a command has one copy, even after NOSCRIPT", async () => {
    const { transport } = await open();
    const copies = [];
    for (let round = 0; round < 5; round++) {
      copies.push(await deleteMissing(transport), await deleteMissing(transport));
      await sendOnce(server.url, "SCRIPT", "FLUSH");
    }

    expect(copies).toEqual(Array(10).fill(1));
  });

  test("a command whose response is lost has more than one copy", async () => {
    const { proxy, transport } = await open();

    const { copies, executions } = await loseResponse(proxy, transport);

    expect(copies).toBeGreaterThanOrEqual(2);
    // Without an offline queue, the resend is rejected.
    expect(executions).toBe(name === "node-redis 5" ? undefined : 2);
  });

  test("no second execution passes for the only copy while connections are reset", async () => {
    const { proxy, transport } = await open();
    let isRunning = true;
    const results: Awaited<ReturnType<typeof sendCounted>>[] = [];
    async function sendRepeatedly(): Promise<void> {
      while (isRunning) {
        results.push(await sendCounted(transport));
        await sleep(0);
      }
    }

    proxy.delay(2, "replies");
    const senders = Promise.all(Array.from({ length: 10 }, sendRepeatedly));
    for (let round = 0; round < 4; round++) {
      const before = results.length;
      await until(async () => results.slice(before).some(({ executions }) => executions), "No command succeeded");
      proxy.reset();
    }
    isRunning = false;
    await senders;

    expect(results).toContainEqual(ONCE);
    expect(results.filter(({ copies, executions }) => copies < Math.min(Number(executions), 2))).toEqual([]);
  });
});

describe.for([
  { version: 5, Client: Redis5 as unknown as typeof Redis, ClusterClient: Cluster5 as unknown as typeof Cluster },
  { version: 6, Client: Redis, ClusterClient: Cluster },
])("ioredis $version", ({ Client, ClusterClient }) => {
  async function openDisconnected(proxy: TcpProxy): Promise<Redis> {
    const client = new Client(proxy.url, { retryStrategy: () => 20 }).on("error", ignore);
    onTestFinished(() => client.disconnect());
    await client.ping();
    await Promise.all([proxy.refuse(), new Promise((resolve) => client.once("reconnecting", resolve))]);
    return client;
  }

  test("releases that waited in the offline queue have one copy each, and share a listener", async () => {
    const proxy = await openProxy();
    const client = await openDisconnected(proxy);
    const listeners = client.listenerCount("ready");

    const releases = Array.from({ length: 20 }, () => deleteMissing(ioredis(client)));
    expect(client.listenerCount("ready")).toBeLessThanOrEqual(listeners + 1);
    await proxy.listen();

    expect(await Promise.all(releases)).toEqual(Array(20).fill(1));
  });

  test("a release from the offline queue has two copies if its first connection drops", async () => {
    const proxy = await openProxy();
    const client = await openDisconnected(proxy);

    client.once("ready", () => client.stream.destroy());
    const [copies] = await Promise.all([deleteMissing(ioredis(client)), proxy.listen()]);

    expect(copies).toBe(2);
  });

  test("a Cluster counts the resend after a node's connection has dropped", async () => {
    const cluster = new ClusterClient(inject("clusterNodes")).on("error", ignore);
    onTestFinished(() => cluster.disconnect());
    const transport = ioredis(cluster);
    const tag = `${inject("redisPrefix")}{${crypto.randomUUID()}}`;
    await sendCounted(transport, `${tag}first`);

    const sent = sendCounted(transport, `${tag}second`);
    for (const node of cluster.nodes("master")) node.stream?.destroy();

    expect((await sent).copies).toBe(2);
  });

  test("the repeat after a SELECT has timed out is a copy", async () => {
    const proxy = await openProxy();
    const options = { commandTimeout: 2000, enableReadyCheck: false, disableClientInfo: true, protocol: 2 as const };
    const client = new Client(`${proxy.url}/2`, { ...options, lazyConnect: true }).on("error", ignore);
    onTestFinished(() => client.disconnect());
    const transport = ioredis(client);
    proxy.blackhole(true, "replies");
    client.connect().catch(ignore);
    await once(client, "connect");

    await sleep(1000);
    client.once("error", () => proxy.blackhole(false));

    expect(await deleteMissing(transport)).toBe(2);
  });
});

test.each(Object.entries(CLUSTER_CLIENTS).filter(([name]) => name !== "Valkey GLIDE"))(
  "a command has one copy on a Cluster with %s",
  async (_, connect) => {
    const { transport, close } = await connect(inject("clusterNodes"));
    onTestFinished(async () => void (await close()));

    // ioredis connects to each node on its first use.
    await expect.poll(() => deleteMissing(transport)).toBe(1);
  },
);

test("node-redis reports no copy of a command that it rejects for lack of an offline queue", async () => {
  const proxy = await openProxy();
  const client = await createClient({ url: proxy.url, disableOfflineQueue: true }).on("error", ignore).connect();
  onTestFinished(() => client.destroy());
  await Promise.all([proxy.refuse(), new Promise((resolve) => client.once("reconnecting", resolve))]);

  expect(await deleteMissing(nodeRedis(client))).toBe(0);
});

test("a release that node-redis sends behind a refused SELECT does not pass for the only copy", async () => {
  const proxy = await openProxy();
  proxy.rewriteOnce(/\*2\r\n\$6\r\nSELECT\r\n\$1\r\n2\r\n/, RESPOND_WITH_BUSY);
  const client = createClient({ url: `${proxy.url}/2`, socket: { reconnectStrategy: false } }).on("error", ignore);

  client.connect().catch(ignore);

  expect(await deleteMissing(nodeRedis(client))).toBe(2);
});

test("command() and wrappers of a client report no copy", async () => {
  const io = new Redis(server.url);
  const node = await createClient({ url: server.url }).connect();
  onTestFinished(() => io.quit().then(() => node.close()));
  const call = (...args: [string]) => io.call(...args);
  const sendCommand = (args: string[]) => node.sendCommand(args);

  const transports = [
    command(sendCommand),
    ioredis({ call }),
    ioredis(Object.create(io, { call: { value: call } })),
    nodeRedis({ sendCommand }),
    nodeRedis(Object.create(node, { sendCommand: { value: sendCommand } })),
  ];
  for (const transport of transports) {
    expect(await sendCounted(transport)).toEqual({ copies: 0, executions: 1 });
    expect(await countCopies((onCopy) => transport.eval(DELETE_IF, ["key"], ["token"], 20_000, onCopy))).toBe(0);
  }
});

test.for(["call", "sendCommand"])("a subclass of ioredis that overrides %s reports no copy", async (method) => {
  class Subclass extends Redis {}
  Object(Subclass.prototype)[method] = function (this: Redis, ...args: unknown[]) {
    return Object(Redis.prototype)[method].apply(this, args);
  };
  const client = new Subclass(server.url);
  onTestFinished(() => client.disconnect());

  expect(await sendCounted(ioredis(client))).toEqual({ copies: 0, executions: 1 });
});

test("a subclass of ioredis that overrides nothing has one copy", async () => {
  const client = new (class extends Redis {})(server.url);
  onTestFinished(() => client.disconnect());

  expect(await sendCounted(ioredis(client))).toEqual({ copies: 1, executions: 1 });
});

test("a method that is replaced after the adapter was created ends the counting", async () => {
  const io = new Redis(server.url);
  const node = await createClient({ url: server.url }).connect();
  onTestFinished(() => io.quit().then(() => node.close()));
  const transports = [ioredis(io), nodeRedis(node)];

  io.call = io.call.bind(io);
  node.sendCommand = node.sendCommand.bind(node);

  for (const transport of transports) expect(await sendCounted(transport)).toEqual({ copies: 0, executions: 1 });
});
