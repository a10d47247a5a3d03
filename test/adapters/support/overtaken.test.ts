// After a restart or a failover, Redis may have cached the release script but not yet the acquire script. A release then
// overtakes a request that has to be sent again with its source.
import { Redis } from "ioredis";
import { createClientPool } from "redis";
import { expect, onTestFinished, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { memory } from "../../../adapters/memory.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks, type LockEvent, type Transport } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { CLIENTS, CLUSTER_CLIENTS, type Connect } from "../../support/redis/clients.ts";
import { switchToEvalsha } from "../../support/redis/evalsha.ts";
import { respClient } from "../../support/redis/resp.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { startOwnCluster } from "../../support/servers/redis-cluster.ts";

async function ownRedis(): Promise<RedisServer> {
  const server = await startRedis();
  onTestFinished(server.stop);
  return server;
}

/** Also returns a function that waits for every request that the transport has been given. */
function watched(transport: Transport): { transport: Transport; settled(): Promise<unknown> } {
  const responses: Promise<unknown>[] = [];
  function watch<T>(response: Promise<T>): Promise<T> {
    responses.push(response);
    return response;
  }

  return {
    transport: {
      ...transport,
      set: (...args) => watch(transport.set(...args)),
      eval: (...args) => watch(transport.eval(...args)),
    },
    settled: () => Promise.allSettled(responses),
  };
}

/** Closes the locks right after a crowd has asked for one. Resolves to the milliseconds for which it stays held. */
async function remainingAfterClose(adapter: Transport, servers: RedisServer[]): Promise<number | undefined> {
  const { transport, settled } = watched(adapter);
  const locks = createLocks(transport, { commandTimeout: "20s" });
  await switchToEvalsha(locks);
  const lease = await locks.acquire("job");

  for (const server of servers) {
    const admin = respClient(server.url);
    await admin.send("SCRIPT", "FLUSH").finally(() => admin.close());
  }
  await lease.release();

  // Far more callers than the fencing record remembers.
  const calls = Promise.allSettled(Array.from({ length: 120 }, () => locks.request("job", () => {})));
  await locks.close();
  await calls;
  await settled();
  return (await createLocks(adapter).query("job")).remaining;
}

const withReplicas: Connect = async (url) => {
  const client = new Redis(url);
  return { transport: ioredis(client, { replicas: "all" }), close: () => client.disconnect() };
};

// Bun's adapter runs in another process, where NOSCRIPT can arrive before the release does.
const IN_PROCESS = Object.entries(CLIENTS).filter(([name]) => name !== "Bun");

test.each<[string, Connect]>([...IN_PROCESS, ["ioredis with replicas", withReplicas]])(
  "%s: close() leaves no lock held",
  async (_, connect) => {
    const server = await ownRedis();
    const client = await connect(server.url);
    onTestFinished(async () => void (await client.close()));

    expect(await remainingAfterClose(client.transport, [server])).toBe(0);
  },
);

test("close() leaves no lock held on a Cluster", async () => {
  const cluster = await startOwnCluster();
  onTestFinished(cluster.stop);

  for (const [name, connect] of Object.entries(CLUSTER_CLIENTS)) {
    const client = await connect(cluster.nodes);
    onTestFinished(async () => void (await client.close()));
    expect(await remainingAfterClose(client.transport, cluster.servers), name).toBe(0);
  }
});

test.each([true, false])("a dropped request is not resent after its cleanup, with fence: %s", async (fence) => {
  const server = await ownRedis();
  const traffic: Buffer[] = [];
  const proxy = await startTcpProxy(server.port, undefined, (bytes) => traffic.push(bytes));
  onTestFinished(proxy.close);
  const pool = createClientPool({ url: proxy.url }, { minimum: 1 }).on("error", () => {});
  await pool.connect();
  onTestFinished(() => pool.destroy());
  const { transport, settled } = watched(nodeRedis(pool, { wakeups: false }));
  const locks = createLocks(transport, { fence, commandTimeout: "20s" });

  // The request hangs on the pool's only connection, so its cleanup opens another.
  proxy.forget();
  const call = locks.request("job", () => {}).catch(() => {});
  await expect.poll(() => pool.clientsInUse, { message: "the request was not sent" }).toBe(1);
  await locks.close();
  await call;

  traffic.length = 0;
  proxy.cut();
  await settled();
  expect(traffic.join("")).not.toContain("lock:job");
});

test.each(IN_PROCESS)(
  "%s: a distant server of a quorum takes part in locks shorter than its round trip",
  async (_, connect) => {
    async function transportTo(url: string): Promise<Transport> {
      const client = await connect(url);
      onTestFinished(async () => void (await client.close()));
      await client.transport.eval("return 1", [], []);
      return client.transport;
    }

    const server = await ownRedis();
    const admin = respClient(server.url);
    onTestFinished(() => admin.close());
    const proxy = await startTcpProxy(server.port);
    onTestFinished(proxy.close);
    const distant = watched(await transportTo(proxy.url));
    const events: LockEvent["type"][] = [];
    const locks = createLocks(quorum([memory(), memory(), distant.transport], { maxTtl: 0 }), {
      minHold: "50s",
      onEvent: ({ type }) => events.push(type),
    });

    /** The distant server responds only after the release. Resolves to whether it then keeps the lock. */
    async function takesPartIn(name: string): Promise<boolean> {
      proxy.blackhole(true, "replies");
      await locks.request(name, () => {});
      proxy.blackhole(false);
      await distant.settled();
      return (await admin.send("EXISTS", `lock:${name}`)) === 1;
    }

    expect(await takesPartIn("first")).toBe(true);
    await switchToEvalsha(locks);
    await distant.settled();
    await admin.send("SCRIPT", "FLUSH");
    await takesPartIn("finds the script missing");
    expect(await takesPartIn("next")).toBe(true);

    await locks.close();
    expect(events).not.toContain("failed");
  },
);
