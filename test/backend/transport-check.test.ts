import { Redis as Upstash } from "@upstash/redis";
import { Cluster, Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { createClient, createClientPool, createCluster } from "redis";
import { describe, expect, test } from "vitest";
import { command } from "../../adapters/command.ts";
import { ioredis } from "../../adapters/ioredis.ts";
import { memory } from "../../adapters/memory.ts";
import { nodeRedis } from "../../adapters/node-redis.ts";
import { upstash } from "../../adapters/upstash.ts";
import { createLocks, LockOptionsError, type Transport } from "../../src/index.ts";
import { faulty } from "../../src/testing.ts";

const lazy = { lazyConnect: true };
const method = async () => "OK";
const REST = { url: "https://example.upstash.io", token: "x" };

test.each<[string, () => Transport]>([
  ["upstash() with a client", () => upstash(new Upstash(REST))],
  ["upstash() with a URL", () => upstash(REST)],
  ["memory()", () => memory()],
  ["command()", () => command(method)],
])("createLocks accepts %s", (_, createTransport) => {
  expect(() => createLocks(createTransport())).not.toThrow();
});

test.each(["send", "customCommand", "get"])("a custom adapter may have a method named %s", async (name) => {
  const locks = createLocks({ ...memory(), [name]: method });

  const rival = await locks.request("job", () => locks.tryAcquire("job"));

  expect(rival).toBeNull();
});

test.each<[string, () => Transport[]]>([
  ["ioredis", () => [new Redis(lazy)].map(ioredis)],
  ["nodeRedis", () => [createClient()].map(nodeRedis)],
])("%s() does not mistake the index from map for options", (_, mapClients) => {
  const [transport] = mapClients();

  expect(() => createLocks(transport!)).not.toThrow();
  expect(transport).toMatchObject({ sharesProcess: true, wakeups: expect.anything() });
});

// A raw client's `set` would ignore `nx` and grant the lock to every caller.
describe.each<[string, string, () => object]>([
  ["ioredis 6 Redis", "holdfast/ioredis", () => new Redis(lazy)],
  ["ioredis 6 Cluster", "holdfast/ioredis", () => new Cluster(["127.0.0.1:1"], lazy)],
  ["ioredis 5 Redis", "holdfast/ioredis", () => new Redis5(lazy)],
  ["redis 6 client", "holdfast/node-redis", () => createClient()],
  ["redis 6 pool", "holdfast/node-redis", () => createClientPool()],
  ["redis 6 cluster", "holdfast/node-redis", () => createCluster({ rootNodes: [{ url: "redis://127.0.0.1:1" }] })],
  ["one like Valkey GLIDE's", "holdfast/command", () => ({ set: method, get: method, customCommand: method })],
  ["one like Bun's", "holdfast/command", () => ({ set: method, get: method, eval: method, send: method })],
  ["one like Deno's", "holdfast/command", () => ({ set: method, get: method, eval: method, sendCommand: method })],
  ["a wrapper of node-redis", "holdfast/command", () => ({ set: method, eval: method, sendCommand: method })],
])("a raw client (%s)", (_, subpath, createRawClient) => {
  test("is rejected with the name of its adapter", () => {
    const client = createRawClient() as Transport;

    expect(() => createLocks(client)).toThrow(
      expect.objectContaining({ code: "OPTIONS", message: expect.stringContaining(`"${subpath}"`) }),
    );
  });

  test("is rejected behind faulty() too", () => {
    expect(() => faulty(createRawClient() as Transport)).toThrow(`"${subpath}"`);
  });

  test("is rejected behind upstash() too", () => {
    const client = createRawClient();

    expect(() => createLocks(upstash(client as never))).toThrow();
  });
});

test.each([true, false])(
  "a raw @upstash/redis client with enableAutoPipelining: %s is rejected",
  (enableAutoPipelining) => {
    const client = new Upstash({ ...REST, enableAutoPipelining });

    expect(() => createLocks(client)).toThrow("upstash(client)");
    expect(() => faulty(client)).toThrow("upstash(client)");
  },
);

test.each([undefined, null, {}, "redis://localhost", { set: method }, { eval: method }, () => {}])(
  "%o is rejected with examples of adapters",
  (value) => {
    expect(() => createLocks(value as never)).toThrow(LockOptionsError);
    expect(() => createLocks(value as never)).toThrow(/adapter.* ioredis\(client\).* upstash\.fromEnv/);
  },
);

test("a mock client is rejected with a hint to use memory()", () => {
  // Like ioredis-mock, it has no `call` method.
  const mock = { set: method, eval: method, defineCommand: method };
  const instead = /memory\(\) from "holdfast\/memory"/;

  expect(() => ioredis(mock as never)).toThrow(instead);
  expect(() => nodeRedis(mock as never)).toThrow(instead);
});

test("a missing await before connect() is pointed out in the error", () => {
  expect(() => nodeRedis(Promise.resolve(createClient()) as never)).toThrow(/promise.* await before connect\(\)/);
});

test("an adapter rejects a client from another library", () => {
  expect(() => ioredis(createClient() as never)).toThrow(TypeError);
  expect(() => nodeRedis(new Redis(lazy) as never)).toThrow(TypeError);
  expect(() => command(createClient() as never)).toThrow(TypeError);
});
