// Version 4.0 locks in database 0 after a refused SELECT, and version 5 mixes up its responses after a reset.
import { createRequire } from "node:module";
import { createClient, createClientPool, createCluster, createSentinel } from "redis";
import { describe, expect, test, vi } from "vitest";
import { nodeRedis } from "../../../../adapters/node-redis.ts";

type Redis = typeof import("redis");

const require = createRequire(import.meta.url);
const RELEASES = {
  "4.0": require("redis40") as Redis,
  "4.7": require("redis4") as Redis,
  "5.12": require("redis5") as Redis,
};

const ADVICE = /needs redis 6 or later.*npm install redis6@npm:redis@6/;
const CLUSTER = { rootNodes: [] };
const SENTINEL = { name: "it", sentinelRootNodes: [] };

function expectRefusal(client: object): void {
  expect(() => nodeRedis(client as never)).toThrow(ADVICE);
}

/** Like the proxies with which applications create a client on first use. */
function withLazyProxy<Client extends object>(client: Client): Client {
  return new Proxy({} as Client, { get: (_, key) => Reflect.get(client, key) });
}

describe.each(Object.entries(RELEASES))("node-redis %s", (_, old) => {
  test("a client is refused", () => expectRefusal(old.createClient()));

  test("a client behind a lazy Proxy is refused", () => expectRefusal(withLazyProxy(old.createClient())));

  test("a cluster is refused", () => expectRefusal(old.createCluster(CLUSTER)));
});

test.each(["4.0", "4.7"] as const)("both APIs of node-redis %s in legacyMode are refused", (version) => {
  const client = RELEASES[version].createClient({ legacyMode: true } as object);

  expectRefusal(client);
  expectRefusal(Reflect.get(client, "v4"));
});

test.each<[string, (old: Redis) => object]>([
  ["a client without an offline queue", (old) => old.createClient({ disableOfflineQueue: true })],
  ["a view", (old) => old.createClient().withCommandOptions({})],
  ["a pool", (old) => old.createClientPool()],
  ["a Sentinel client", (old) => old.createSentinel(SENTINEL)],
  ["legacy()", (old) => old.createClient().legacy()],
])("%s of node-redis 5 is refused", (_, create) => expectRefusal(create(RELEASES["5.12"])));

test("legacy() of node-redis 6 is refused", () => expectRefusal(createClient().legacy()));

test.each<[string, () => object]>([
  ["a client behind a lazy Proxy", () => withLazyProxy(createClient())],
  ["a view", () => createClient().withCommandOptions({})],
  ["a pool", () => createClientPool()],
  ["a cluster", () => createCluster(CLUSTER)],
  ["a Sentinel client", () => createSentinel(SENTINEL)],
  ["a test double with only sendCommand", () => ({ sendCommand: vi.fn() })],
  ["a wrapper with the common commands", () => ({ isOpen: true, sendCommand: vi.fn(), multi: vi.fn(), EVAL: vi.fn() })],
])("%s is not mistaken for an old version", (_, create) => {
  expect(() => nodeRedis(create() as never)).not.toThrow();
});
