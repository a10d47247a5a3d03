import { lend, type Send, surviveErrors } from "./connections.ts";

/** Kysely, bound to one connection. */
export interface BoundKysely {
  getExecutor(): { provideConnection(use: (connection: KyselyConnection) => unknown): Promise<unknown> };
}

interface KyselyConnection {
  executeQuery: Send;
}

/** Passes the server's messages and the socket's events on to a client of pg. */
interface Wire {
  emit(event: string, ...args: unknown[]): boolean;
}

/** A text as Kysely takes it. */
export const compiled = (sql: string): object => ({
  sql,
  parameters: [],
  queryId: { queryId: "holdfast" },
  query: { kind: "RawNode", sqlFragments: [sql], parameters: [] },
});

/** Does for Kysely's connection what `borrow` does for pg's. */
export async function protect(kysely: BoundKysely): Promise<void> {
  const executor = kysely.getExecutor();
  const provide = executor.provideConnection.bind(executor);
  executor.provideConnection = (use) => provide((connection) => use(lend(connection, "executeQuery").lent));
  await provide(surviveErrorsBehind);
}

const probed = new WeakSet<KyselyConnection>();

/**
 * Kysely keeps pg's client in a private field, and does not listen for its errors. So this sends a probe as a statement.
 * pg takes the probe for a cursor that failed to start, and passes the client's wire to it. Other drivers run its text.
 */
async function surviveErrorsBehind(connection: KyselyConnection): Promise<void> {
  if (probed.has(connection)) return;
  probed.add(connection);
  const text = "SELECT 1";
  const probe = Object.assign(Object(text), {
    text,
    // pg-native passes its client to `submit`, and sends the next statement only if the probe has this state.
    state: "error",
    submit(to: unknown) {
      surviveErrors(to);
      return new Error("a probe is not sent");
    },
    handleError(_: Error, wire: Wire) {
      surviveDisconnect(wire);
      probe.callback(null, { rows: [] });
    },
    // pg wraps this function to clear the timer of query_timeout.
    callback() {},
  });
  await connection.executeQuery(compiled(probe)).catch(() => {});
}

/** A client without a listener throws the error of a cut, within these events of its wire. The next statement reports it. */
function surviveDisconnect(wire: Wire): void {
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
