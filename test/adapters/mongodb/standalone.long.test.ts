import { inspect } from "node:util";
import { beforeAll, describe, expect, test } from "vitest";
import { singleFlight } from "../../../src/single-flight.ts";
import { expectBackendError } from "../../support/outcome.ts";
import { testStoreConformance } from "../../support/stores/conformance.ts";
import { listLockNames, locksOver } from "../../support/stores/store.ts";
import { connect } from "./client.ts";
import { standalone } from "./setup.ts";

const store = standalone("--auth");
const PASSWORD = "not-for-logs";

const as = (username: string, password = PASSWORD, collection?: string, options = {}) =>
  connect(store.server().url.replace("//", `//${username}:${password}@`), {
    authSource: "admin",
    collection,
    ...options,
  });

beforeAll(async () => {
  await store.server().admin({ createUser: "root", pwd: PASSWORD, roles: ["root"] });
  const { client, close } = as("root");
  const admin = client.db("admin");
  await admin.command({ createUser: "app", pwd: PASSWORD, roles: [{ role: "readWrite", db: "test" }] });
  for (const [name, actions] of Object.entries({ minimal: ["find", "insert", "update"], reader: ["find"] })) {
    const privileges = [{ resource: { db: "test", collection: "restricted" }, actions }];
    await admin.command({ createRole: name, privileges, roles: [] });
    await admin.command({ createUser: name, pwd: PASSWORD, roles: [name] });
  }
  await close();
});

describe.each([false, true])("conformance (fair: %s)", (fair) => testStoreConformance(() => as("app"), { fair }));

test("locks need find, insert and update, and inspecting them needs only find", async () => {
  await locksOver(as("minimal", PASSWORD, "restricted")).acquire("a");
  const reader = locksOver(as("reader", PASSWORD, "restricted"));
  expect(await listLockNames(reader)).toEqual(["a"]);
  await expectBackendError(reader.acquire("b", { wait: "10m" }), /not authorized/, /readWrite/);
});

test("a refused write does not show the token", async () => {
  const reader = locksOver(as("reader", PASSWORD, "restricted"));
  const error = await expectBackendError(reader.acquire("b"), /not authorized/, /readWrite/);
  expect(inspect(error, { depth: 9 })).not.toMatch(/fence\.|findAndModify: /);
});

test("list() returns more locks than one page has", async () => {
  const locks = locksOver(as("app", PASSWORD, "many"), { ttl: "10m" });
  const names = Array.from({ length: 1050 }, (_, index) => `${index}`).sort();
  for (let from = 0; from < names.length; from += 25)
    await Promise.all(names.slice(from, from + 25).map((name) => locks.acquire(name)));
  expect(await listLockNames(locks)).toEqual(names);
});

test("a result just below the limit is stored", async () => {
  const locks = locksOver(as("app", PASSWORD, "large"));
  await singleFlight(locks, "page", { keep: "10m" }, () => "x".repeat(14_990_000));
  expect((await singleFlight(locks, "page", { keep: "10m" }, () => "computed again")).length).toBe(14_990_000);
});

test("a client that could not connect at first is explained", async () => {
  const connection = as("app", PASSWORD, "closed", { serverSelectionTimeoutMS: 500 });
  const locks = locksOver(connection, { wait: "10m" });
  await store.server().crash();
  const failing = expectBackendError(locks.acquire("a"), /Topology is closed/, /client\.connect\(\)/);
  await failing.finally(() => store.server().start());
  await connection.client.connect();
  expect(await locks.request("a", () => "ran")).toBe("ran");
});
