import { randomUUID } from "node:crypto";
import { Cluster, Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { createClient, createClientPool, createCluster, createSentinel } from "redis";
import { afterAll, beforeAll, expect, inject, onTestFinished, test, vi } from "vitest";
import { command } from "../../../adapters/command.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks, type Locks, type Transport, type Wakeups } from "../../../src/index.ts";
import { faulty } from "../../../src/testing.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { expectBackendError, failsWith, rejection } from "../../support/outcome.ts";
import { CLIENTS, type ConnectedTransport, PUBSUB_CLIENTS, REST_CLIENTS } from "../../support/redis/clients.ts";
import { RespError, replyText, respClient, sendOnce } from "../../support/redis/resp.ts";
import { CLIENTS as TCP_CLIENTS, tcpClient } from "../../support/redis/tcp-clients.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { listLockNames } from "../../support/stores/store.ts";
import { startRestServer } from "../../support/upstash/server.ts";

const names = [...Object.keys(CLIENTS), ...Object.keys(REST_CLIENTS)];
const locks = new Map<string, Locks>();
const close: (() => unknown)[] = [];

beforeAll(async () => {
  const redisUrl = inject("redisUrl");
  const server = await startRestServer({ redisUrl });
  close.push(server.close);
  const add = (name: string, { transport, close: end }: ConnectedTransport) => {
    close.unshift(end);
    locks.set(name, createLocks(transport, { prefix: `${inject("redisPrefix")}exclusion:`, ttl: "60s" }));
  };
  for (const [name, connect] of Object.entries(CLIENTS)) add(name, await connect(redisUrl));
  for (const [name, speak] of Object.entries(REST_CLIENTS)) add(name, { transport: await speak(server), close() {} });
});

afterAll(async () => {
  for (const each of locks.values()) await each.close();
  for (const each of close) await each();
});

test.concurrent.each(names)(
  "a lock that is held through %s excludes all other clients until it is released",
  async (name) => {
    const own = locks.get(name) as Locks;
    const others = names.filter((other) => other !== name).map((other) => [other, locks.get(other) as Locks] as const);
    const lease = await own.acquire(name, { owner: name });
    for (const [other, theirs] of others) {
      expect(await theirs.tryAcquire(name), other).toBe(null);
      expect(await theirs.tryAcquire(name, { fence: false }), other).toBe(null);
      expect((await theirs.query(name)).holders, other).toMatchObject([{ owner: name, fence: lease.fence }]);
    }
    expect(await lease.release()).toBe(true);

    let { fence } = lease;
    for (const [other, theirs] of others) {
      const next = await theirs.acquire(name);
      expect(next.fence, other).toBeGreaterThan(fence);
      expect(await own.tryAcquire(name), other).toBe(null);
      expect(await next.release(), other).toBe(true);
      fence = next.fence;
    }
  },
);

test.concurrent("a lease can be handed over from each adapter to the next", async () => {
  let serialized = (await (locks.get(names[0] as string) as Locks).acquire("handed over")).handOver();
  for (const name of names) {
    const lease = (locks.get(name) as Locks).restore(serialized);
    expect(await lease.verify(), name).toBe(true);
    serialized = lease.handOver();
  }
  expect(await (locks.get(names[0] as string) as Locks).restore(serialized).release()).toBe(true);
});

test("recognizes errors from Deno's client, which keeps the protocol's leading dash", async () => {
  // Use a new server, so that no script is cached yet.
  const server = await startRedis();
  const redis = respClient(server.url);
  const texts = (reply: unknown): unknown =>
    Array.isArray(reply) ? reply.map(texts) : reply instanceof Uint8Array ? replyText(reply as never) : reply;
  const denoRedis = {
    async sendCommand(name: string, args: string[]): Promise<unknown> {
      const [reply] = await redis.sendAll([[name, ...args]]);
      if (reply instanceof RespError) throw new Error(`-${reply.message}`);
      return texts(reply);
    },
  };
  try {
    const locks = createLocks(command(([name = "", ...args]) => denoRedis.sendCommand(name, args)));
    expect(await locks.request("it", () => "ran")).toBe("ran");
    await redis.sendAll([["LPUSH", "lock:list", "x"]]);
    await expectBackendError(locks.acquire("list"), /WRONGTYPE/, /different lock name/);
  } finally {
    redis.close();
    await server.stop();
  }
});

// The script behind list() uses no key, but some servers require one and others reject it.

const SCRIPT_WITHOUT_KEYS = /\r\neval(sha)?\r\n\$\d+\r\n[^\r]*\r\n\$1\r\n0\r\n/i;

function locksAt(url: string, prefix: string): Locks {
  const client = new Redis(url);
  onTestFinished(() => client.disconnect());
  return createLocks(ioredis(client), { prefix });
}

test.each(TCP_CLIENTS)(
  "%s stays connected to a proxy that drops scripts without keys, as twemproxy does",
  async (kind) => {
    const server = await startRedis();
    onTestFinished(server.stop);
    const proxy = await startTcpProxy(server.port, server.host, (bytes) => {
      if (SCRIPT_WITHOUT_KEYS.test(`${bytes}`)) proxy.cut();
    });
    onTestFinished(proxy.close);
    const client = await tcpClient(kind, proxy.url);
    onTestFinished(client.close);
    const locks = createLocks(client.transport);

    expect(await locks.request("job", () => listLockNames(locks))).toEqual(["job"]);

    await sendOnce(server.url, "ACL", "SETUSER", "default", "-scan");
    await failsWith("BACKEND", listLockNames(locks));
    expect(proxy.accepted).toBe(1);
  },
);

test("list() works if the user's key patterns do not match the bare prefix", async () => {
  const server = await startRedis();
  onTestFinished(server.stop);
  await sendOnce(server.url, "ACL", "SETUSER", "app", "on", ">secret", "+@all", "&*", "~*lock:orders:*");
  const locks = locksAt(`redis://app:secret@${server.host}:${server.port}`, "lock:");

  expect(await locks.request("orders:1", () => listLockNames(locks))).toEqual(["orders:1"]);
});

test("a user who may only touch the lock's key releases it, and gets that refusal for a lost one", async () => {
  const server = await startRedis();
  onTestFinished(server.stop);
  await sendOnce(server.url, "ACL", "SETUSER", "app", "on", ">secret", "+@all", "&*", "~lock:*");
  const locks = locksAt(`redis://app:secret@${server.host}:${server.port}`, "lock:").withOptions({ fence: false });
  const [held, lost] = [await locks.acquire("held"), await locks.acquire("lost")];
  await sendOnce(server.url, "DEL", "lock:lost");

  expect(await held.release()).toBe(true);
  expect((await failsWith("BACKEND", lost.release())).message).toContain("NOPERM");
  expect(await sendOnce(server.url, "DBSIZE")).toBe("0");
});

test("list() works on a single connection to each node of a Cluster", async () => {
  const prefix = `${inject("redisPrefix")}list-keys:`;
  const nodes = inject("clusterNodes").map(({ host, port }) => locksAt(`redis://${host}:${port}`, prefix));

  expect(await Promise.all(nodes.map(listLockNames))).toEqual(nodes.map(() => []));
});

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
  ["redis 6", () => createClient({ url })],
  ["a pool of redis 6", () => createClientPool({ url })],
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

  const client = await createClient({ url, RESP: 2 }).connect();
  onTestFinished(() => client.destroy());
  await client.subscribe("news", () => {});
  await refuses(nodeRedis(client), SUBSCRIBED);
});

test("a listener that an earlier one stops does not receive the same message", async () => {
  const { transport, close } = await PUBSUB_CLIENTS["ioredis 6"](inject("redisUrl"));
  onTestFinished(async () => void (await close()));
  const { listen } = transport.wakeups as Wakeups;
  const channel = `${inject("redisPrefix")}${randomUUID()}`;
  const [first, second] = [vi.fn(), vi.fn()];
  const stopFirst = await listen(channel, first);
  onTestFinished(() => stopFirst());
  const stopSecond = await listen(channel, second);
  first.mockImplementation(() => stopSecond());

  await sendOnce(inject("redisUrl"), "PUBLISH", channel, "hello");

  await expect.poll(() => first.mock.calls).toEqual([["hello"]]);
  expect(second).not.toHaveBeenCalled();
});

test("a pub/sub connection that the server closes leaves no timer of ioredis behind", async () => {
  const url = new URL(inject("redisUrl"));
  const proxy = await startTcpProxy(Number(url.port || 6379), url.hostname);
  onTestFinished(proxy.close);
  url.host = `127.0.0.1:${proxy.port}`;
  const disconnectTimeout = 1234;
  const { listen } = ioredis(new Redis(url.href, { lazyConnect: true, disconnectTimeout })).wakeups as Wakeups;
  const stop = await listen(randomUUID(), () => {});
  onTestFinished(() => stop());
  using timers = vi.spyOn(globalThis, "setTimeout");

  proxy.cut();

  await expect.poll(() => proxy.accepted).toBe(2);
  expect(timers.mock.calls.map(([, ms]) => ms)).not.toContain(disconnectTimeout);
});

/** An error that the library does not retry. */
const REFUSED = Object.assign(new Error("NOAUTH"), { definitive: true });
const OUTAGE = { code: "BACKEND" };

test("fail, hang and loseReply behave the same with a real Redis as with memory()", async () => {
  const redis = new Redis(inject("redisUrl"));
  try {
    const network = faulty(ioredis(redis));
    const prefix = `${inject("redisPrefix")}faulty:`;
    const locks = createLocks(network, { prefix });
    const lease = await locks.acquire("x");
    // A refused release is sent again without its receipt.
    for (let copy = 0; copy < 2; copy++) network.next("fail", { on: "release", error: REFUSED });
    expect(await rejection(lease.extend("1m").then(() => lease.release()))).toMatchObject(OUTAGE);
    expect(await redis.exists(`${prefix}x`)).toBe(1);
    await locks.forceRelease("x");
    network.next("hang", { on: "acquire" });
    expect(await rejection(locks.tryAcquire("x", { commandTimeout: "30ms" }))).toMatchObject(OUTAGE);
    expect(await redis.exists(`${prefix}x`)).toBe(0);
    network.next("loseReply", { on: "acquire", error: REFUSED });
    expect(await rejection(locks.tryAcquire("x"))).toMatchObject(OUTAGE);
    expect(await redis.exists(`${prefix}x`)).toBe(1);
    await locks.forceRelease("x");
    await locks.close();
  } finally {
    redis.disconnect();
  }
});
