// The locks and the guard on servers that are not configured the default way.
import { Pool } from "pg";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { createPostgresDialect } from "../../../../adapters/database/postgres/dialect.ts";
import { database } from "../../../../adapters/database.ts";
import type { AcquireOptions } from "../../../../src/index.ts";
import { singleFlight } from "../../../../src/single-flight.ts";
import { poolAt } from "../../../support/drivers/postgres.ts";
import { expectBackendError } from "../../../support/outcome.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";
import { patientLocks } from "../../../support/stores/intercept.ts";

// Nothing but a commit writes the log to disk during a test.
const server = await startPostgres(
  "synchronous_commit=off",
  "wal_writer_delay=10s",
  "autovacuum=off",
  "shared_preload_libraries=pg_stat_statements",
);
const pool = poolAt(server.url);
const store = database(pool, { wakeups: false });
await pool.query(`${store.schema} CREATE EXTENSION pg_stat_statements; CHECKPOINT`);
afterAll(() => pool.end().finally(server.stop));

function poolWith(options: string, connectionString = server.url): Pool {
  const own = new Pool({ connectionString, options });
  onTestFinished(() => own.end());
  return own;
}

async function restart(): Promise<void> {
  await server.crash();
  await server.start();
}

test.each<AcquireOptions>([{}, { limit: 2 }])(
  "acquisitions and renewals survive a crash with synchronous_commit = off: %j",
  async (options) => {
    const locks = patientLocks(store);
    const lease = await locks.acquire(crypto.randomUUID(), options);
    await restart();
    expect(await lease.verify()).toBe(true);
    await lease.extend("10m");
    await restart();
    expect((await locks.query(lease.name)).remaining).toBeGreaterThan(300_000);
  },
);

// A known limit: see "Limits" in docs/backends/postgresql.md.
test("a crash can undo a release, and the lock then stays held until it expires", async () => {
  const locks = patientLocks(store);
  async function isHeldAfterCrash(): Promise<boolean> {
    const lease = await locks.acquire(crypto.randomUUID(), { ttl: "10m" });
    await lease.release();
    await restart();
    return (await locks.query(lease.name)).held;
  }

  // The server's background writer sometimes saves the release first.
  await expect.poll(isHeldAfterCrash).toBe(true);
});

test("the guards of all leases share their entry in pg_stat_statements", async () => {
  const locks = patientLocks(store);
  await pool.query("SELECT pg_stat_statements_reset()");
  for (let round = 1; round <= 5; round++)
    await locks.request(`counted ${round}`, { ttl: `${round}m` }, async (lease) => {
      await store.transaction(pool, lease, () => {});
      await pool.query(`BEGIN;${store.guard(lease)};COMMIT`);
    });
  const { rows } = await pool.query("SELECT calls::int FROM pg_stat_statements WHERE query LIKE 'DO %'");
  expect(rows).toEqual([{ calls: 10 }]);
});

test("the guard scans no table, however small, and leaves the planner's settings alone", async () => {
  const db = poolWith("");
  const lease = await patientLocks(store).acquire(["scan 1", "scan 2"]);
  await pool.query("ANALYZE holdfast.locks");
  const text = `SELECT seq_scan::int, current_setting('enable_seqscan') AS setting
    FROM pg_stat_xact_user_tables WHERE relname = 'locks'`;
  const { rows } = await store.transaction(db, lease, (tx) => tx.query(text), { isolation: "serializable" });
  expect(rows).toEqual([{ seq_scan: 0, setting: "on" }]);
});

test("a sweep does not scan a table that has never been analyzed", async () => {
  const { schema, sweepSql } = createPostgresDialect("holdfast.unanalyzed");
  await pool.query(schema);
  await pool.query(`INSERT INTO holdfast.unanalyzed
    SELECT 'lock:' || n, 1, 0, 0, 0, 4102444800000 + n, '{}' FROM generate_series(1, 50000) AS n`);

  const { rows } = await pool.query(`EXPLAIN (FORMAT JSON) ${sweepSql}`);

  expect(JSON.stringify(rows)).not.toContain("Seq Scan");
});

const SERIALIZABLE = "-c default_transaction_isolation=serializable";

/** Commits a guarded transaction that would be the pivot of a cycle if it had a conflict with the locks' own writes. */
async function commitAsPivot(lockPool: Pool, write: "another lock" | "a renewal"): Promise<void> {
  const db = poolWith(SERIALIZABLE);
  const locks = patientLocks(database(lockPool, { wakeups: false }));
  const [name, other] = [crypto.randomUUID(), crypto.randomUUID()];
  await locks.request(other, () => {});
  await pool.query("CREATE TABLE IF NOT EXISTS accounts AS SELECT 0 AS balance; ANALYZE holdfast.locks");
  const lease = await locks.acquire(name);
  const report = await db.connect();
  try {
    await store.transaction(db, lease, async (tx) => {
      await (write === "a renewal" ? lease.extend("10m") : locks.request(other, () => {}));
      await report.query("BEGIN; TABLE accounts");
      await tx.query("UPDATE accounts SET balance = balance + 1");
    });
  } finally {
    await report.query("ROLLBACK").finally(() => report.release());
  }
}

test("under a serializable default, using another lock does not abort a guarded transaction", async () => {
  await expect(commitAsPivot(poolWith(SERIALIZABLE), "another lock")).resolves.toBeUndefined();
});

test("under a serializable default, renewals abort a guarded transaction unless the locks use read committed", async () => {
  await expect(commitAsPivot(poolWith(SERIALIZABLE), "a renewal")).rejects.toMatchObject({ code: "40001" });
  await commitAsPivot(poolWith(`${SERIALIZABLE} -c default_transaction_isolation=read\\ committed`), "a renewal");
});

test("results and owners may have characters that the database's encoding lacks; a name that does gets advice", async () => {
  await pool.query("CREATE DATABASE western ENCODING 'WIN1252' TEMPLATE template0");
  const western = poolWith("", server.url.replace(/postgres$/, "western"));
  const open = () => patientLocks(database(western, { wakeups: false }), { owner: "Łukasz" });
  expect(await singleFlight(open(), "city", { keep: "1m" }, () => "Łódź 🔒")).toBe("Łódź 🔒");
  expect(await singleFlight(open(), "city", { keep: "1m" }, () => "computed again")).toBe("Łódź 🔒");
  const lease = await open().acquire("café");
  expect((await open().query("café")).holders).toMatchObject([{ owner: "Łukasz" }]);
  expect(await store.transaction(western, lease, () => "guarded")).toBe("guarded");
  await expectBackendError(open().acquire("Łódź"), /no equivalent/, /database's encoding/);
});
