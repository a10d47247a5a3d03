// The rules that make a statement safe on MySQL, whichever driver sends it. The conformance suite passes without them.
import { AdapterError } from "../../../src/backend/adapter-error.ts";
import { setupError } from "../../support/errors.ts";
import { withTimeLimit } from "../../support/timers.ts";
import { hexOf } from "../dialect.ts";
import { codeOf } from "../errors.ts";
import { type Client, limitConcurrency, type Query } from "../query.ts";
import { isReadOnly } from "./errors.ts";

export interface Driver {
  /** The default database of its connections. */
  database: string | undefined;
  /** The size of its pool. */
  connections: number;
  checkOut(): Promise<Session>;
}

/** A connection that nobody else uses until it is released or replaced. */
export interface Session {
  /** The same object whenever this connection is checked out. A new one is always safe. */
  connection: object;
  /** Whether nobody else can have used it since it was released with `isClean`. False is always safe. */
  isUntouched: boolean;
  /** Sends the SQL unchanged. A server's error must have its `sqlState`, and its name as `code`, such as ER_DUP_ENTRY. */
  send(sql: string): Promise<Result>;
  release(state: { isClean: boolean }): void;
  /** Closes the connection without waiting for the server. */
  replace(): void;
}

/** MySQL's response to a statement that returns no rows. */
type OkPacket = { affectedRows: number; serverStatus: number; warningStatus: number };

/** The rows of a SELECT, with every value read as UTF-8, or the fields of the server's OK packet. */
export type Result = Record<string, string>[] | OkPacket;

/** After a failover, connections can stay silent for minutes. They are replaced after this many milliseconds. */
const QUERY_TIMEOUT = 10_000;

/** The length in bytes up to which a statement is sent on a connection whose `max_allowed_packet` is unknown. */
const MAX_UNCHECKED_BYTES = 16_000;

/** The flags in `serverStatus`. */
const Status = { inTransaction: 1, autocommit: 2 } as const;

/**
 * Raises a warning if autocommit is off. The flag is not enough, because MySQL sets it on a new or reset connection even
 * if autocommit is off by default. A SELECT would take a second round trip, because its result has no flags.
 */
const SESSION_CHECK = "DO CAST(IF(@@autocommit, '1', 'autocommit is off') AS SIGNED)";

const OWN_POOL = "Give the locks a pool of their own";
const AUTOCOMMIT_ADVICE = `with "SET autocommit = 1" on each connection (in its "connection" event) and without "resetOnRelease". Do not turn autocommit on for the server or the application's pool, because ROLLBACK would then no longer undo writes made without BEGIN`;

export function createMysqlClient(driver: Driver): Client {
  // Not one limit for the pool, because after a failover, its new connections may have a lower one.
  const maxBytesByConnection = new WeakMap<object, number>();

  const query: Query = async (text, values) => {
    const session = await driver.checkOut();
    try {
      if (!session.isUntouched) await checkSession(session);
      const sql = inlineParameters(text, values);
      const maxBytes = maxBytesByConnection.get(session.connection) ?? MAX_UNCHECKED_BYTES;
      if (sql.length > maxBytes) maxBytesByConnection.set(session.connection, await checkSize(session, sql));
      const rows = rowsOf(await send(session, sql));
      session.release({ isClean: true });
      return rows;
    } catch (error) {
      if (needsNewConnection(error)) session.replace();
      else session.release({ isClean: false });

      // Another caller has inserted the row first, which is a conflict like an UPDATE that matches nothing.
      if (codeOf(error) === "ER_DUP_ENTRY") return [];
      throw error;
    }
  };

  const { database, connections } = driver;
  // Statements wait here, because the pool's own queue may be limited or disabled.
  return { dialect: "mysql", database, query: limitConcurrency(connections, query), sharesProcess: true, connections };
}

/**
 * Whether the connection has failed, or would keep refusing statements that a new one accepts: its server has become a
 * replica or left its cluster, or it logged in with an expired password. A pool keeps such a connection.
 */
function needsNewConnection(error: unknown): boolean {
  if (error instanceof AdapterError) return false;
  const { sqlState = "08" } = Object(error);
  return sqlState.startsWith("08") || isReadOnly(error) || codeOf(error) === "ER_MUST_CHANGE_PASSWORD";
}

/** Hex literals mean the same in every character set and SQL mode, and need no prepared statement. */
function inlineParameters(text: string, [...values]: string[]): string {
  return text.replace(/`[^`]*`|\?/g, (match) => (match === "?" ? `x'${hexOf(values.shift() as string)}'` : match));
}

function send(session: Session, sql: string): Promise<Result> {
  return withTimeLimit(session.send(sql), QUERY_TIMEOUT).catch((error) => {
    const { message, code, sqlState } = error;
    // Leave out the tokens: the driver's error has the statement, and the message of a syntax error quotes part of it.
    throw Object.assign(new Error(message.replace(/ near '.*/s, "")), { code, sqlState });
  });
}

/** In a transaction, a rollback would undo an acquisition, and a paused process would keep the row locked. */
async function checkSession(session: Session): Promise<void> {
  const packet = (await send(session, SESSION_CHECK)) as OkPacket | undefined;
  const { serverStatus = 0, warningStatus: warningCount = 0 } = packet ?? {};

  const isAutocommitOff = warningCount > 0 || !(serverStatus & Status.autocommit);
  if (isAutocommitOff) throw setupError("autocommit is off on this connection", `${OWN_POOL}, ${AUTOCOMMIT_ADVICE}`);
  if (serverStatus & Status.inTransaction) {
    throw setupError("a connection was returned to the pool with an open transaction", OWN_POOL);
  }
}

/** Resolves to the longest length that fits. The server may drop the connection instead of refusing a longer statement. */
async function checkSize(session: Session, sql: string): Promise<number> {
  const [{ size }] = (await send(session, "SELECT @@max_allowed_packet AS size LIMIT 1")) as [{ size: string }];
  // The margin is for the packet's header and a database name that is not ASCII.
  const maxBytes = Number(size) - 256;
  if (sql.length <= maxBytes) return maxBytes;
  throw new AdapterError(`the row of this lock is too large for max_allowed_packet (${size} bytes)`, {
    hint: "Use a smaller result, or raise max_allowed_packet to more than twice its size",
    kind: "too-large",
    definitive: true,
  });
}

const isOn = (variable: string): boolean => variable !== "0" && variable !== "OFF";

/** MySQL has no RETURNING, so a write gets an outcome for each affected row. */
function rowsOf(result: Result): unknown[] {
  if (!Array.isArray(result)) return Array.from({ length: result.affectedRows }, () => ({ outcome: "written" }));

  const { read_only = "0", innodb_read_only = "0" } = result[0] ?? {};
  if (isOn(read_only) || isOn(innodb_read_only)) {
    throw Object.assign(new Error("the server is read-only"), { code: "ER_READ_ONLY_MODE" });
  }
  return result;
}
