import * as redis from "redis";
import { createClient, createClientPool, createCluster, createSentinel, RESP_TYPES } from "redis";
import { describe, expect, inject, onTestFinished, test, vi } from "vitest";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import { createLocks, type Transport } from "../../../../src/index.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { RESPOND_WITH_BUSY } from "../../../support/redis/resp.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { startSentinel } from "../../../support/servers/redis-sentinel.ts";

const url = inject("redisUrl");
const prefix = `${inject("redisPrefix")}node-redis:`;

let names = 0;

/** Runs a lock through its whole lifecycle, with one waiter. */
async function works(transport: Transport): Promise<void> {
  const locks = createLocks(transport, { prefix, fair: true, owner: "it" });
  const name = `it:${names++}`;
  const lease = await locks.acquire(name, { ttl: "1m" });
  expect(await locks.tryAcquire(name)).toBeNull();
  const next = locks.acquire(name, { wait: "1m" });
  await lease.extend("2m");
  expect(await locks.query(name)).toMatchObject({ held: true, holders: [{ owner: "it" }] });
  expect(await lease.release()).toBe(true);
  expect(await (await next).release()).toBe(true);
  await locks.close();
}

test("works with a client that maps replies to Buffers", async () => {
  const options = {
    url,
    commandOptions: { typeMapping: { [RESP_TYPES.BLOB_STRING]: Buffer, [RESP_TYPES.NUMBER]: String } },
  };
  const pool = createClientPool(options);
  const plain = createClient({ url });
  const clients = [createClient(options), pool, plain];
  for (const client of clients) await client.connect();
  const mapped = plain.withTypeMapping(options.commandOptions.typeMapping);
  for (const client of [...clients, mapped]) await works(nodeRedis(client));
  for (const client of clients) client.destroy();
});

test("a pool avoids a silent connection although Promise was replaced", async () => {
  await using stack = new AsyncDisposableStack();
  const server = stack.adopt(await startRedis(), ({ stop }) => stop());
  const proxy = stack.adopt(await startTcpProxy(server.port, server.host), ({ close }) => close());
  const pool = stack.adopt(createClientPool({ url: proxy.url }), (each) => each.destroy());
  await pool.connect();
  const transport = nodeRedis(pool);
  vi.stubGlobal("Promise", class extends Promise<unknown> {});
  stack.defer(() => void vi.unstubAllGlobals());

  proxy.forget();
  transport.eval("return 1", [], []).catch(() => {});
  await expect.poll(() => pool.clientsInUse, { timeout: 5000 }).toBe(1);

  expect(await transport.eval("return 2", [], [])).toBe(2);
});

test("works with a pool behind a proxy that forwards assignments", async () => {
  const pool = createClientPool({ url });
  await pool.connect();
  onTestFinished(() => pool.destroy());
  const proxy = new Proxy(pool, { set: (target, key, value) => Reflect.set(target, key, value) });

  const transport = nodeRedis(proxy);

  expect(await pool.ping()).toBe("PONG");
  await works(transport);
});

test("works with a wrapper that keeps its pool in a private field", async () => {
  const pool = createClientPool({ url });
  await pool.connect();
  onTestFinished(() => pool.destroy());

  class PoolWrapper {
    readonly #pool = pool;

    get totalClients(): number {
      return this.#pool.totalClients;
    }

    sendCommand(args: string[], options?: object): Promise<unknown> {
      return this.#pool.sendCommand(args, options);
    }
  }

  await works(nodeRedis(new PoolWrapper()));
});

test("works with a test double that has isReady but no isOpen", async () => {
  const client = await createClient({ url }).connect();
  onTestFinished(() => client.destroy());
  const double = { isReady: false, sendCommand: (args: string[]) => client.sendCommand(args) };

  await works(nodeRedis(double));
});

test("works with a Sentinel client, including pub/sub notifications", async () => {
  const primary = await startRedis();
  const sentinel = await startSentinel(primary);
  const sentinelRootNodes = [{ host: sentinel.host, port: sentinel.port }];
  const client = await createSentinel({ name: "it", sentinelRootNodes })
    .on("error", () => {})
    .connect();
  try {
    const transport = nodeRedis(client);
    await works(transport);
    const received: string[] = [];
    const stop = await transport.wakeups?.listen("news", (message) => received.push(message));
    await client.publish("news", "first");
    await expect.poll(() => received).toEqual(["first"]);
    stop?.(true);
    const again = await transport.wakeups?.listen("news", (message) => received.push(message));
    await client.publish("news", "again");
    await expect.poll(() => received).toEqual(["first", "again"]);
    again?.();
    await client.publish("news", "second");
    await works(transport);
    expect(received).toEqual(["first", "again"]);
  } finally {
    await client.close();
    await Promise.all([primary.stop(), sentinel.stop()]);
  }
});

test("a client that gives up after a refused SELECT is not granted a lock in database 0", async () => {
  await using stack = new AsyncDisposableStack();
  const server = stack.adopt(await startRedis(), ({ stop }) => stop());
  const proxy = stack.adopt(await startTcpProxy(server.port, server.host), ({ close }) => close());
  proxy.rewriteOnce(/\*2\r\n\$6\r\nSELECT\r\n\$1\r\n2\r\n/, RESPOND_WITH_BUSY);
  const client = createClient({ url: `${proxy.url}/2`, socket: { reconnectStrategy: false } }).on("error", () => {});
  const locks = stack.use(createLocks(nodeRedis(client)));

  client.connect().catch(() => {});

  await expect(locks.tryAcquire("job")).rejects.toThrow("handshake failed");
});

describe("creating the adapter throws with advice for an unsupported client:", () => {
  const sentinel = { name: "it", sentinelRootNodes: [{ host: "127.0.0.1", port: 1 }] };
  const keyPrefix = "staging:";

  test.each([
    ["client", () => createClient({ url, keyPrefix })],
    ["pool", () => createClientPool({ url, keyPrefix })],
    ["cluster", () => createCluster({ rootNodes: [{ url }], keyPrefix })],
    ["sentinel", () => createSentinel({ ...sentinel, keyPrefix })],
  ])("a %s with a keyPrefix, which would not be applied to lock keys", (_, make) => {
    expect(() => nodeRedis(make() as never)).toThrow(/has a keyPrefix.* pass "prefix"/);
  });

  test.each([
    ["createMultiDbClient", { url }],
    ["createMultiDbClientPool", { url }],
    ["createMultiDbCluster", { rootNodes: [{ url }] }],
    ["createMultiDbSentinel", sentinel],
  ])("%s, because two independent servers would grant the same lock", (name, options) => {
    // Their types are too complex for the compiler.
    const makers = redis as unknown as Record<string, (options: object) => { client: never }>;
    const made = makers[name]?.({ databases: [{ weight: 1, options }] });
    expect(() => nodeRedis(made?.client as never)).toThrow(/two callers could hold the same lock.* quorum\(\)/);
  });
});
