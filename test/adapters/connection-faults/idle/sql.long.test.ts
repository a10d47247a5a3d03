import { Pool } from "pg";
import { afterAll } from "vitest";
import { database, mysql2Options, pgOptions } from "../../../../adapters/database.ts";
import { createPool } from "../../../support/drivers/mysql.ts";
import { type Client, requireOldest } from "../../../support/drivers/oldest.ts";
import { startMysql } from "../../../support/servers/mysql.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";
import { testIdleConnections } from "./nat.ts";

const [postgres, mariadb] = await Promise.all([startPostgres(), startMysql()]);
afterAll(() => Promise.all([postgres.stop(), mariadb.stop()]));

const overPool = (pool: Client) => ({ transport: database(pool), close: () => pool.end() });
const overPg = (Driver: Client, options: object) => (connectionString: string) =>
  overPool(new Driver({ ...options, connectionString }));
const overMysql2 = (create: Client, options: object) => (uri: string) => overPool(create({ ...options, uri }));

const withoutIdleTimeout = { ...pgOptions, idleTimeoutMillis: 0 };

testIdleConnections(postgres.url, {
  recommended: {
    "the oldest pg": overPg(requireOldest("pg").Pool, pgOptions),
    "the newest pg": overPg(Pool, pgOptions),
  },
  unprotected: {
    "the oldest pg without an idle timeout": overPg(requireOldest("pg").Pool, withoutIdleTimeout),
    "the newest pg without an idle timeout": overPg(Pool, withoutIdleTimeout),
  },
});

const withoutKeepAlive = { connectionLimit: mysql2Options.connectionLimit };

testIdleConnections(mariadb.url, {
  recommended: {
    "the oldest mysql2": overMysql2(requireOldest("mysql2/promise").createPool, mysql2Options),
    "the newest mysql2": overMysql2(createPool, mysql2Options),
  },
  unprotected: {
    "the newest mysql2 without keepalive": overMysql2(createPool, withoutKeepAlive),
  },
});
