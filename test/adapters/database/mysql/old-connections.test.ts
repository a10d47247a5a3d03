// After one connection has failed, the adapter closes the pool's older ones instead of trying each of them.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../../../adapters/database.ts";
import type { Locks } from "../../../../src/index.ts";
import { createPool, type Pool } from "../../../support/drivers/mysql.ts";
import { startTcpProxy, type TcpProxy } from "../../../support/network/tcp-proxy.ts";
import { locksOver } from "../../../support/stores/store.ts";
import { serverOf } from "./setup.ts";

const store = serverOf("MariaDB");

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
