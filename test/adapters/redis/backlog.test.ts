// Commands that are sent while a client connects.
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis, type RedisOptions } from "ioredis";
import { createClient } from "redis";
import { describe, expect, onTestFinished, test } from "vitest";
import { clientOptions, ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { expectBackendError, failsWith, rejection } from "../../support/outcome.ts";
import { switchToEvalsha } from "../../support/redis/evalsha.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import { CLIENTS, tcpClient } from "../../support/redis/tcp-clients.ts";
import { freePort } from "../../support/servers/free-port.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { startReplicatedPair } from "../../support/servers/redis-replica.ts";

describe.concurrent.each(CLIENTS)("%s", (kind) => {
  test("single attempts wait for the connection for their whole commandTimeout", async ({ onTestFinished }) => {
    const port = await freePort();
    const client = await tcpClient(kind, `redis://127.0.0.1:${port}`);
    onTestFinished(client.close);
    const locks = createLocks(client.transport, { ttl: "2m", commandTimeout: "1m" });
    // The first command goes to the client, whose own timeout applies.
    void locks.query("first").catch(() => {});
    void locks.query("second").catch(() => {});
    const attempt = locks.request("job", { ifAvailable: true }, (lease) => lease?.held);
    await sleep(5500);
    const server = await startRedis({ port });
    onTestFinished(() => locks.close().finally(server.stop));
    expect(await attempt).toBe(true);
  });
});

test("ioredis: held calls outlast a proxy that closes connections without an error", async () => {
  const port = await freePort();
  const proxy = await startTcpProxy(port);
  onTestFinished(proxy.close);
  const client = await tcpClient("ioredis", proxy.url);
  onTestFinished(client.close);
  const locks = createLocks(client.transport, { commandTimeout: "1m" });
  const calls = Promise.all([locks.query("first"), locks.query("second")]);
  await expect.poll(() => proxy.accepted).toBeGreaterThan(2);

  const server = await startRedis({ port });
  onTestFinished(server.stop);

  expect(await calls).toMatchObject([{ held: false }, { held: false }]);
});

test.each(CLIENTS)("%s: a call that was never sent says why, and needs no cleanup", async (kind) => {
  const client = await tcpClient(kind, `redis://127.0.0.1:${await freePort()}`);
  onTestFinished(client.close);
  const during: unknown[] = [];
  const first = createLocks(client.transport, { commandTimeout: 100 });
  await expectBackendError(first.query("first"), /did not respond/, /Redis is running/);
  const locks = createLocks(client.transport, { ttl: "200ms", onEvent: (event) => during.push(event.during) });
  await expectBackendError(locks.tryAcquire("job"), /the client is not connected/, /Redis is running/);
  await locks.close();
  expect(during).toEqual(["acquire"]);
});

test.each<[string, (port: number) => Transport]>([
  ["ioredis", (port) => ioredis(ioredisAt(port, { maxRetriesPerRequest: null }))],
  ["node-redis", (port) => nodeRedisAt(port, { socket: { reconnectStrategy: 100 } })],
])("%s: the first call names a refused connection, until the client has connected", async (_, connect) => {
  const server = await startRedis();
  onTestFinished(server.stop);
  const proxy = await startTcpProxy(server.port);
  onTestFinished(proxy.close);
  await proxy.refuse();
  const transport = connect(proxy.port);
  const query = (commandTimeout: number) => createLocks(transport, { commandTimeout }).query("job");

  await expectBackendError(query(1500), /did not respond.*not connected: .*ECONNREFUSED/, /Redis is running/);

  await proxy.listen();
  await query(60_000);
  proxy.blackhole(true);
  await expectBackendError(query(50), /^(?!.*ECONNREFUSED)/, /clientOptions/);
});

test("an application can set the advice of an adapter", () => {
  const transport = ioredis(new Redis({ lazyConnect: true }));
  Object.create(transport).advice = "Only for the derived object";
  expect(transport.advice).toBeUndefined();

  transport.advice = "Page the on-call engineer";
  expect({ ...transport }).toMatchObject({ advice: "Page the on-call engineer" });
});

function ioredisAt(port: number, options: Omit<RedisOptions, "replyMapping"> = {}): Redis {
  const client = new Redis(port, "127.0.0.1", { retryStrategy: () => 100, ...options }).on("error", () => {});
  onTestFinished(() => client.disconnect());
  return client;
}

function nodeRedisAt(port: number, options: object): Transport {
  const client = createClient({ url: `redis://127.0.0.1:${port}`, ...options }).on("error", () => {});
  client.connect().catch(() => {});
  onTestFinished(() => client.destroy());
  return nodeRedis(client);
}

test.each<[string, (port: number) => Transport]>([
  ["ioredis's maxRetriesPerRequest", (port) => ioredis(ioredisAt(port, { maxRetriesPerRequest: 1 }))],
  ["ioredis's commandTimeout", (port) => ioredis(ioredisAt(port, { maxRetriesPerRequest: null, commandTimeout: 200 }))],
  ["ioredis's enableOfflineQueue", (port) => ioredis(ioredisAt(port, { enableOfflineQueue: false }))],
  ["node-redis's timeout", (port) => nodeRedisAt(port, { commandOptions: { timeout: 200 } })],
  ["node-redis's disableOfflineQueue", (port) => nodeRedisAt(port, { disableOfflineQueue: true })],
])("%s fails every concurrent call", async (_, connect) => {
  const transport = connect(await freePort());
  // If these failed one at a time, or only at their own timeout, the test would not end.
  const calls = Array.from({ length: 1000 }, () => transport.set("job", "", { nx: true, px: 1 }, 3_600_000));
  const statuses = (await Promise.allSettled(calls)).map(({ status }) => status);
  expect(new Set(statuses)).toEqual(new Set(["rejected"]));
});

test("close() and quit() during a restart release every lock", async () => {
  const dir = mkdtempSync(join(tmpdir(), "holdfast-backlog-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const server = await startRedis({ dir });
  onTestFinished(server.stop);
  const client = ioredisAt(server.port, { maxRetriesPerRequest: null });
  const locks = createLocks(ioredis(client), { ttl: "10m", commandTimeout: "1s" });
  for (let job = 0; job < 10; job++) {
    const lease = await locks.acquire(`job${job}`, { limit: 1 + (job % 2) });
    lease.signal.addEventListener("abort", () => lease.release().catch(() => {}));
  }
  await client.save();
  await server.kill("SIGKILL");
  await expect.poll(() => client.status, { message: "the client is still connected" }).not.toBe("ready");

  await locks.close();
  const quit = client.quit();
  onTestFinished((await startRedis({ dir, port: server.port })).stop);
  await quit;

  const observer = ioredisAt(server.port);
  expect(await observer.keys("fence.7t5:lock:job?")).toHaveLength(10);
  expect(await observer.keys("lock:*")).toEqual([]);
});

describe.each(CLIENTS)("%s: close() during a reconnect leaves no lock held", (kind) => {
  test.each([true, false])("if its requests are held back, with fence: %s", async (fence) => {
    const server = await startRedis();
    onTestFinished(server.stop);
    const proxy = await startTcpProxy(server.port);
    onTestFinished(proxy.close);
    const client = await tcpClient(kind, proxy.url);
    onTestFinished(client.close);
    const locks = createLocks(client.transport, { fence, commandTimeout: "20s" });
    await locks.request("job", () => {});

    await proxy.refuse();
    await sleep(100);

    // More callers than the fencing record remembers.
    const calls = Promise.allSettled(Array.from({ length: 12 }, () => locks.request("job", () => {})));
    await sleep(10);
    const closed = locks.close();
    await calls;
    await proxy.listen();
    await closed;

    // This command is behind anything that the client still had to send.
    expect(await createLocks(client.transport).query("job")).toMatchObject({ remaining: 0 });
  });

  test("if Redis has lost the script of a request in the client's queue", async () => {
    const server = await startRedis();
    onTestFinished(server.stop);
    const client = await tcpClient(kind, server.url);
    onTestFinished(client.close);
    const locks = createLocks(client.transport, { commandTimeout: "20s" });
    await switchToEvalsha(locks);
    await server.kill("SIGKILL");
    await sleep(100);

    const calls = Promise.allSettled(Array.from({ length: 12 }, () => locks.request("job", () => {})));
    await sleep(10);
    const closed = locks.close();
    await calls;
    onTestFinished((await startRedis({ port: server.port })).stop);
    await closed;

    expect(await createLocks(client.transport).query("job")).toMatchObject({ remaining: 0 });
  });
});

test("the client's queue gets a bounded number of releases in each outage", async () => {
  const port = await freePort();
  const client = ioredisAt(port, { maxRetriesPerRequest: null });
  const locks = createLocks(ioredis(client), { commandTimeout: 40 });
  const release = () => failsWith("BACKEND", locks.restore({ name: "job", token: `t${"a".repeat(22)}:` }).release());

  for (const _outage of [1, 2]) {
    await expect.poll(() => client.status, { message: "the client is still connected" }).not.toBe("ready");
    await Promise.all(Array.from({ length: 1200 }, release));
    expect(Object(client).offlineQueue.length).toBe(1001);

    const server = await startRedis({ port });
    onTestFinished(server.stop);
    await client.ping();
    await locks.withOptions({ commandTimeout: "30s" }).query("job");
    await server.stop();
  }
});

test("node-redis: the error of a queued command does not fail the calls behind it", async () => {
  const server = await startRedis();
  onTestFinished(server.stop);
  await sendOnce(server.url, "HSET", "lock:hash", "field", "value");
  const locks = createLocks(nodeRedisAt(server.port, {}), { commandTimeout: "30s" });

  const [, other] = await Promise.all([failsWith("BACKEND", locks.query("hash")), locks.query("other")]);

  expect(other.held).toBe(false);
});

test("node-redis: a queued release succeeds although the client closes right behind it", async () => {
  const server = await startRedis();
  onTestFinished(server.stop);
  const client = await createClient({ url: server.url }).connect();
  const lease = await createLocks(nodeRedis(client)).acquire("job");
  await client.close();

  client.connect().catch(() => {});
  const [isReleased] = await Promise.all([lease.release(), client.ping().then(() => client.close())]);

  expect(isReleased).toBe(true);
});

// With clientOptions, ioredis disconnects after each READONLY error, so on a replica it is rarely connected.

const LONG_TIME = 60_000;

/** Connects to a replica, which rejects a write, and then its retry on the next connection. */
async function connectToReplica() {
  const { replica, stop } = await startReplicatedPair();
  let reconnectDelay = 0;
  const redis = new Redis(replica.url, { ...clientOptions, retryStrategy: () => reconnectDelay });
  onTestFinished(async () => {
    redis.disconnect();
    await stop();
  });

  const transport = ioredis(redis);
  const write = (timeout: number) => transport.eval("return redis.call('SET', KEYS[1], 1)", ["key"], [], timeout);
  const failToWrite = () =>
    Promise.all([once(redis, "reconnecting"), expect(write(LONG_TIME)).rejects.toThrow("READONLY")]);
  await failToWrite();
  await failToWrite();

  async function errorWhileDisconnected(): Promise<unknown> {
    reconnectDelay = LONG_TIME;
    redis.disconnect(true);
    await once(redis, "reconnecting");

    // The first command waits in the client's queue, and the second in the adapter.
    write(LONG_TIME).catch(() => {});
    return rejection(write(10));
  }
  return { redis, replica, write, errorWhileDisconnected };
}

test("a command that times out while the client reconnects to a replica reports READONLY", async () => {
  const { redis, errorWhileDisconnected } = await connectToReplica();
  await redis.ping();

  expect(await errorWhileDisconnected()).toMatchObject({
    message: expect.stringContaining("READONLY"),
    hint: expect.stringContaining("Connect to the primary"),
  });
});

test("READONLY is no longer reported once a command has succeeded", async () => {
  const { redis, replica, write, errorWhileDisconnected } = await connectToReplica();
  await sendOnce(replica.url, "REPLICAOF", "NO", "ONE");
  await redis.ping();
  await write(LONG_TIME);

  expect(await errorWhileDisconnected()).toMatchObject({ message: "the client is not connected" });
});
