// What pg leaves to whoever takes a connection from its pool, and what query builders do not do.
import { surviveErrors } from "./clients.ts";

type Send = (...args: unknown[]) => Promise<{ command?: string }>;

export interface PgConnection {
  query: Send;
  release(isBroken: boolean): void;
}

export interface PgPool {
  connect(done: (error: unknown, connection: PgConnection) => void): void;
}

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

interface Loan<Connection> {
  lent: Connection;
  /** Whether PostgreSQL has confirmed a commit or a rollback. */
  hasEnded(): boolean;
}

const ENDED =
  "This transaction has ended. Await its statements in the callback. Remove a COMMIT or ROLLBACK from them, or run them under the lock without transaction().";

/** The error of a statement that would run unguarded. */
export const ended = (): Error => Object.assign(new Error(ENDED), { code: "HF002" });

/** A text as Kysely takes it. */
export const compiled = (sql: string): object => ({
  sql,
  parameters: [],
  queryId: { queryId: "holdfast" },
  query: { kind: "RawNode", sqlFragments: [sql], parameters: [] },
});

/**
 * Lends a connection for one transaction: it refuses statements after the commit or the rollback. When one branch of a
 * Promise.all fails, the others go on, and their statements would run unguarded.
 */
function lend<Connection extends object>(connection: Connection, method: keyof Connection): Loan<Connection> {
  let state: "open" | "ending" | "ended" = "open";
  const send: Send = (statement, ...more) => {
    const { text, sql } = Object(statement);
    const isEnd = /^(commit|rollback)$/i.test(text ?? sql ?? statement);
    if (!isEnd && state !== "open") return Promise.reject(ended());
    const reply = (connection[method] as Send)(statement, ...more);
    if (!isEnd) return reply;
    state = "ending";
    return reply?.then((result) => {
      state = "ended";
      return result;
    });
  };
  function get(_: unknown, key: string | symbol): unknown {
    // A callback that releases it out of habit would give an open transaction to the pool's next user.
    if (key === "release") return () => {};
    const member = key === method ? send : Reflect.get(connection, key);
    // A proxy lacks the private fields.
    return typeof member === "function" ? member.bind(connection) : member;
  }
  return { lent: new Proxy<Connection>(connection, { get }), hasEnded: () => state === "ended" };
}

/** Lends a connection of the pool, and closes it afterwards if its transaction may still be open. */
export async function borrow(pool: PgPool, work: (lent: PgConnection) => Promise<unknown>): Promise<unknown> {
  const connection = await new Promise<PgConnection>((resolve, reject) =>
    // Not by the pool's promise: a cut that comes with the end of the login is emitted before that resolves.
    pool.connect((error, connection) => {
      surviveErrors(connection);
      return error ? reject(error) : resolve(connection);
    }),
  );
  const { lent, hasEnded } = lend(connection, "query");
  try {
    return await work(lent);
  } finally {
    connection.release(!hasEnded());
  }
}

/** Does for Kysely's connection what `borrow` does for pg's. */
export async function protect(kysely: BoundKysely): Promise<void> {
  const executor = kysely.getExecutor();
  const provide = executor.provideConnection.bind(executor);
  executor.provideConnection = (use) => provide((connection) => use(lend(connection, "executeQuery").lent));
  await provide(surviveErrorsBehind);
}

const probed = new WeakSet<KyselyConnection>();

/**
 * Kysely keeps pg's client in a private field, and does not listen for its errors. So a probe goes the way of a statement:
 * pg takes it for a cursor that failed to start, and shows it the client's wire. Other drivers take it for a text.
 */
async function surviveErrorsBehind(connection: KyselyConnection): Promise<void> {
  if (probed.has(connection)) return;
  probed.add(connection);
  const text = "SELECT 1";
  const probe = Object.assign(Object(text), {
    text,
    // pg-native shows its client to `submit`, and goes on only after this state.
    state: "error",
    submit(to: unknown) {
      surviveErrors(to);
      return new Error("a probe is not sent");
    },
    handleError(_: Error, wire: Wire) {
      surviveCut(wire);
      probe.callback(null, { rows: [] });
    },
    // pg puts the end of its query_timeout here, and tracers that of their span.
    callback() {},
  });
  await connection.executeQuery(compiled(probe)).catch(() => {});
}

/** A client without a listener throws the error of a cut, within these events of its wire. The next statement reports it. */
function surviveCut(wire: Wire): void {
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
