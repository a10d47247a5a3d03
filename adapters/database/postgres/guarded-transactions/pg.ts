// The connection handling that pg leaves to users of its pool, and that query builders omit.

import { transactionEndedError } from "./errors.ts";

export type SendStatement = (...args: unknown[]) => Promise<{ command?: string }>;

export interface PgConnection {
  query: SendStatement;
  release(isBroken: boolean): void;
}

export interface PgPool {
  connect(done: (error: unknown, connection: PgConnection) => void): void;
}

export interface LentConnection<Connection> {
  lent: Connection;
  /** Whether PostgreSQL has confirmed a commit or a rollback. */
  hasEnded(): boolean;
}

/** A tracer may add comments around the statement. */
const COMMENTS = String.raw`(?:\s|/\*(?:(?!\*/)[^])*\*/|--.*(?:\n|$))*`;
const END_STATEMENT = /* @__PURE__ */ new RegExp(`^${COMMENTS}(?:commit|rollback)${COMMENTS}$`, "i");

const ignore = () => {};

/** pg emits an error when a connection drops, which crashes the process unless someone listens. The next statement reports it. */
export function ignoreErrorEvents(emitter: unknown): void {
  Object(emitter).off?.("error", ignore).on("error", ignore);
}

/**
 * Wraps a connection for one transaction, and rejects statements after the commit or rollback. When one branch of a
 * Promise.all fails, the others continue, and their statements would run unguarded.
 */
export function lendForTransaction<Connection extends object>(
  connection: Connection,
  method: keyof Connection,
): LentConnection<Connection> {
  let state: "open" | "ending" | "ended" = "open";
  const send: SendStatement = (statement, ...more) => {
    const { text, sql } = Object(statement);
    const isEnd = END_STATEMENT.test(text ?? sql ?? statement);
    if (!isEnd && state !== "open") return Promise.reject(transactionEndedError());

    const reply = (connection[method] as SendStatement)(statement, ...more);
    if (!isEnd) return reply;

    state = "ending";
    return reply?.then((result) => {
      state = "ended";
      return result;
    });
  };

  function get(_: unknown, key: string | symbol): unknown {
    // A callback that releases the connection out of habit would give an open transaction to the pool's next user.
    if (key === "release") return () => {};
    const member = key === method ? send : Reflect.get(connection, key);
    // Methods are bound to the connection because the proxy lacks its private fields.
    return typeof member === "function" ? member.bind(connection) : member;
  }

  return { lent: new Proxy<Connection>(connection, { get }), hasEnded: () => state === "ended" };
}

/** Checks out a connection from the pool, and closes it afterwards if its transaction may still be open. */
export async function withPooledConnection(
  pool: PgPool,
  work: (lent: PgConnection) => Promise<unknown>,
): Promise<unknown> {
  const connection = await new Promise<PgConnection>((resolve, reject) =>
    // Uses a callback because, if the connection drops right after authentication, pg emits the error before the pool's
    // promise would resolve.
    pool.connect((error, connection) => {
      ignoreErrorEvents(connection);
      return error ? reject(error) : resolve(connection);
    }),
  );

  const { lent, hasEnded } = lendForTransaction(connection, "query");
  try {
    return await work(lent);
  } finally {
    connection.release(!hasEnded());
  }
}
