import { Redis as Upstash } from "@upstash/redis";
import { Cluster, Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { createClient, createClientPool, createCluster } from "redis";
import { createClient as createClient4 } from "redis4";
import { createClient as createClient5 } from "redis5";
import { expect, test } from "vitest";
import { command } from "../../../adapters/command.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { memory } from "../../../adapters/memory.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, LockOptionsError, type Transport } from "../../../src/index.ts";

const lazy = { lazyConnect: true };
const method = async () => "OK";

test.each<[string, string, () => object]>([
  ["ioredis 6 Redis", "holdfast/ioredis", () => new Redis(lazy)],
  ["ioredis 6 Cluster", "holdfast/ioredis", () => new Cluster(["127.0.0.1:1"], lazy)],
  ["ioredis 5 Redis", "holdfast/ioredis", () => new Redis5(lazy)],
  ["redis 6 client", "holdfast/node-redis", () => createClient()],
  ["redis 6 pool", "holdfast/node-redis", () => createClientPool()],
  ["redis 6 cluster", "holdfast/node-redis", () => createCluster({ rootNodes: [{ url: "redis://127.0.0.1:1" }] })],
  ["redis 5 client", "holdfast/node-redis", () => createClient5()],
  ["redis 4 client", "holdfast/node-redis", () => createClient4()],
  ["one like Valkey GLIDE's", "holdfast/command", () => ({ set: method, get: method, customCommand: method })],
  ["one like Bun's", "holdfast/command", () => ({ set: method, get: method, send: method })],
])("a raw client (%s) is rejected with the name of its adapter", (_, subpath, make) => {
  const client = make() as Transport;
  expect(() => createLocks(client)).toThrow(
    expect.objectContaining({ code: "OPTIONS", message: expect.stringContaining(`"${subpath}"`) }),
  );
  // A raw client's `set` would ignore `nx` and grant the lock to every caller.
  expect(() => createLocks(upstash(client as never))).toThrow();
});

test("a value that is not a Transport is rejected, and the message says what to use", () => {
  for (const candidate of [undefined, null, {}, "redis://localhost", { set: method }, { eval: method }, () => {}]) {
    expect(() => createLocks(candidate as never)).toThrow(LockOptionsError);
    expect(() => createLocks(candidate as never)).toThrow(/adapter.* ioredis\(client\).* upstash\.fromEnv/);
  }
});

test("an @upstash/redis client is accepted directly, as is the result of every adapter", () => {
  const client = new Upstash({ url: "https://example.upstash.io", token: "x" });
  const rest = upstash({ url: "https://example.upstash.io", token: "x" });
  // An adapter can be passed to `map`, so it must not mistake the index for options.
  const mapped = [...[new Redis(lazy)].map(ioredis), ...[createClient()].map(nodeRedis)];
  for (const transport of [client, upstash(client), rest, memory(), command(method), ...mapped])
    expect(() => createLocks(transport)).not.toThrow();
  for (const transport of mapped) expect(transport).toMatchObject({ sharesProcess: true, wakeups: expect.anything() });
});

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
