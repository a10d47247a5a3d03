// The adapters refuse options and clients that are not theirs.
import { DatabaseSync } from "node:sqlite";
import { Redis as UpstashRedis } from "@upstash/redis";
import { Redis, type RedisOptions } from "ioredis";
import { createClient } from "redis";
import { describe, expect, test, vi } from "vitest";
import { command } from "../../../adapters/command.ts";
import { database, mysql2Options, pgOptions } from "../../../adapters/database.ts";
import { durableObject } from "../../../adapters/durable-object.ts";
import { clientOptions, ioredis } from "../../../adapters/ioredis.ts";
import { memory } from "../../../adapters/memory.ts";
import { mongoClientOptions, mongodb } from "../../../adapters/mongodb.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { subscribe } from "../../../adapters/upstash-subscribe.ts";

// None of these clients connects.
const REST = { url: "https://x.invalid", token: "token" };
const ENV = { UPSTASH_REDIS_REST_URL: REST.url, UPSTASH_REDIS_REST_TOKEN: REST.token };
const untypedUpstash = upstash as (...args: unknown[]) => unknown;

describe.each<[string, (options: never) => unknown, string[]]>([
  ["ioredis", (options) => ioredis(new Redis({ lazyConnect: true }), options), ["wakeups", "replicas"]],
  ["nodeRedis", (options) => nodeRedis(createClient(), options), ["wakeups", "replicas"]],
  ["command", (options) => command(async () => null, options), ["nodes", "listen"]],
  ["memory", (options) => memory(options), ["clock"]],
  ["database", (options) => database(new DatabaseSync(":memory:"), options), ["table", "wakeups"]],
  ["durableObject", (options) => durableObject({ idFromName: Object, get: Object }, options), ["locationHint"]],
  ["mongodb", (options) => mongodb({ command: async () => ({ ok: 1 }) }, options), ["collection"]],
  ["upstash.fromEnv", (options) => upstash.fromEnv(ENV, options), ["fetch", "timeout", "subscribe", "allowHttp"]],
  ["upstash", (options) => untypedUpstash(new UpstashRedis(REST), options), []],
])("%s()", (name, adapter, ownOptions) => {
  const withOptions = (options: unknown) => () => adapter(options as never);

  test.each([undefined, {}, { prefix: undefined }])("accepts %o as its options", (options) => {
    expect(withOptions(options)).not.toThrow();
  });

  test("accepts the index that map passes", () => {
    expect(withOptions(1)).not.toThrow();
  });

  test("accepts wakeups: false, and its waiters then poll", () => {
    expect(withOptions({ wakeups: false })()).not.toHaveProperty("wakeups");
  });

  test("rejects an unknown option beside a valid one", () => {
    expect(withOptions({ wakeups: false, replica: 1 })).toThrow(`${name}() does not accept the option "replica"`);
  });

  test.each(["prefix", "keyPrefix", "minReplicas", ...ownOptions.map((option) => `${option}Name`)])(
    "rejects %s, which it would ignore",
    (option) => {
      expect(withOptions({ [option]: "all" })).toThrow(`${name}() does not accept the option "${option}"`);
    },
  );

  test("rejects a string without showing it", () => {
    expect(withOptions("redis://:secret@host")).toThrow(/^(?!.*secret).*a string/);
  });
});

test("upstash() rejects an unknown option beside its URL and token, and options after them", () => {
  expect(() => untypedUpstash({ ...REST, prefix: "staging:" })).toThrow('does not accept the option "prefix"');
  expect(() => untypedUpstash(REST, { timeout: 1000 })).toThrow("in the same object");
  expect([REST].map(upstash)).toHaveLength(1);
});

test("wakeups: false turns off the pub/sub that another option provides", () => {
  expect(upstash({ ...REST, subscribe, wakeups: false }).wakeups).toBeUndefined();
  expect(command(vi.fn(), { listen: vi.fn(), wakeups: false }).wakeups).toBeUndefined();
});

test("wakeups: true is rejected without pub/sub", () => {
  expect(() => upstash({ ...REST, wakeups: true })).toThrow('"subscribe"');
  expect(() => untypedUpstash(new UpstashRedis(REST), { wakeups: true })).toThrow('"subscribe"');
  expect(() => command(vi.fn(), { wakeups: true })).toThrow('"listen"');
});

test("ioredis() rejects a client with a keyPrefix", () => {
  expect(() => ioredis({ call: vi.fn(), options: { keyPrefix: "app:" } })).toThrow("keyPrefix");
});

const overIoredis = (options: object) => ioredis({ call: async () => null }, options);
const overDatabase = (options: object) => database({ query: async () => ({ rows: [] }) }, options);

const MISPLACED = [
  { name: "clientOptions", options: clientOptions, adapter: overIoredis },
  { name: "pgOptions", options: pgOptions, adapter: overDatabase },
  { name: "mysql2Options", options: mysql2Options, adapter: overDatabase },
];

test.for(Object.entries({ clientOptions, pgOptions, mysql2Options, mongoClientOptions }))(
  "%s are frozen",
  ([, options]) => {
    expect(Object.isFrozen(options)).toBe(true);
  },
);

test.for(MISPLACED)("the adapter rejects $name and says where they belong", ({ options, adapter }) => {
  expect(() => adapter(options)).toThrow(TypeError);
  expect(() => adapter(options)).toThrow("a client's options to that client");
});

test.for([
  { version: 6, given: 20, used: 90 },
  { version: 6, given: null, used: null },
  { version: 6, given: 1, used: 1 },
  { version: 5, given: 20, used: 20 },
])("on ioredis $version, a maxRetriesPerRequest of $given becomes $used", ({ version, given, used }) => {
  const options: RedisOptions = {
    ...(version === 6 && { protocol: 3 }),
    maxRetriesPerRequest: given,
    ...clientOptions,
  };

  options.retryStrategy?.(1);

  expect(options.maxRetriesPerRequest).toBe(used);
});

test("mongodb() rejects mongoClientOptions", () => {
  const db = { command: async () => ({ ok: 1 }) };

  expect(() => mongodb(db, mongoClientOptions as object)).toThrow('mongodb() does not accept the option "maxPoolSize"');
});

// None of these clients connects.
const overRest = () => new UpstashRedis({ url: "https://x.invalid", token: "token" });

test.each<(client: never) => unknown>([ioredis, nodeRedis])(
  "a URL in place of a client is named as the mistake, and not shown",
  (adapter) => {
    expect(() => adapter("redis://:secret@host" as never)).toThrow(/^(?!.*secret).*instead of its URL/);
  },
);

test.each<[string, (client: never) => unknown, () => unknown]>([
  ["ioredis()", nodeRedis, () => new Redis({ lazyConnect: true })],
  ["nodeRedis()", ioredis, createClient],
  ["upstash()", ioredis, overRest],
  ["upstash()", nodeRedis, overRest],
  ["memory()", ioredis, () => ({ set() {} })],
  ["memory()", upstash, () => ({ set() {} })],
])("a client for another adapter is sent to %s", (right, adapter, create) => {
  expect(() => adapter(create() as never)).toThrow(`${right} from "holdfast/`);
});
