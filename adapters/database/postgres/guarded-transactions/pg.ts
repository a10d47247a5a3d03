// The connection handling that pg leaves to users of its pool, and that query builders omit.

import { ignoreErrorEvents } from "../error-events.ts";
import { Loan, type Reply, withMethods } from "./loan.ts";

export interface PgConnection {
  query(...args: unknown[]): Promise<Reply>;
  release(isBroken: boolean): void;
}

export interface PgPool {
  connect(done: (error: unknown, connection: PgConnection) => void): void;
}

type QueryCallback = (error: unknown, reply?: Reply) => void;

/** A statement as an object. A cursor or a stream also has `handleError`. */
interface PgQuery {
  text?: string;
  callback?: QueryCallback | undefined;
  handleError?(error: Error, wire: { sync(): void }): void;
}

const ignore = () => {};

/** Returns the callback's `tx`, whose `query` reports a refused statement wherever pg would report a failed one. */
function lendConnection(connection: PgConnection, loan: Loan): PgConnection {
  function query(statement: unknown, ...more: unknown[]): unknown {
    const config: PgQuery = typeof statement === "string" ? { text: statement } : (statement ?? {});
    const { text = "" } = config;
    const send = () => connection.query(statement, ...more);
    if (loan.allows(text)) return send();

    const callback = [...more, config.callback].find((value): value is QueryCallback => typeof value === "function");
    if (config.handleError) return refuseQueryObject(config, callback, loan.refuse(text));
    if (!callback) return loan.intercept(text, send);

    loan.intercept(text, () => connection.query(text)).then((reply) => callback(null, reply), callback);
    return undefined;
  }

  // A callback that releases the connection out of habit would give an open transaction to the pool's next user.
  return withMethods(connection, { query, release: ignore });
}

function refuseQueryObject(query: PgQuery, callback: QueryCallback | undefined, error: Error): PgQuery {
  query.callback ??= callback;
  // The caller has yet to add its listeners. The wire is a stub because the real one may have another user.
  queueMicrotask(() => query.handleError?.(error, { sync: ignore }));
  return query;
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

  const loan = new Loan();
  try {
    return await loan.run(() => work(lendConnection(connection, loan)));
  } finally {
    connection.release(!loan.hasEnded);
  }
}
