import { type EventEmitter, errorMonitor } from "node:events";
import { DatabaseSync } from "node:sqlite";
import { fileURLToPath } from "node:url";
import { drizzle, type NodePgDatabase } from "drizzle-orm/node-postgres";
import { drizzle as overPostgresJs, type PostgresJsDatabase } from "drizzle-orm/postgres-js";
import type { Knex } from "knex";
import { Kysely, PostgresDialect, sql, type Transaction } from "kysely";
import { PostgresJSDialect } from "kysely-postgres-js";
import { Client, Pool, type PoolClient } from "pg";
import postgres, { type RowList, type Sql, type TransactionSql } from "postgres";
import postgres3 from "postgres3";
import { afterAll, beforeEach, describe, expect, expectTypeOf, onTestFinished, test, vi } from "vitest";
import { codeOf } from "../../../../../adapters/database/errors.ts";
import { database, type TransactionOf } from "../../../../../adapters/database.ts";
import { type Lease, LockOptionsError } from "../../../../../src/index.ts";
import { startTcpProxy } from "../../../../support/network/tcp-proxy.ts";
import { failsWith, outcome } from "../../../../support/outcome.ts";
import { runCommand } from "../../../../support/processes/command.ts";
import { startPostgres } from "../../../../support/servers/postgres.ts";
import { BUILDERS, rowsOf } from "./support/builders.ts";
import { guardFixture, LEVELS } from "./support/guard-fixture.ts";

const server = await startPostgres();
const { pool, store, locks, expire, close } = guardFixture(server.url);
const clients = new Map(Object.entries(BUILDERS).map(([name, connect]) => [name, connect(server.url)]));
afterAll(() => Promise.all([close(), ...[...clients.values()].map(({ end }) => end())]).finally(server.stop));
await pool.query("CREATE TABLE notes (name text)");

let lease: Lease;
beforeEach(async () => {
  await pool.query("DELETE FROM notes");
  lease = await locks.acquire(`'? $1 :a ${crypto.randomUUID()}`);
});

const WRITE = "INSERT INTO notes VALUES ('a')";
const written = async () => (await pool.query("SELECT FROM notes")).rowCount;
const never = () => expect.unreachable("the callback ran");

async function refuses(call: Promise<unknown>, advice: RegExp): Promise<void> {
  await expect(call).rejects.toThrow(LockOptionsError);
  await expect(call).rejects.toThrow(advice);
}

describe.each([...clients])("%s", (name, { db, run, createStatement }) => {
  test.each(LEVELS)("commits at %s, and excludes other callers until then", async (isolation) => {
    async function work(tx: unknown) {
      await run(tx, WRITE);
      await lease.release();
      expect(await locks.tryAcquire(lease.name)).toBeNull();
      expect(await written()).toBe(0);
      return run(tx, "SHOW transaction_isolation");
    }
    expect(await store.transaction(db, lease, work, { isolation })).toEqual([{ transaction_isolation: isolation }]);
    expect(await written()).toBe(1);
    expect(await locks.tryAcquire(lease.name)).not.toBeNull();
  });

  test("sends an array of statements once, and resolves to their results", async () => {
    const [inserted, plain] = await store.transaction(db, lease, (tx) => [
      createStatement(tx, `${WRITE} RETURNING name`),
      "plain",
    ]);

    expect([rowsOf(inserted), plain]).toEqual([[{ name: "a" }], "plain"]);
    expect(await written()).toBe(1);
  });

  test("rolls back an array of statements if one fails", async () => {
    const call = store.transaction(db, lease, async (tx) =>
      [WRITE, "SELECT 1 / 0", WRITE].map((text) => createStatement(tx, text)),
    );

    await expect(call).rejects.toSatisfy((error) => codeOf(error) === "22012");
    expect(await written()).toBe(0);
  });

  test("rejects if the callback ignores that a write came after its COMMIT", async () => {
    const call = store.transaction(db, lease, (tx) => run(tx, "COMMIT").then(() => outcome(run(tx, WRITE))));

    await expect(call).rejects.toThrow("COMMIT or ROLLBACK");
  });

  test("reports the TTL if the callback was idle for that long", async () => {
    // The server ends this connection.
    const own = BUILDERS[name]!(server.url);
    onTestFinished(async () => void (await own.end()));

    await expire(lease.name);
    const short = locks.restore({ ...lease.handOver(), ttl: 50 });
    const call = store.transaction(own.db, short, (tx) => locks.request(short.name, () => run(tx, WRITE)));
    await expect(call).rejects.toThrow(/idle for the lease's TTL \(50 ms\).*increase "ttl"/);
  });

  test("rejects a stale holder", async () => {
    await locks.forceRelease(lease.name);
    const error = await failsWith("LOST", store.transaction(db, lease, never));
    expect(error).toMatchObject({ lockName: lease.name, reason: "taken" });
  });

  test("rejects a transaction as the db argument, because it could not commit it", () =>
    store.transaction(db, lease, (tx) => refuses(store.transaction(tx, lease, never), /store\.guard/)));

  test("the guard fails outside a transaction", async () => {
    expect(codeOf((await outcome(run(db, store.guard(lease)))).error)).toBe("HF002");
  });
});

test.each([
  ["pg", () => new PostgresDialect({ pool: new Pool({ connectionString: server.url }) })],
  ["pg's pipeline", () => new PostgresDialect({ pool: new Pool({ connectionString: server.url, pipeline: true }) })],
  ["postgres.js", () => new PostgresJSDialect({ postgres: postgres(server.url, { max: 1 }) })],
])("with Kysely, the connection probe is harmless to %s", async (_, dialect) => {
  await using db = new Kysely({ dialect: dialect(), log: ({ level }) => void expect.soft(level).toBe("query") });
  await store.transaction(db, lease, (tx) => sql.raw(WRITE).execute(tx));
  expect(await written()).toBe(1);
});

test("with Kysely, a pg connection is probed once, which leaves no query_timeout timer", async () => {
  const [set, clear] = [vi.spyOn(globalThis, "setTimeout"), vi.spyOn(globalThis, "clearTimeout")];
  onTestFinished(() => void vi.restoreAllMocks());
  const sent: string[] = [];
  const dialect = new PostgresDialect({ pool: new Pool({ connectionString: server.url, query_timeout: 600_000 }) });
  await using db = new Kysely({ dialect, log: ({ query }) => void sent.push(`${query.sql}`) });
  await store.transaction(db, lease, () => {});
  await store.transaction(db, lease, () => {});
  expect(sent.filter((text) => text === "SELECT 1")).toHaveLength(1);
  const timers = set.mock.results.filter((_, at) => set.mock.calls[at]?.[1] === 600_000);
  expect(timers).toHaveLength(sent.length);
  for (const { value } of timers) expect(clear.mock.calls.some(([timer]) => timer === value)).toBe(true);
});

test("a connection goes back to its pool, unless its rollback was not confirmed", async () => {
  const db = new Pool({ connectionString: server.url });
  onTestFinished(() => db.end());
  await expect(store.transaction(db, lease, (tx) => tx.query("SELECT 1 / 0"))).rejects.toThrow("division");
  expect(db.idleCount).toBe(1);
  const call = store.transaction(db, lease, (tx) => {
    Object(tx).connectionParameters.query_timeout = 1;
    return tx.query("SELECT pg_sleep(600)");
  });
  await expect(call).rejects.toThrow("timeout");
  expect(db.totalCount).toBe(0);
});

test("a pg connection has an error listener even if it drops just as authentication completes", async () => {
  let replies = "";
  const proxy = await startTcpProxy(server.port, server.host, (bytes) => {
    replies += bytes;
  });
  const db = new Pool({ host: "127.0.0.1", port: proxy.port, user: "postgres", application_name: "newborn" });
  onTestFinished(() => db.end().then(proxy.close));
  const listeners: number[] = [];
  db.on("connect", (client) =>
    (client as EventEmitter).on(errorMonitor, () => listeners.push(client.listenerCount("error"))),
  );
  proxy.blackhole(true, "replies");
  const call = outcome(store.transaction(db, lease, never));
  await expect.poll(() => replies.endsWith("Z\0\0\0\x05I"), { message: "the login did not end" }).toBe(true);
  await pool.query("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'newborn'");
  await expect.poll(() => replies, { message: "the connection was not cut" }).toContain("57P01");
  proxy.blackhole(false);
  expect((await call).error).toBeInstanceOf(Error);
  expect(listeners[0]).toBe(1);
});

test("a callback that releases its pg connection does not leak the transaction into the pool", async () => {
  const db = clients.get("pg")?.db as Pool;
  await store.transaction(db, lease, async (tx) => {
    await tx.query(WRITE).finally(tx.release);
    expect(db.idleCount).toBe(0);
  });
  expect(await written()).toBe(1);
});

test("postgres.js sends an array of statements if the global Promise has been replaced", async () => {
  const db = postgres(server.url);
  onTestFinished(() => db.end());
  vi.stubGlobal("Promise", class extends Promise<unknown> {});
  onTestFinished(() => void vi.unstubAllGlobals());

  await store.transaction(db, lease, (tx) => [tx.unsafe(WRITE)]);

  expect(await written()).toBe(1);
});

test("postgres.js keeps the count of the rows that a callback returns", async () => {
  const rows = await store.transaction(clients.get("postgres.js")?.db as Sql, lease, (tx) => tx.unsafe(WRITE));

  expect(rows.count).toBe(1);
});

test.for<[string, (db: Sql) => object]>([
  ["directly", (db) => db],
  ["under Drizzle", (db) => overPostgresJs(db)],
])("postgres.js 3 is refused before the callback runs, and keeps its connection: %s", async ([, wrap]) => {
  const db = postgres3(server.url, { max: 1 }) as unknown as Sql;
  onTestFinished(() => db.end());

  await refuses(store.transaction(wrap(db), lease, never), /postgres\.js 3.*version 4/);

  await db.begin((tx) => [tx.unsafe(store.guard(lease)), tx.unsafe(WRITE)]);
  expect(await written()).toBe(1);
});

test("the callback may commit as Drizzle's migrator does", async () => {
  await store.transaction(drizzle(pool), lease, (tx) => tx._.session.transaction((own) => own.execute(WRITE)));

  expect(await written()).toBe(1);
});

test.each(["COMMIT", "ROLLBACK", "RESET ALL"])("the error names %s if that ended the guard", async (statement) => {
  const call = store.transaction(pool, lease, (tx) => tx.query(`${WRITE}; ${statement}`));

  await expect(call).rejects.toThrow(statement);
});

test.each(["pg", "Drizzle over pg", "Kysely", "Knex", "Prisma 8"])(
  "%s says what to do instead of a ROLLBACK",
  async (client) => {
    const { db, run } = clients.get(client)!;

    const call = store.transaction(db, lease, (tx) => run(tx, "ROLLBACK"));

    await expect(call).rejects.toThrow(/ROLLBACK.*Throw an error to roll back, or use a savepoint/);
  },
);

test("postgres.js reports the statement that failed first, as in its own transactions", async () => {
  const call = store.transaction(clients.get("postgres.js")?.db as Sql, lease, async (tx) => {
    await outcome(tx`SELECT 1 / 0`);
    await tx.unsafe(WRITE);
  });

  await expect(call).rejects.toThrow("division by zero");
});

test("Knex reports the reason for a rollback, and not the statement that follows it", async () => {
  const reason = new Error("sold out");

  const call = store.transaction(clients.get("Knex")?.db as Knex, lease, async (tx) => {
    await tx.rollback(reason);
    await tx.raw(WRITE);
  });

  await expect(call).rejects.toBe(reason);
});

test("Knex rolls back if the callback does not return its chain", async () => {
  let chain: Promise<unknown> | undefined;

  const call = store.transaction(clients.get("Knex")?.db as Knex, lease, (tx) => {
    const write = () => tx.raw(WRITE);
    chain = write().then(write).then(write).then(tx.commit).catch(tx.rollback);
  });

  await expect(call).rejects.toThrow(/returned no promise.*return the chain/);
  await chain;
  expect(await written()).toBe(0);
});

test("Knex accepts an empty array of statements", async () => {
  await expect(store.transaction(clients.get("Knex")?.db as Knex, lease, () => [])).resolves.toEqual([]);
});

describe("if a Knex callback throws after tx.rollback(error)", () => {
  const reason = new Error("sold out");

  test.for<[string, (tx: Knex.Transaction) => unknown]>([
    ["awaited", (tx) => tx.rollback(reason)],
    ["not awaited", (tx) => void tx.rollback(reason)],
    ["passed to catch()", (tx) => Promise.reject(reason).catch(tx.rollback)],
    ["repeated", (tx) => tx.rollback(reason).then(() => void tx.rollback(new Error("too late")))],
  ])("the call rejects with that error when the rollback is %s", async ([, rollBack]) => {
    const call = store.transaction(clients.get("Knex")?.db as Knex, lease, async (tx) => {
      await tx.raw(WRITE);
      await rollBack(tx);
      throw new TypeError("the row is missing");
    });

    await expect(call).rejects.toBe(reason);
    expect(await written()).toBe(0);
  });
});

test("invalid arguments are rejected with advice", async () => {
  for (const db of [new Client(server.url), server.url, undefined, lease])
    await refuses(store.transaction(db as object, lease, never), /expects a pg pool.*store\.guard/);
  await refuses(store.transaction(pool, lease, undefined as never), /callback/);
  await refuses(store.transaction(pool, lease, never, { isolation: "snapshot" as never }), /"serializable"/);
  await refuses(store.transaction(pool, lease, never, { isolationLevel: "serializable" } as never), /isolation/);
  await refuses(store.transaction(drizzle(new Client(server.url)), lease, never), /Give Drizzle a pg Pool/);
  using file = new DatabaseSync(":memory:");
  await refuses(database(file).transaction(file, lease, never), /In SQLite, run store\.guard/);
});

describe("postgres.js, at the end of the transaction", () => {
  const db = clients.get("postgres.js")?.db as Sql;
  const file = fileURLToPath(new URL("support/write.sql", import.meta.url));
  const WAYS: Record<string, (tx: TransactionSql) => PromiseLike<unknown>> = {
    "a template": (tx) => tx`INSERT INTO notes VALUES ('a')`,
    "a file": (tx) => tx.file(file),
    "a savepoint": (tx) => tx.savepoint((inner) => inner.unsafe(WRITE)),
    "a savepoint with a template": (tx) => Object(tx).savepoint`INSERT INTO notes VALUES ('a')`,
  };

  test("the rollback is sent after statements that are still queued", async () => {
    const call = store.transaction(db, lease, async (tx) => {
      for (const name of "ab") tx.unsafe("INSERT INTO notes VALUES ($1)", [name]).catch(() => {});
      await Promise.resolve();
      throw new Error("of the callback");
    });
    await expect(call).rejects.toThrow("of the callback");
    expect([...(await db`SELECT FROM notes`)]).toEqual([]);
  });

  test("a statement is rejected while the rollback is in flight", async () => {
    let late: Promise<unknown> | undefined;
    const call = store.transaction(db, lease, (tx) => {
      // Runs after the rollback is queued, and before the event loop can read its reply.
      late = new Promise((resolve) => setImmediate(resolve)).then(() => tx.unsafe(WRITE)).catch((error) => error);
      throw new Error("of the callback");
    });
    await expect(call).rejects.toThrow("of the callback");
    expect(await late).toMatchObject({ message: expect.stringMatching(/transaction has ended/) });
    expect(await written()).toBe(0);
  });

  test.each(Object.entries(WAYS))("%s is rejected, even while another transaction is open", async (_, write) => {
    const [late, inner] = await store.transaction(db, lease, async (tx) => {
      await write(tx);
      return [tx, await tx.savepoint((each) => each)] as const;
    });
    await pool.query("DELETE FROM notes");
    await db.begin(async () => {
      for (const tx of [late, inner]) await expect(write(tx)).rejects.toThrow(/transaction has ended/);
    });
    expect(await written()).toBe(0);
  });
});

test("tx has the type of the client's own transaction", () => {
  type Tables = { notes: { name: string } };
  type OfDrizzle<Db extends NodePgDatabase | PostgresJsDatabase> = Parameters<Parameters<Db["transaction"]>[0]>[0];
  expectTypeOf<TransactionOf<Pool>>().toEqualTypeOf<PoolClient>();
  expectTypeOf<TransactionOf<Sql>>().toEqualTypeOf<TransactionSql>();
  expectTypeOf<TransactionOf<Kysely<Tables>>>().toEqualTypeOf<Transaction<Tables>>();
  expectTypeOf<TransactionOf<Knex>>().toEqualTypeOf<Knex.Transaction>();
  expectTypeOf<TransactionOf<NodePgDatabase>>().toEqualTypeOf<OfDrizzle<NodePgDatabase>>();
  expectTypeOf<TransactionOf<PostgresJsDatabase>>().toEqualTypeOf<OfDrizzle<PostgresJsDatabase>>();
  expectTypeOf(() => store.transaction(pool, lease, async () => 1)).returns.toEqualTypeOf<Promise<number>>();
});

test("an array of statements has the type of their results, and other results keep their type", () => {
  type Note = { name: string };
  const resultOf = <Result>(_call: () => Promise<Result>) => expectTypeOf<Result>();
  const db = clients.get("postgres.js")?.db as Sql;

  resultOf(() => store.transaction(db, lease, () => [Promise.resolve(1), "a"])).toEqualTypeOf<[number, string]>();
  resultOf(() => store.transaction(db, lease, async () => ["a"].map(async () => 1))).toEqualTypeOf<number[]>();
  resultOf(() => store.transaction(db, lease, (tx) => tx<Note[]>`SELECT`)).toEqualTypeOf<RowList<Note[]>>();
  resultOf(() => store.transaction(db, lease, () => JSON.parse("1"))).toBeAny();
  expectTypeOf(<T>(work: () => Promise<T>): Promise<T> => store.transaction(db, lease, work)).toBeFunction();
});

test("a dropped connection neither crashes the process nor lets a later statement run unguarded", {
  timeout: 120_000,
}, async () => {
  const child = fileURLToPath(new URL("support/dropped-connection-child.ts", import.meta.url));
  const { stdout } = await runCommand(process.execPath, [child, server.url], { timeout: 100_000 });
  const expected = "call rejected, statement rejected, 0 written, next call resolved";
  expect(stdout.trim().split("\n")).toEqual(
    [...clients.keys()].flatMap((client) => [
      `${client}, opening: call rejected`,
      `${client}, reset: call rejected`,
      `${client}, idle: ${expected}`,
      `${client}, busy: ${expected}`,
    ]),
  );
});
