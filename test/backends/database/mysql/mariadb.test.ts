import { inspect } from "node:util";
import { drizzle } from "drizzle-orm/mysql2";
import { createPoolCluster } from "mysql2";
import { describe, expect, onTestFinished, test } from "vitest";
import { clientOf } from "../../../../adapters/database/clients.ts";
import { mysql } from "../../../../adapters/database/mysql/dialect.ts";
import { Table } from "../../../../adapters/database/table.ts";
import { database } from "../../../../adapters/database.ts";
import { noUnhandledRejections, outage } from "../../../support/outcome.ts";
import { SHORT_SUITE } from "../../../support/short-suite.ts";
import { conforms } from "../../../support/stores/conforms.ts";
import { managesItsTable, staysOutOfSessions, worksWithEveryPool } from "./behavior.ts";
import { connect } from "./client.ts";
import { createConnection } from "./driver.ts";
import { readsFormat1 } from "./format-1.ts";
import { HOSTILE, serverOf, setUp } from "./setup.ts";

noUnhandledRejections();
const store = serverOf("MariaDB");

describe("conformance, with hostile pool options", () =>
  conforms(() => connect(store.server().url, HOSTILE), { only: SHORT_SUITE }));

worksWithEveryPool(store);
staysOutOfSessions(store);
managesItsTable(store);
readsFormat1(store);

test("names stay apart in MariaDB's Oracle mode", async () => {
  const { locks } = setUp(store.server(), { session: "SET sql_mode = 'ORACLE,EMPTY_STRING_IS_NULL'" });
  for (const name of ["a", "A"]) await locks.acquire(name, { wait: 0 });
  expect(await locks.tryAcquire("a")).toBeNull();
});

test("a step does not take over the reservation of a renewal that preempted it before its read", async () => {
  const { locks, pool, table } = setUp(store.server());
  await locks.acquire("a");
  const rows = new Table(clientOf(pool).query, mysql(table));
  // The pool has one connection, so both reservations are written before either is read.
  const reserved = await Promise.all([rows.reserve("lock:a", "ordinary"), rows.reserve("lock:a", "preempting")]);
  expect(reserved[0]).toBeUndefined();
  expect(reserved[1]?.reservedAt).toBeLessThan(0);
});

test("other MySQL clients, notifications and invalid table names are refused", async () => {
  const { pool } = setUp(store.server());
  const [single, pooled] = [await createConnection(store.server().url), await pool.getConnection()];
  onTestFinished(() => single.end());
  for (const client of [single, pooled, pooled.connection, createPoolCluster()])
    expect(() => database(client)).toThrow(/only through a mysql2 pool/);
  expect(() => database(drizzle(pool))).toThrow(/createPool\(url\) from mysql2/);
  expect(() => database(pool, { wakeups: true })).toThrow(/waiters will poll/);
  expect(() => database(pool, { table: "a`b" })).toThrow(/"database\.table"/);
});

test("a missing database and another table of the same name end the wait", async () => {
  const { url, admin } = store.server();
  const acquire = (url: string, table = "orders") => setUp({ url }, { table }).locks.acquire("a", { wait: "10m" });
  await outage(acquire(url.replace(/test$/, "absent")), /Unknown database/, /database name/);
  await outage(acquire(url.replace(/test$/, "")), /No database selected/, /database name/);
  await admin("CREATE TABLE orders (id int)");
  await outage(acquire(url), /Unknown column/, /"table" option/);
});

test("a locked account ends the wait", async () => {
  const { url, admin } = store.server();
  await admin("CREATE USER locked@'127.0.0.1', locked@localhost IDENTIFIED BY 'secret' ACCOUNT LOCK");
  const { locks } = setUp({ url: url.replace("root", "locked:secret") });
  await outage(locks.acquire("a", { wait: "10m" }), /account is locked/, /Unlock the account/);
});

test("a failed write does not show its statement, which contains the token", async () => {
  const { locks, transport, table } = setUp(store.server());
  await store.server().admin(`${transport.schema} CREATE TRIGGER refuse BEFORE INSERT ON ${table}
    FOR EACH ROW SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'refused'`);
  const error = await outage(locks.acquire("a", { wait: 0 }), /refused/, /Check/);
  expect(inspect(error, { depth: 9 })).not.toMatch(/x'[\da-f]{8}/);
});
