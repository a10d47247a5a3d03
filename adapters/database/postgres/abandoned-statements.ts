import { AdapterError } from "../../../src/backend/adapter-error.ts";
import { isDroppedConnection } from "../../support/dropped-connection.ts";
import { codeOf } from "../errors.ts";
import { limitConcurrency, type Query } from "../query.ts";
import { parseRows, pickColumns } from "../results.ts";
import { hasFinalSqlState } from "./errors.ts";

/** A statement that got no response, so PostgreSQL may still be running it. Times are from `performance.now()`. */
interface Statement {
  text: string;
  /** The key of its row, or those of a shared statement's rows. */
  key: string | undefined;
  sentAt: number;
  failedAt: number;
}

/** Leaves out sessions that wait for their client, because they can outlive a broken connection for hours. */
const SELECT_RUNNING = `SELECT query AS text, (extract(epoch FROM now() - query_start) * 1000)::text AS age,
  coalesce(wait_event, 'CPU') AS event
FROM pg_stat_activity
WHERE datname = current_database() AND state = 'active' AND wait_event_type IS DISTINCT FROM 'Client'`;

/** How many characters identify a statement. PostgreSQL truncates the text, and a tracer may add comments around it. */
const TEXT_PREFIX_LENGTH = 80;

/** How far the server's clock may drift from ours during a statement, in milliseconds. */
const MAX_CLOCK_DRIFT = 1000;

/** A connection that drops sooner than this, in milliseconds, was already dead. Later, a proxy may have given up. */
const DEAD_WITHIN = 1000;

/** The SQLSTATE classes of a server that does not show `pg_stat_activity`. */
const ACTIVITY_HIDDEN_SQLSTATE = /^(42|0A)/;

/** Whether the server may still be running a statement that failed after `elapsed` milliseconds. */
function mayStillRun(error: unknown, elapsed: number): boolean {
  if (hasFinalSqlState(error)) return false;
  // A dead connection delivered nothing, and the same statement from a concurrent call would be mistaken for this one.
  if (isDroppedConnection(error)) return elapsed >= DEAD_WITHIN;
  return true;
}

/**
 * Stops a pool from filling a stalled server with sessions. A pool replaces a connection that times out, but the session
 * stays for as long as its statement hangs. So nothing more is sent until the server has finished those statements.
 * Canceling them instead would complete a commit that its synchronous standby has not confirmed.
 */
export class AbandonedStatements {
  readonly #send: Query;
  /** Each statement, with what its session was last seen waiting for. */
  readonly #statements = new Map<Statement, string>();
  /** Statements queue here, because those in the pool's own queue could not be stopped. */
  readonly query: Query;

  constructor(send: Query, connections: number) {
    this.#send = send;
    this.query = limitConcurrency(connections, (text, values) => this.#run(text, values));
  }

  async #run(text: string, values: string[]): Promise<unknown> {
    const [key] = values;
    if (this.#statements.size) {
      await this.#forgetFinished();
      this.#rejectIfStalled(key);
    }

    const sentAt = performance.now();
    try {
      return await this.#send(text, values);
    } catch (error) {
      const failedAt = performance.now();
      if (mayStillRun(error, failedAt - sentAt)) this.#statements.set({ text, key, sentAt, failedAt }, "");
      throw error;
    }
  }

  /** A pooler hides the ID of a session, so a statement is recognized by its text and by when it began. */
  async #forgetFinished(): Promise<void> {
    const statements = [...this.#statements.keys()];
    const askedAt = performance.now();
    const rows = await this.#send(SELECT_RUNNING, []).catch((error) =>
      ACTIVITY_HIDDEN_SQLSTATE.test(codeOf(error)) ? [] : Promise.reject(error),
    );
    const sessions = parseRows(rows).map((row) => pickColumns(row, "text", "age", "event").map(String));

    for (const statement of statements) {
      const [youngest, oldest] = [askedAt - statement.failedAt, performance.now() - statement.sentAt + MAX_CLOCK_DRIFT];
      const opening = statement.text.slice(0, TEXT_PREFIX_LENGTH);
      const [, , event] =
        sessions.find(([text = "", age]) => {
          return text.includes(opening) && Number(age) >= youngest && Number(age) <= oldest;
        }) ?? [];
      if (event) this.#statements.set(statement, event);
      else this.#statements.delete(statement);
    }
  }

  /** While only one row hangs, perhaps because somebody has locked it, the other locks keep working. */
  #rejectIfStalled(key: string | undefined): void {
    const keys = new Set([...this.#statements.keys()].map((statement) => statement.key));
    if (keys.size < 2 && !keys.has(key)) return;

    const event = [...this.#statements.values()].find(Boolean) ?? "unknown";
    throw new AdapterError(`earlier statements timed out and are still running (wait event: ${event})`, {
      hint: "Check the database's synchronous standbys and disk, and look for a transaction that has locked the lock table",
    });
  }
}
