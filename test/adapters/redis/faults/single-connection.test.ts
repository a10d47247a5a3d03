// holdfast repeats a command on a "single" connection only after six timeouts, so such a client must never forget one.
import { once } from "node:events";
import { Cluster, Redis, type RedisOptions } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { createClient, createClientPool, createCluster, createSentinel } from "redis";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { command } from "../../../../adapters/command.ts";
import { ioredis } from "../../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { outcome } from "../../../support/outcome.ts";
import { type Connect, PUBSUB_CLIENTS } from "../../../support/redis/clients.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { startSentinel } from "../../../support/servers/redis-sentinel.ts";

const server = await startRedis();
const sentinel = await startSentinel(server);
afterAll(() => Promise.all([sentinel.stop(), server.stop()]));

const { url } = server;
const sentinels = [{ host: sentinel.host, port: sentinel.port }];
const lazyConnect = true;

test.each(
  Object.entries({
    "an ioredis Cluster": () => ioredis(new Cluster([url], { lazyConnect })),
    "ioredis with replicas": () => ioredis(new Redis(url, { lazyConnect }), { replicas: 1 }),
    "ioredis without resends": () => ioredis(new Redis(url, { lazyConnect, autoResendUnfulfilledCommands: false })),
    "a node-redis pool": () => nodeRedis(createClientPool({ url })),
    "a node-redis cluster": () => nodeRedis(createCluster({ rootNodes: [{ url }] })),
    "a node-redis sentinel": () => nodeRedis(createSentinel({ name: "it", sentinelRootNodes: sentinels })),
    "node-redis with replicas": () => nodeRedis(createClient({ url }), { replicas: 1 }),
    "a command function": () => command(async () => null),
  }),
)("%s keeps the early repeat", (_, create) => {
  expect(create().connection).toBeUndefined();
});

const IOREDIS_OPTIONS: Record<string, RedisOptions> = {
  "its defaults": {},
  "no offline queue": { enableOfflineQueue: false },
  "no retries": { maxRetriesPerRequest: 0 },
  "auto-pipelining": { enableAutoPipelining: true },
  Sentinel: { name: "it", sentinels },
  "Sentinel and no offline queue": { name: "it", sentinels, enableOfflineQueue: false },
};

function overIoredis(Client: typeof Redis, options: object): Connect {
  return async (proxyUrl) => {
    const proxy = { host: "127.0.0.1", port: Number(new URL(proxyUrl).port) };
    // Sentinel announces the address of the server itself.
    const natMap = { [`${server.host}:${server.port}`]: proxy };
    const client = new Client({ ...proxy, natMap, ...options }).on("error", () => {});
    await once(client, "ready");
    return { transport: ioredis(client), close: () => client.disconnect() };
  };
}

const SINGLE = Object.entries(PUBSUB_CLIENTS).filter(([name]) => name.startsWith("node-redis"));
for (const [name, options] of Object.entries(IOREDIS_OPTIONS)) {
  SINGLE.push([`ioredis 5 with ${name}`, overIoredis(Redis5 as never, options)]);
  SINGLE.push([`ioredis 6 with ${name}`, overIoredis(Redis, options)]);
}

describe.each(SINGLE)("%s", (_, connect) => {
  test.each([1, 2])("resends or rejects its pending commands when it loses %i connections in a row", async (drops) => {
    let sent = "";
    const proxy = await startTcpProxy(server.port, server.host, (bytes) => {
      sent += bytes;
    });
    onTestFinished(proxy.close);
    const { transport, close } = await connect(proxy.url);
    onTestFinished(async () => void (await close()));
    expect(transport.connection).toBe("single");

    proxy.blackhole(true);
    const pending = new Set(["first", "second"]);
    for (const key of pending) {
      void outcome(transport.set(key, "token", { nx: true, px: 1 }, 60_000)).then(() => pending.delete(key));
    }
    await expect.poll(() => sent, { message: "no command was sent" }).toContain("first");

    for (let connections = 1; connections <= drops; connections++) {
      await expect.poll(() => proxy.accepted >= connections, { message: "the client did not reconnect" }).toBe(true);
      proxy.cut();
    }
    proxy.blackhole(false);
    await expect.poll(() => [...pending]).toEqual([]);
  });
});
