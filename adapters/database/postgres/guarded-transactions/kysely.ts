import { ignoreErrorEvents, lendForTransaction, type SendStatement } from "./pg.ts";

/** Kysely, bound to one connection. */
export interface BoundKysely {
  getExecutor(): { provideConnection(use: (connection: KyselyConnection) => unknown): Promise<unknown> };
}

interface KyselyConnection {
  executeQuery: SendStatement;
}

/** Forwards server messages and socket events to a pg client. */
interface PgProtocolEmitter {
  emit(event: string, ...args: unknown[]): boolean;
}

/** Wraps raw SQL as a compiled Kysely query. */
export const toCompiledQuery = (sql: string): object => ({
  sql,
  parameters: [],
  queryId: { queryId: "holdfast" },
  query: { kind: "RawNode", sqlFragments: [sql], parameters: [] },
});

/** Does for Kysely's connection what `withPooledConnection` does for pg's. */
export async function confineKyselyConnection(kysely: BoundKysely): Promise<void> {
  const executor = kysely.getExecutor();
  const provide = executor.provideConnection.bind(executor);
  executor.provideConnection = (use) =>
    provide((connection) => use(lendForTransaction(connection, "executeQuery").lent));
  await provide(ignoreHiddenClientErrors);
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

/**
 * When the connection drops, a client without an error listener throws from these events. The next statement reports
 * the error.
 */
function surviveDisconnect(wire: PgProtocolEmitter): void {
  const emit = wire.emit.bind(wire);
  wire.emit = (event, ...args) => {
    try {
      return emit(event, ...args);
    } catch (error) {
      if (!["error", "errorMessage", "end"].includes(event)) throw error;
      return true;
    }
  };
}
