import { Pool } from "pg";
import { afterAll } from "vitest";
import { database, mysql2Options, pgOptions } from "../../../../adapters/database.ts";
import { createPool, type Pool as MysqlPool } from "../../../support/drivers/mysql.ts";
import { startMysql } from "../../../support/servers/mysql.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";
import { testIdleConnections } from "./nat.ts";

const [postgres, mariadb] = await Promise.all([startPostgres(), startMysql()]);
afterAll(() => Promise.all([postgres.stop(), mariadb.stop()]));

const overPool = (pool: Pool | MysqlPool) => ({ transport: database(pool), close: () => pool.end() });
const overPg = (options: object) => (connectionString: string) => overPool(new Pool({ ...options, connectionString }));
const overMysql2 = (options: object) => (uri: string) => overPool(createPool({ ...options, uri }));

const withoutIdleTimeout = { ...pgOptions, idleTimeoutMillis: 0 };

testIdleConnections(postgres.url, {
  recommended: {
    pg: overPg(pgOptions),
  },
  unprotected: {
    "pg without an idle timeout": overPg(withoutIdleTimeout),
  },
});

const withoutKeepAlive = { connectionLimit: mysql2Options.connectionLimit };

testIdleConnections(mariadb.url, {
  recommended: {
    mysql2: overMysql2(mysql2Options),
  },
  unprotected: {
    "mysql2 without keepalive": overMysql2(withoutKeepAlive),
  },
});
