import { codeOf } from "../../errors.ts";
import { ignoreErrorEvents, type PgProtocolEmitter, surviveDisconnect } from "../error-events.ts";
import { ABORTED_CODE } from "./errors.ts";
import { isCommit, Loan, type Reply, withMethods } from "./loan.ts";

/** Kysely, bound to one connection. */
export interface BoundKysely {
  getExecutor(): { provideConnection(use: (connection: KyselyConnection) => unknown): Promise<unknown> };
}

interface CompiledQuery extends Record<string, unknown> {
  sql: string;
}

interface KyselyConnection {
  executeQuery(query: CompiledQuery, ...more: unknown[]): Promise<Reply>;
  streamQuery(query: CompiledQuery, ...more: unknown[]): unknown;
}

export const toCompiledQuery = (sql: string): CompiledQuery => ({
  sql,
  parameters: [],
  queryId: { queryId: "holdfast" },
  query: { kind: "RawNode", sqlFragments: [sql], parameters: [] },
});

/** Does for Kysely's connection what `withPooledConnection` does for pg's. */
export async function withKyselyConnection(kysely: BoundKysely, transaction: () => Promise<unknown>): Promise<unknown> {
  const loan = new Loan();
  const executor = kysely.getExecutor();
  const provide = executor.provideConnection.bind(executor);
  executor.provideConnection = (use) => provide((connection) => use(lendConnection(connection, loan)));

  await provide(ignoreHiddenClientErrors);
  return loan.run(transaction);
}

function lendConnection(connection: KyselyConnection, loan: Loan): KyselyConnection {
  const send = withCommitOutcome(connection);

  function executeQuery(query: CompiledQuery, ...more: unknown[]): Promise<Reply> {
    if (loan.allows(query.sql)) return send(query, ...more);
    return loan.intercept(query.sql, () => send(query, ...more));
  }

  function streamQuery(query: CompiledQuery, ...more: unknown[]): unknown {
    if (!loan.allows(query.sql)) throw loan.refuse(query.sql);
    return connection.streamQuery(query, ...more);
  }

  return withMethods(connection, { executeQuery, streamQuery });
}

/**
 * Most of Kysely's drivers do not report that a COMMIT has rolled back. So unless every statement has succeeded, this
 * asks PostgreSQL first. A failure alone proves nothing, because the callback may have rolled back to a savepoint.
 */
function withCommitOutcome(connection: KyselyConnection): KyselyConnection["executeQuery"] {
  let unconfirmedStatements = 0;

  return async (query, ...more) => {
    if (unconfirmedStatements > 0 && isCommit(query.sql)) {
      const errorCode = await connection.executeQuery(toCompiledQuery("SELECT 1")).then(() => undefined, codeOf);
      const reply = await connection.executeQuery(query, ...more);
      return errorCode === ABORTED_CODE ? { ...reply, command: "ROLLBACK" } : reply;
    }

    unconfirmedStatements++;
    const reply = await connection.executeQuery(query, ...more);
    unconfirmedStatements--;
    return reply;
  };
}

const probedConnections = new WeakSet<KyselyConnection>();

/**
 * Kysely keeps the pg client in a private field and does not listen for its errors, so this sends a probe as a
 * statement. pg treats the probe as a cursor that failed to start, and passes it the client's wire. Other drivers just
 * run its SQL.
 */
async function ignoreHiddenClientErrors(connection: KyselyConnection): Promise<void> {
  if (probedConnections.has(connection)) return;
  probedConnections.add(connection);

  const text = "SELECT 1";
  const probe = Object.assign(Object(text), {
    text,
    // pg-native passes its client to `submit`, and sends the next statement only if the probe has this state.
    state: "error",
    submit(to: unknown) {
      ignoreErrorEvents(to);
      return new Error("a probe is not sent");
    },
    handleError(_: Error, wire: PgProtocolEmitter) {
      surviveDisconnect(wire);
      probe.callback(null, { rows: [] });
    },
    // pg wraps this function to clear the timer of query_timeout.
    callback() {},
  });

  await connection.executeQuery(toCompiledQuery(probe)).catch(() => {});
}
