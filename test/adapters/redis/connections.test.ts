import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Cluster, Redis, type RedisOptions } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { createClient, createClientPool, createCluster, createSentinel } from "redis";
import { afterAll, describe, expect, inject, onTestFinished, test } from "vitest";
import { command } from "../../../adapters/command.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import type { Lease } from "../../../src/index.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { failsWith, outcome, SLACK } from "../../support/outcome.ts";
import { type Connect, PUBSUB_CLIENTS } from "../../support/redis/clients.ts";
import { CLIENTS } from "../../support/redis/tcp-clients.ts";
import { tcpFixture } from "../../support/redis/tcp-fixture.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { startSentinel } from "../../support/servers/redis-sentinel.ts";

const TTL = 1500;
const lost = (lease: Lease) => new Promise((resolve) => lease.signal.addEventListener("abort", resolve));

describe.concurrent.each(CLIENTS)("%s", (kind) => {
  const fixture = () => tcpFixture(kind, inject("redisUrl"), `${inject("redisPrefix")}tcp-${kind}:`);

  test("if the connection goes silent while the lock is held, the signal fires and request settles", async () => {
    await using tcp = await fixture();
    const lock = tcp.fresh();
    // Long enough for two failed renewals, even on a busy machine.
    const ttl = 4 * TTL;
    const call = tcp.locks({ ttl, commandTimeout: TTL }).request(lock.name, async (lease) => {
      tcp.proxy.blackhole(true);
      await lost(lease);
      expect(lease.held).toBe(false);
      return "unprotected";
    });
    expect(await failsWith("LOST", call)).toMatchObject({ reason: "unreachable", result: "unprotected" });
    // The delayed requests arrive now, and must not recreate the lock.
    tcp.proxy.blackhole(false);
    await sleep(100);
    await tcp.expectNothingLeft(lock, ttl + SLACK);
  });

  test.each(["requests", "replies"] as const)(
    "every operation survives a dropped connection that loses %s",
    async (which) => {
      await using tcp = await fixture();
      const lock = tcp.fresh();
      const locks = tcp.locks();
      /** Drops the connection while the proxy is holding back the request or its reply. */
      async function cutDuring<T>(step: () => Promise<T>): Promise<T> {
        tcp.proxy.blackhole(true, which);
        const call = step();
        call.catch(() => {});
        await sleep(60);
        tcp.proxy.cut();
        tcp.proxy.blackhole(false);
        return call;
      }
      const lease = await cutDuring(() => locks.acquire(lock.name));
      expect(await tcp.holder(lock)).toBe(lease.token);
      await cutDuring(() => lease.extend("60s"));
      expect(await cutDuring(() => lease.verify())).toBe(true);
      expect(await cutDuring(() => locks.query(lock.name))).toMatchObject({ held: true });
      expect(await cutDuring(() => lease.release())).toBe(true);
      await locks.acquire(lock.name);
      expect(await cutDuring(() => locks.forceRelease(lock.name))).toBe(true);
      const { value, error } = await outcome(cutDuring(() => locks.tryAcquire(lock.name)));
      if (value) expect(await value.release()).toBe(true);
      else expect(error).toMatchObject({ code: "BACKEND" });
      await tcp.expectNothingLeft(lock, SLACK);
    },
  );

  test("with constantly dropped connections, ten contenders all get the lock and never overlap", async () => {
    await using tcp = await fixture();
    const lock = tcp.fresh();
    const locks = tcp.locks({ ttl: "20s", wait: "1m", retry: { min: 5, max: 30 } });
    let running = true;
    const cutting = (async () => {
      while (running) {
        tcp.proxy.cut();
        await sleep(150);
      }
    })();
    let inside = 0;
    const fences: number[] = [];
    const work = async () => {
      for (let round = 0; round < 4; round++) {
        await locks.request(lock.name, async ({ fence }) => {
          expect(++inside).toBe(1);
          fences.push(fence);
          await sleep(1);
          inside--;
        });
      }
    };
    await Promise.all(Array.from({ length: 10 }, work)).finally(() => {
      running = false;
    });
    await cutting;
    expect(fences).toHaveLength(40);
    expect(fences).toEqual([...fences].sort((a, b) => a - b));
    await tcp.expectNothingLeft(lock);
  });
});

// holdfast repeats a command on a "single" connection only after six timeouts, so such a client must never forget one.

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
