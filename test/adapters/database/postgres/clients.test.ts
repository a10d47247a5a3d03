// PostgreSQL clients and tools that change results, cache or resend requests, or manage transactions behind our back.
import { neonConfig } from "@neondatabase/serverless";
import * as fc from "fast-check";
import { Client, Pool } from "pg";
import postgres from "postgres";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { parseRow } from "../../../../adapters/database/results.ts";
import { database } from "../../../../adapters/database.ts";
import { createLocks } from "../../../../src/index.ts";
import { poolAt } from "../../../support/drivers/postgres.ts";
import { expectBackendError, outcome } from "../../../support/outcome.ts";
import { runCommand } from "../../../support/processes/command.ts";
import { BUN } from "../../../support/processes/executables.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";
import { patientLocks } from "../../../support/stores/intercept.ts";
import { neonOver } from "./support/neon.ts";

const server = await startPostgres();
const pool = poolAt(server.url);
await pool.query(database(pool).schema);
afterAll(() => pool.end().finally(server.stop));

async function runChild(runtime: string, file: string): Promise<unknown> {
  const args = [`${import.meta.dirname}/support/${file}`, server.url];
  return JSON.parse((await runCommand(runtime, args, { timeout: 100_000 })).stdout);
}

const mapping = (map: (rows: Record<string, string>[]) => unknown) => ({
  query: async (text: string, values: string[]) => map((await pool.query(text, values)).rows),
});
const mappingColumns = (map: (column: [string, string]) => [string, unknown]) =>
  mapping((rows) => rows.map((row) => Object.fromEntries(Object.entries(row).map(map))));

test.each<[string, () => object]>([
  ["rows as arrays", () => mapping((rows) => rows.map(Object.values))],
  ["numbers as bigints", () => mappingColumns(([key, value]) => [key, /^\d+$/.test(value) ? BigInt(value) : value])],
  [
    "column names in Pascal case",
    () => {
      const sql = postgres(server.url, { transform: postgres.pascal, onnotice() {} });
      onTestFinished(() => sql.end());
      return sql;
    },
  ],
])("a client that returns %s works", async (name, open) => {
  const locks = patientLocks(database(open(), { wakeups: false }), { prefix: name });
  const lease = await locks.acquire("a");
  expect(await locks.tryAcquire("a")).toBeNull();
  await lease.extend("10m");
  const listed: string[] = [];
  for await (const each of locks.list()) listed.push(each.name);
  expect(listed).toEqual(["a"]);
  expect(await lease.release()).toBe(true);
});

test.each([
  ["renamed columns", mappingColumns(([key, value]) => [`_${key}`, value])],
  ["parsed JSON", mappingColumns(([key, value]) => [key, key === "state" ? JSON.parse(value) : value])],
  ["no rows", mapping(() => [])],
  ["nothing", mapping(() => undefined)],
])("a client that returns %s is an error, not a free lock", async (name, client) => {
  await patientLocks(database(pool)).acquire(name);
  await expectBackendError(
    patientLocks(database(client), { commandTimeout: "1s" }).acquire(name),
    /unexpected format/,
    /does not transform/,
  );
});

test("a damaged row is either read correctly or rejected with advice", () => {
  const valid = { time: "5", version: "4", revision: "-3", fence: "2", state: '{"":["a",1]}', applied: "0" };
  const damage = fc.tuple(fc.constantFrom(...Object.keys(valid)), fc.oneof(fc.anything(), fc.json()));
  const property = fc.property(damage, ([column, value]) => {
    let row: ReturnType<typeof parseRow>;
    try {
      row = parseRow({ ...valid, [column]: value });
    } catch (error) {
      return void expect(Object(error).hint).toContain("does not transform");
    }
    expect([row.time, row.version, row.reservedAt, row.fence].every(Number.isInteger)).toBe(true);
    for (const entry of Object.values(row.state))
      expect(entry.slice(0, 2)).toEqual([expect.any(String), expect.any(Number)]);
  });
  fc.assert(property, { seed: 1, numRuns: 2000 });
});

test("Neon's HTTP driver is told not to cache, and works in array mode", async () => {
  const sql = neonOver(pool, { arrayMode: true, fetchOptions: { priority: "high" } });
  const { fetchFunction } = neonConfig;
  const requests: RequestInit[] = [];
  neonConfig.fetchFunction = (url: string, init: RequestInit) => requests.push(init) && fetchFunction(url, init);
  expect(await patientLocks(database(sql)).request("neon", (lease) => lease.verify())).toBe(true);
  expect(requests).not.toEqual([]);
  for (const request of requests) expect(request).toMatchObject({ cache: "no-store", priority: "high" });
  expect(new Set(requests.map(({ body }) => body)).size).toBe(requests.length);
});

test.each([
  ["native", Promise],
  ["replaced", class extends Promise<unknown> {}],
])("a statement that was queued behind the application's BEGIN acquires nothing (%s Promise)", async (_, global) => {
  vi.stubGlobal("Promise", global);
  onTestFinished(() => void vi.unstubAllGlobals());
  const client = new Client(server.url);
  await client.connect();
  onTestFinished(() => client.end());
  const store = database({
    getTransactionStatus: () => Object(client).getTransactionStatus(),
    query: (text: string, values: string[]) => client.query("BEGIN").then(() => client.query(text, values)),
  });
  const { error } = await outcome(store.set("queued", "x", { nx: true, px: 60_000 }));
  expect(error).toMatchObject({ message: expect.stringContaining("a transaction is open") });
  expect(error).not.toHaveProperty("definitive");
});

test("TypeORM: a rollback under typeorm-transactional does not undo an acquisition", async () => {
  expect(await runChild(process.execPath, "typeorm-child.ts")).toEqual({
    held: { DataSource: true, Repository: true },
    refusal: expect.stringContaining("only with PostgreSQL"),
  });
});

test("a repository of TypeORM 0.3 is told to pass its DataSource", () => {
  const repository = {
    query() {},
    createQueryBuilder() {},
    manager: { connection: { options: { type: "postgres" } } },
  };

  expect(() => database(repository as never)).toThrow("needs TypeORM's DataSource");
});

test("transaction works in a test that pg-transactional-tests rolls back", async () => {
  expect(await runChild(process.execPath, "rolled-back-child.ts")).toEqual({ during: 2, after: 0 });
});

test("Bun.SQL over PostgreSQL and SQLite, and bun:sqlite", async () => {
  expect(await runChild(BUN, "bun-child.ts")).toEqual({
    count: expect.toSatisfy((count) => count > 60),
    failures: [],
    guarded: ["committed", "LOST"],
    inTransaction: expect.stringContaining("a transaction is open"),
    mysql: expect.stringContaining("only through a mysql2 pool"),
  });
});

// A wrapper that resends a release hides the response of the copy that has freed the lock.

type Send = (...args: unknown[]) => Promise<unknown>;

function closeAfterTest<Opened extends { end(): Promise<unknown> }>(client: Opened): Opened {
  onTestFinished(async () => void (await client.end()));
  return client;
}

const openPool = (PoolClass = Pool) => closeAfterTest(new PoolClass({ connectionString: server.url }));
const openPostgresJs = () => closeAfterTest(postgres(server.url, { onnotice() {} }));

async function openConnection(): Promise<Client> {
  const client = closeAfterTest(new Client(server.url));
  await client.connect();
  return client;
}

let losesNextResponse = false;

function withRetry(send: Send): Send {
  return async (...args) => {
    if (losesNextResponse) {
      losesNextResponse = false;
      await send(...args);
    }
    return send(...args);
  };
}

function addRetry(client: object, method: string): object {
  return Object.assign(client, { [method]: withRetry(Object(client)[method].bind(client)) });
}

class RetryingPool extends Pool {
  override query(...args: unknown[]): never {
    return withRetry(super.query.bind(this) as Send)(...args) as never;
  }
}

function openRetryingNeon(): object {
  const sql = neonOver(openPool());
  neonConfig.fetchFunction = withRetry(neonConfig.fetchFunction);
  return sql;
}

describe("a release that has freed its lock reports no loss", () => {
  test.for<[string, () => object | Promise<object>]>([
    ["a pool's replaced query", () => addRetry(openPool(), "query")],
    ["a subclass of Pool", () => openPool(RetryingPool)],
    ["a connection's replaced query", async () => addRetry(await openConnection(), "query")],
    ["a replaced unsafe of postgres.js", () => addRetry(openPostgresJs(), "unsafe")],
    ["Neon's fetchFunction", openRetryingNeon],
  ])("behind %s", async ([, open]) => {
    await using locks = createLocks(database(await open(), { wakeups: false }));
    const lease = await locks.acquire(crypto.randomUUID());

    losesNextResponse = true;

    expect(await lease.release()).toBe(true);
  });
});

test.for<[string, () => object | Promise<object>]>([
  ["a pool", () => openPool()],
  ["a connection", openConnection],
  ["postgres.js", openPostgresJs],
])("without a wrapper, %s reports a lock that has vanished", async ([, open]) => {
  await using locks = createLocks(database(await open(), { wakeups: false }), { onEvent() {} });
  const lease = await locks.acquire(crypto.randomUUID());

  await openPool().query("DELETE FROM holdfast.locks");

  expect(await lease.release()).toBe(false);
});
