import { expect, test } from "vitest";
import { database, mysql2Options, pgOptions } from "../../../adapters/database.ts";
import { clientOptions, ioredis } from "../../../adapters/ioredis.ts";
import { mongoClientOptions, mongodb } from "../../../adapters/mongodb.ts";

const overIoredis = (options: object) => ioredis({ call: async () => null }, options);
const overDatabase = (options: object) => database({ query: async () => ({ rows: [] }) }, options);

const MISPLACED = [
  { name: "clientOptions", options: clientOptions, adapter: overIoredis, place: "new Redis(url, clientOptions)" },
  { name: "pgOptions", options: pgOptions, adapter: overDatabase, place: "new Pool({ ...pgOptions" },
  { name: "mysql2Options", options: mysql2Options, adapter: overDatabase, place: "createPool({ ...mysql2Options" },
];

test.for(Object.entries({ clientOptions, pgOptions, mysql2Options, mongoClientOptions }))(
  "%s are frozen",
  ([, options]) => {
    expect(Object.isFrozen(options)).toBe(true);
  },
);

test.for(MISPLACED)("the adapter rejects $name and says where they belong", ({ options, adapter, place }) => {
  expect(() => adapter(options)).toThrow(TypeError);
  expect(() => adapter(options)).toThrow(place);
});

test.for(MISPLACED)("the adapter accepts another object with the keys of $name", ({ options, adapter }) => {
  expect(() => adapter({ ...options })).not.toThrow();
});

test("mongodb() rejects mongoClientOptions", () => {
  const db = { command: async () => ({ ok: 1 }) };
  expect(() => mongodb(db, mongoClientOptions as object)).toThrow('mongodb() has no option "maxPoolSize"');
});
