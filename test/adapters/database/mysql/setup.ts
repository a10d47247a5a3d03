import { afterAll, beforeAll } from "vitest";
import { type DatabaseTransport, database } from "../../../../adapters/database.ts";
import type { Locks, LocksOptions } from "../../../../src/index.ts";
import { createPool, type Pool, type PoolOptions } from "../../../support/drivers/mysql.ts";
import { type MysqlFlavor, type MysqlServer, startMysql } from "../../../support/servers/mysql.ts";
import { locksOver, type Store } from "../../../support/stores/store.ts";

/** Runs a server for the tests of this file or `describe` block. */
export function serverOf(flavor: MysqlFlavor, ...args: string[]): Store<MysqlServer> {
  let server: MysqlServer;
  beforeAll(async () => {
    server = await startMysql(flavor, ...args);
  }, 300_000);
  afterAll(() => server?.stop());
  return { client: new URL("client.ts", import.meta.url), server: () => server };
}

export interface Setup {
  /** @default a new name */
  table?: string;
  pool?: PoolOptions;
  /** A statement that the application runs on each new connection. */
  session?: string;
  locks?: LocksOptions;
}

/** Locks over a pool with one connection, so that they must use the one that the test has used. */
export function setUp(
  { url }: { url: string },
  { table = `t${crypto.randomUUID().replaceAll("-", "")}`, session, ...options }: Setup = {},
): { locks: Locks; transport: DatabaseTransport; pool: Pool; table: string } {
  const pool = createPool({ uri: url, connectionLimit: 1, ...options.pool });
  if (session) pool.pool.on("connection", (connection) => connection.query(session));
  const transport = database(pool, { table });
  const locks = locksOver({ transport, close: () => pool.end() }, { ttl: "10m", ...options.locks });
  return { locks, transport, pool, table };
}

/** Options that change how values are sent or results are returned. */
export const HOSTILE: PoolOptions = {
  charset: "latin1_swedish_ci",
  rowsAsArray: true,
  nestTables: true,
  namedPlaceholders: true,
  typeCast: () => null,
  flags: ["-FOUND_ROWS"],
  waitForConnections: false,
  timezone: "+09:00",
};
