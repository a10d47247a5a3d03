import { once } from "node:events";
import { inspect } from "node:util";
import { drizzle } from "drizzle-orm/mysql2";
import { createPoolCluster } from "mysql2";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { adaptClient } from "../../../../adapters/database/clients.ts";
import { createMysqlDialect } from "../../../../adapters/database/mysql/dialect.ts";
import { Table } from "../../../../adapters/database/table.ts";
import { database } from "../../../../adapters/database.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { createConnection, createPool, type Pool } from "../../../support/drivers/mysql.ts";
import { startTcpProxy, type TcpProxy } from "../../../support/network/tcp-proxy.ts";
import { expectBackendError } from "../../../support/outcome.ts";
import { SHORT_SUITE } from "../../../support/short-suite.ts";
import { testStoreConformance } from "../../../support/stores/conformance.ts";
import { testReceipts } from "../../../support/stores/receipts.ts";
import { locksOver } from "../../../support/stores/store.ts";
import { managesItsTable, staysOutOfSessions, worksWithEveryPool } from "./behavior.ts";
import { connect } from "./client.ts";
import { readsFormat1 } from "./format-1.ts";
import { expectRejected, explainsRejectedLogins } from "./logins.ts";
import { HOSTILE, serverOf, setUp } from "./setup.ts";

const store = serverOf("MariaDB");

describe("conformance, with hostile pool options", () =>
  testStoreConformance(() => connect(store.server().url, HOSTILE), { only: SHORT_SUITE }));

worksWithEveryPool(store);
staysOutOfSessions(store);
managesItsTable(store);
readsFormat1(store);
testReceipts("MariaDB", () => connect(store.server().url));
explainsRejectedLogins(store);

test("names stay apart in MariaDB's Oracle mode", async () => {
  const { locks } = setUp(store.server(), { session: "SET sql_mode = 'ORACLE,EMPTY_STRING_IS_NULL'" });
  for (const name of ["a", "A"]) await locks.acquire(name, { wait: 0 });
  expect(await locks.tryAcquire("a")).toBeNull();
});

test("every read of the table names NOW(), which keeps it out of Hyperdrive's cache", async () => {
  const { locks, pool, table } = setUp(store.server());
  const connection = await pool.getConnection();
  const query = vi.spyOn(connection.connection, "query");
  connection.release();

  await locks.request("a", async () => {
    for await (const { name } of locks.list()) await locks.query(name);
  });

  const statements = query.mock.calls.map(([options]): string => Object(options).sql);
  const reads = statements.filter((sql) => sql.includes("SELECT") && sql.includes(table));
  expect(reads).not.toEqual([]);
  for (const sql of reads) expect(sql).toContain("NOW()");
});

test("a step does not take over the reservation of a renewal that preempted it before its read", async () => {
  const { locks, pool, table } = setUp(store.server());
  await locks.acquire("a");
  const rows = new Table(adaptClient(pool).query, createMysqlDialect(table));
  // The pool has one connection, so both reservations are written before either is read.
  const reserved = await Promise.all([rows.reserve("lock:a", "ordinary"), rows.reserve("lock:a", "preempting")]);
  expect(reserved[0]).toBeUndefined();
  expect(reserved[1]?.reservedAt).toBeLessThan(0);
});

test("a Proxy around a pool that holdfast already uses is not bypassed", async () => {
  const { pool } = setUp(store.server());
  const getConnection = vi.fn(pool.pool.getConnection.bind(pool.pool));
  const traced = new Proxy(pool.pool, {
    get: (target, key) => (key === "getConnection" ? getConnection : Reflect.get(target, key)),
  });

  await createLocks(database(traced)).query("job");

  expect(getConnection).toHaveBeenCalled();
});

test("a Proxy that throws if a property is defined on it is accepted", async () => {
  const { pool } = setUp(store.server());
  const readOnly = new Proxy(pool.pool, {
    defineProperty() {
      throw new TypeError("The pool is read-only.");
    },
  });

  await expect(createLocks(database(readOnly)).request("job", () => "done")).resolves.toBe("done");
});

test("a hot reload of holdfast adds no listener to the pool", async () => {
  const { pool } = setUp(store.server());

  vi.resetModules();
  const reloaded = await import("../../../../adapters/database.ts");
  reloaded.database(pool);

  expect(pool.pool.listenerCount("release")).toBe(1);
});

test("other MySQL clients, notifications and invalid table names are refused", async () => {
  const { pool } = setUp(store.server());
  const [single, pooled] = [await createConnection(store.server().url), await pool.getConnection()];
  onTestFinished(() => single.end());
  for (const client of [single, pooled, pooled.connection, createPoolCluster()])
    expect(() => database(client)).toThrow(/only through a mysql2 pool.*mysql2Options/);
  expect(() => database(drizzle(pool))).toThrow(/mysql2Options.* from mysql2/);
  expect(() => database(pool, { wakeups: true })).toThrow(/waiters will poll/);
  expect(() => database(pool, { table: "a`b" })).toThrow(/"database\.table"/);
});

test("a missing database and another table of the same name end the wait", async () => {
  const { url, admin } = store.server();
  const acquire = (url: string, table = "orders") => setUp({ url }, { table }).locks.acquire("a", { wait: "10m" });
  await expectBackendError(acquire(url.replace(/test$/, "absent")), /Unknown database/, /database name/);
  await expectBackendError(acquire(url.replace(/test$/, "")), /No database selected/, /database name/);
  await admin("CREATE TABLE orders (id int)");
  await expectBackendError(acquire(url), /Unknown column/, /"table" option/);
});

test("a server without TLS ends the wait of a pool that requires it", async () => {
  await expectRejected(store.server().url, { ssl: {} }, /not support secure connection/, /Enable TLS on the server/);
});

/** Makes the INSERT of a lock fail with this error while `condition` is true. */
function failInserts(
  table: string,
  condition: string,
  sqlState: string,
  errno: number,
  message = "failed",
): Promise<unknown> {
  return store.server().admin(`CREATE TRIGGER ${table} BEFORE INSERT ON ${table} FOR EACH ROW
    IF ${condition} THEN SIGNAL SQLSTATE '${sqlState}' SET MYSQL_ERRNO = ${errno}, MESSAGE_TEXT = "${message}"; END IF`);
}

test.each([
  ["a Galera node that is not ready", "08S01", 1047],
  ["a server whose tables are read-only", "HY000", 1036],
])("the pool leaves %s, and closes its socket", async (_, sqlState, errno) => {
  const { locks, pool, table } = setUp(store.server());
  await locks.acquire("creates the table");
  // Only the existing connection gets the error, as if a load balancer sent new ones to another node.
  await failInserts(table, "@has_left", sqlState, errno);
  const old = await pool.getConnection();
  await old.query("SET @has_left = 1");
  old.release();
  const { stream } = Object(old.connection);
  const closed = once(stream, "close");
  expect(await locks.request("a", { wait: "30s" }, () => "ran")).toBe("ran");
  await closed;
  // It did not wait for the server to close the other half, which a dead one never does.
  expect(stream.readableEnded).toBe(false);
});

const IS_FIRST_TRY = "(@tries := coalesce(@tries, 0) + 1) = 1";

test("a commit that Group Replication rolls back is tried again", async () => {
  const { locks, table } = setUp(store.server());
  await locks.acquire("creates the table");
  await failInserts(table, IS_FIRST_TRY, "40000", 3101);
  expect(await locks.tryAcquire("a")).not.toBeNull();
});

test("a commit that fails with a deadlock is tried again", async () => {
  const { locks, table } = setUp(store.server());
  await locks.acquire("creates the table");
  const message = "Got error 149 - 'Lock deadlock; Retry transaction' during COMMIT";
  await failInserts(table, IS_FIRST_TRY, "HY000", 1180, message);

  expect(await locks.tryAcquire("a")).not.toBeNull();
});

test("any other error during a commit is reported", async () => {
  const { locks, table } = setUp(store.server());
  await locks.acquire("creates the table");
  await failInserts(table, IS_FIRST_TRY, "HY000", 1180, "Got error 28 - 'No space left on device' during COMMIT");

  await expectBackendError(locks.tryAcquire("a"), /No space left/, /Check/);
});

test("a failed write does not show its statement, which contains the token", async () => {
  // A failed write is retried for this long.
  const { locks, transport, table } = setUp(store.server(), { locks: { commandTimeout: "1s" } });
  await store.server().admin(`${transport.schema} CREATE TRIGGER refuse BEFORE INSERT ON ${table}
    FOR EACH ROW SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'refused'`);
  const error = await expectBackendError(locks.acquire("a", { wait: 0 }), /refused/, /Check/);
  expect(inspect(error, { depth: 9 })).not.toMatch(/x'[\da-f]{8}/);
});

// After one connection has failed, the adapter closes the pool's older ones instead of trying each of them.

type CreateLocks = (pool: Pool) => Locks;

async function openPool(connectionLimit: number): Promise<{ pool: Pool; proxy: TcpProxy }> {
  const proxy = await startTcpProxy(store.server().port);
  onTestFinished(proxy.close);
  return { pool: createPool({ uri: `mysql://root@127.0.0.1:${proxy.port}/test`, connectionLimit }), proxy };
}

const createPlainLocks: CreateLocks = (pool) => locksOver({ transport: database(pool), close: () => pool.end() });

/** The methods are bound, because the pool finds a released or destroyed connection by its identity. */
function wrapConnection(connection: object): object {
  return new Proxy(connection, {
    get(target, key) {
      const member = Reflect.get(target, key);
      return typeof member === "function" ? member.bind(target) : member;
    },
  });
}

const createTracedLocks: CreateLocks = (pool) => {
  function getConnection(callback: (error: unknown, connection: object) => void): void {
    pool.pool.getConnection((error, connection) => callback(error, connection && wrapConnection(connection)));
  }
  const traced = new Proxy(pool.pool, {
    get: (target, key) => (key === "getConnection" ? getConnection : Reflect.get(target, key)),
  });
  return locksOver({ transport: database(traced), close: () => pool.end() });
};

const createLocksWithoutListener: CreateLocks = (pool) => {
  const locks = createPlainLocks(pool);
  pool.pool.removeAllListeners("connection");
  return locks;
};

/** Makes the open connections fail on their next use, and resolves to the number of logins that a call then needs. */
async function countLoginsAfterFailure(locks: Locks, proxy: TcpProxy): Promise<number> {
  const loginsBefore = proxy.accepted;
  proxy.resetOnUse();
  await locks.query("job");
  return proxy.accepted - loginsBefore;
}

test("a connection that was opened after the failure is kept", async () => {
  const { pool, proxy } = await openPool(10);
  const locks = createPlainLocks(pool);
  await locks.request("job", () => {});

  expect(await countLoginsAfterFailure(locks, proxy)).toBe(1);
});

describe.each([
  ["a Proxy wraps each connection", createTracedLocks],
  ["the pool's listeners were removed", createLocksWithoutListener],
])("if %s", (_, createLocks) => {
  test("each failure replaces as many connections as the pool holds", async () => {
    const { pool, proxy } = await openPool(3);
    const locks = createLocks(pool);
    await locks.request("job", () => {});

    expect(await countLoginsAfterFailure(locks, proxy)).toBe(3);
    expect(await countLoginsAfterFailure(locks, proxy)).toBe(3);
  });

  test.each([0, Infinity])("a pool with a connectionLimit of %d stops reconnecting", async (connectionLimit) => {
    const { pool, proxy } = await openPool(connectionLimit);
    const locks = createLocks(pool);
    await locks.request("job", () => {});

    expect(await countLoginsAfterFailure(locks, proxy)).toBeLessThanOrEqual(151);
  });
});

test.each([
  ["a full pool", 12, createPlainLocks],
  ["an unlimited pool", 0, createPlainLocks],
  ["a pool whose connections are wrapped", 12, createTracedLocks],
])("only one of the connections that predate the adapter is tried in %s", async (_, connectionLimit, createLocks) => {
  const { pool, proxy } = await openPool(connectionLimit);
  const connections = await Promise.all(Array.from({ length: 12 }, () => pool.getConnection()));
  const queries = connections.map(({ connection }) => vi.spyOn(connection, "query"));
  for (const connection of connections) connection.release();
  proxy.resetOnUse();

  await createLocks(pool).request("job", () => {});

  expect(queries.filter(({ mock }) => mock.calls.length > 0)).toHaveLength(1);
});
