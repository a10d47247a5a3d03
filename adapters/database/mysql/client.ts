import { AdapterError } from "../../../src/backend/adapter-error.ts";
import { unusable } from "../../support/errors.ts";
import { within } from "../../support/timers.ts";
import { hexOf } from "../dialect.ts";
import { codeOf } from "../errors.ts";
import { atMost, type Client, methodCheck, type Query } from "../query.ts";
import { isReadOnly } from "./errors.ts";
import { type Mysql2Pool, type PoolConnection, WatchedPool } from "./pool.ts";

/** After a failover, connections can stay silent for minutes. They are replaced after this many milliseconds. */
const QUERY_TIMEOUT = 10_000;

/** The length in bytes up to which a statement is sent without asking for `max_allowed_packet`. */
const SMALL_STATEMENT = 16_000;

/** The flags in the server's response to a statement without rows. */
const Status = { inTransaction: 1, autocommit: 2 } as const;

const OWN_POOL = "Give the locks a pool of their own";

/** Overrides the options of the pool that change a result. Every value is read as UTF-8, whatever the character set. */
const PLAIN_ROWS = {
  rowsAsArray: false,
  nestTables: false,
  typeCast: (field: { buffer(): Uint8Array | null }) =>
    new TextDecoder("utf-8", { ignoreBOM: true }).decode(field.buffer() ?? undefined),
};

/** Returns the callback pool, if the client is a pool from mysql2 or mysql2/promise. */
export function mysql2PoolOf(client: unknown): Mysql2Pool | undefined {
  return [client, Object(client).pool].find((pool) => methodCheck(pool)("getConnection", "promise", "escapeId"));
}

export function mysql2(given: Mysql2Pool): Client {
  const pool = WatchedPool.of(given);
  const query: Query = async (text, values) => {
    const { connection, isUntouched } = await pool.checkOut();
    try {
      if (!isUntouched) await checkSession(connection);
      const sql = inline(text, values);
      if (sql.length > SMALL_STATEMENT) await checkSize(connection, sql);
      const rows = rowsOf(await send(connection, sql));
      pool.release(connection);
      return rows;
    } catch (error) {
      if (isUnusable(error)) pool.replace(connection);
      else connection.release();
      if (codeOf(error) === "ER_DUP_ENTRY") return [];
      throw error;
    }
  };
  const connections = given.config.connectionLimit || 10;
  return {
    dialect: "mysql",
    database: given.config.connectionConfig.database,
    // Statements wait here, because the pool's own queue may be limited or disabled.
    query: atMost(connections, query),
    sharesProcess: true,
    connections,
  };
}

/** Whether the connection has failed, or its server has become a replica or left its cluster, which mysql2 ignores. */
function isUnusable(error: unknown): boolean {
  const { sqlState = "08" } = Object(error);
  return !(error instanceof AdapterError) && (sqlState.startsWith("08") || isReadOnly(error));
}

/** Hex literals mean the same in every character set and SQL mode, and need no prepared statement. */
function inline(text: string, [...values]: string[]): string {
  return text.replace(/`[^`]*`|\?/g, (match) => (match === "?" ? `x'${hexOf(values.shift() as string)}'` : match));
}

async function send(connection: PoolConnection, sql: string): Promise<unknown> {
  const response = new Promise((resolve, reject) => {
    connection.query({ sql, ...PLAIN_ROWS }, (error, result) => (error ? reject(error) : resolve(result)));
  });
  return within(response, QUERY_TIMEOUT).catch((error) => {
    const { message, code, sqlState } = error;
    // Leave out the tokens: the driver's error has the statement, and the message of a syntax error quotes part of it.
    throw Object.assign(new Error(message.replace(/ near '.*/s, "")), { code, sqlState });
  });
}

/** In a transaction, a rollback would undo an acquisition, and a paused process would keep the row locked. */
async function checkSession(connection: PoolConnection): Promise<void> {
  const { serverStatus } = Object(await send(connection, "DO 0"));
  if (!(serverStatus & Status.autocommit))
    throw unusable("autocommit is off on this connection", `${OWN_POOL}, with "SET autocommit = 1" on each connection`);
  if (serverStatus & Status.inTransaction)
    throw unusable("a connection was returned to the pool with an open transaction", OWN_POOL);
}

/** The server may drop the connection instead of reporting that a statement is too large. */
async function checkSize(connection: PoolConnection, sql: string): Promise<void> {
  const [{ size }] = (await send(connection, "SELECT @@max_allowed_packet AS size LIMIT 1")) as [{ size: string }];
  // The margin is for the packet's header and a database name that is not ASCII.
  if (sql.length + 256 < Number(size)) return;
  throw new AdapterError(`the row of this lock is too large for max_allowed_packet (${size} bytes)`, {
    hint: "Use a smaller result, or raise max_allowed_packet to more than twice its size",
    kind: "too-large",
    definitive: true,
  });
}

/** MySQL has no RETURNING, so the outcome of a write is the number of affected rows. */
function rowsOf(result: unknown): unknown[] {
  if (!Array.isArray(result)) return Object(result).affectedRows ? [{ outcome: "written" }] : [];
  if (!/^(0|OFF)$/.test(result[0]?.read_only ?? "0"))
    throw Object.assign(new Error("the server is read-only"), { code: "ER_READ_ONLY_MODE" });
  return result;
}
