// Redis recognizes a repeated release by its receipt, whoever has repeated it. See "Release" in
// docs/internals/protocol.md.
import { Redis as UpstashRedis } from "@upstash/redis";
import { Redis } from "ioredis";
import { afterAll, beforeAll, beforeEach, describe, expect, inject, onTestFinished, test } from "vitest";
import { command } from "../../../adapters/command.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, type Locks, type LocksOptions, type Transport } from "../../../src/index.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { CLUSTER_CLIENTS, PUBSUB_CLIENTS } from "../../support/redis/clients.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { type RestServer, startRestServer } from "../../support/upstash/server.ts";

let server: RedisServer;
let redis: Redis;
beforeAll(async () => {
  server = await startRedis({ args: ["--maxmemory-policy", "noeviction"] });
  redis = new Redis(server.url);
});
afterAll(async () => {
  redis.disconnect();
  await server.stop();
});
beforeEach(async () => {
  await redis.config("SET", "maxmemory", "0");
  await redis.acl("SETUSER", "default", "+@all");
  await redis.flushall();
});

function openLocks(transport: Transport, options?: LocksOptions): Locks {
  const locks = createLocks(transport, { commandTimeout: "20s", onEvent() {}, ...options });
  onTestFinished(() => locks.close());
  return locks;
}

async function openRest(): Promise<RestServer> {
  const rest = await startRestServer({ redisUrl: server.url });
  onTestFinished(rest.close);
  return rest;
}

/** Executes every script twice, and returns the second response. */
function withDoubledScripts(transport: Transport): Transport {
  return { ...transport, eval: (...request) => transport.eval(...request).then(() => transport.eval(...request)) };
}

const listReceipts = () => redis.keys("fence.7t5:lock:x#*");

const LEASES: [string, LocksOptions][] = [
  ["a lock", {}],
  ["a lock with a long TTL", { ttl: "5m" }],
  ["a lock without a fencing token", { fence: false }],
  ["a fair lock", { fair: true }],
  ["a permit", { limit: 2 }],
];

describe.each<[string, () => Promise<unknown>]>([
  ["on an ordinary Redis", async () => {}],
  ["if an ACL forbids RENAME", () => redis.acl("SETUSER", "default", "-rename")],
  ["if Redis is out of memory", () => redis.config("SET", "maxmemory", "1")],
])("%s", (_, restrict) => {
  test.for(LEASES)("the doubled release of %s succeeds, and leaves a receipt that expires", async ([, options]) => {
    const lease = await openLocks(withDoubledScripts(ioredis(redis)), options).acquire("x");
    await restrict();

    expect(await lease.release()).toBe(true);

    expect(await redis.exists("lock:x")).toBe(0);
    const ttls = await Promise.all((await listReceipts()).map((key) => redis.pttl(key)));
    expect(ttls.map((ttl) => ttl > 0 && ttl <= 30_000)).toEqual([true]);
  });

  test.for(LEASES)("the doubled release of %s reports that it was deleted", async ([, options]) => {
    const lease = await openLocks(withDoubledScripts(ioredis(redis)), options).acquire("x");
    await redis.del("lock:x", "shared.nla:lock:x");
    await restrict();

    expect(await lease.release()).toBe(false);
    expect(await listReceipts()).toEqual([]);
  });
});

test("a receipt is not listed as a lock, even with an empty prefix", async () => {
  const locks = openLocks(ioredis(redis), { prefix: "" });
  await locks.request("x", () => {});

  for await (const lock of locks.list()) expect.unreachable(`${lock.name} is listed`);
  expect(await redis.keys("*#*")).toHaveLength(1);
});

test("command() reports a lost lock", async () => {
  const lease = await openLocks(command((args) => redis.call(...(args as [string])))).acquire("x");
  await redis.del("lock:x");

  expect(await lease.release()).toBe(false);
});

describe.each(Object.entries(PUBSUB_CLIENTS))("when the connection of %s is reset during a release", (_, connect) => {
  test.for([
    { lock: "held", wasHeld: true },
    { lock: "lost", wasHeld: false },
  ])("it resolves to $wasHeld if the lock was $lock", async ({ wasHeld }) => {
    const proxy = await startTcpProxy(server.port, server.host);
    const { transport, close } = await connect(proxy.url);
    onTestFinished(proxy.close);
    onTestFinished(async () => void (await close()));
    const lease = await openLocks(transport).acquire("x");
    if (!wasHeld) await redis.del("lock:x");

    proxy.blackhole(true, "replies");
    const released = lease.release();
    await expect.poll(() => redis.exists("lock:x")).toBe(0);
    proxy.reset();
    proxy.blackhole(false);

    expect(await released).toBe(wasHeld);
  });
});

describe.each<[string, (credentials: { url: string; token: string }) => Transport]>([
  ["the global fetch", upstash],
  ["a custom fetch", (credentials) => upstash({ ...credentials, fetch: (url, init) => fetch(url, init) })],
  ["@upstash/redis", (credentials) => upstash(new UpstashRedis({ ...credentials, retry: { backoff: () => 0 } }))],
])("over REST with %s", (_, connect) => {
  describe.each([
    ["a gateway retries the release", "twice"],
    ["the release's response is lost", "dropReply"],
    ["a gateway responds with 502 after the release", "badGateway"],
  ] as const)("if %s", (_, fault) => {
    test.for([
      { lock: "held", wasHeld: true },
      { lock: "lost", wasHeld: false },
    ])("it resolves to $wasHeld if the lock was $lock", async ({ wasHeld }) => {
      const { url, token, faults } = await openRest();
      const locks = openLocks(connect({ url, token }));
      // The release then goes by its hash.
      for (let round = 0; round < 3; round++) await locks.request("other", () => {});
      const lease = await locks.acquire("x");
      if (!wasHeld) await redis.del("lock:x");

      faults.next(fault, { executed: true });

      expect(await lease.release()).toBe(wasHeld);
    });
  });
});

const ODD_NAMES = ["plain", "{tag}x", "{", "}", "}{", "{}", "{}x}", "a{b", "{{a}}", "x#1", "名前 🔒"];

test.for(Object.entries(CLUSTER_CLIENTS))("on a Cluster, %s finds the receipt of any name", async ([, connect]) => {
  const { transport, close } = await connect(inject("clusterNodes"));
  onTestFinished(async () => void (await close()));
  const prefix = `${inject("redisPrefix")}${crypto.randomUUID()}:`;
  const locks = openLocks(withDoubledScripts(transport), { prefix });

  for (const name of ODD_NAMES) {
    expect(await (await locks.acquire(name)).release(), name).toBe(true);

    // Without a receipt, this loss would be in doubt.
    const lost = await locks.acquire(name);
    await transport.eval("return redis.call('DEL', KEYS[1])", [prefix + name], []);
    expect(await lost.release(), name).toBe(false);
  }
});
