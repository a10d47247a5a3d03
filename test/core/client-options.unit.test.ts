import type { RedisOptions } from "ioredis";
import { expect, test } from "vitest";
import { database, mysql2Options, pgOptions } from "../../adapters/database.ts";
import { clientOptions, ioredis } from "../../adapters/ioredis.ts";
import { mongoClientOptions, mongodb } from "../../adapters/mongodb.ts";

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
