// What pg leaves to whoever takes a connection from its pool, and what query builders do not do.
import { surviveErrors } from "./clients.ts";

type Send = (...args: unknown[]) => Promise<{ command?: string }>;

export interface PgConnection {
  query: Send;
  release(isBroken: boolean): void;
}

export interface PgPool {
  connect(): Promise<PgConnection>;
  Client?: { prototype: PgConnection };
}

/** Kysely, bound to one connection. */
export interface BoundKysely {
  getExecutor(): { provideConnection(use: (connection: KyselyConnection) => unknown): Promise<unknown> };
}

interface KyselyConnection {
  executeQuery: Send;
}

interface Loan<Connection> {
  lent: Connection;
  /** Whether PostgreSQL has confirmed a commit or a rollback. */
  hasEnded(): boolean;
}

const ENDED =
  "This transaction has ended. Await its statements in the callback, and send no COMMIT before the last one.";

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
    if (!isEnd && state !== "open") return Promise.reject(Object.assign(new Error(ENDED), { code: "HF002" }));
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
  const connection = await pool.connect();
  surviveErrors(connection);
  const { lent, hasEnded } = lend(connection, "query");
  try {
    return await work(lent);
  } finally {
    connection.release(!hasEnded());
  }
}

/** Does for Kysely's connection what `borrow` does for pg's. `locksClient` brings the class of pg's connections. */
export async function protect(kysely: BoundKysely, locksClient: Partial<PgPool>): Promise<void> {
  const executor = kysely.getExecutor();
  const provide = executor.provideConnection.bind(executor);
  executor.provideConnection = (use) => provide((connection) => use(lend(connection, "executeQuery").lent));
  const pg = locksClient.Client?.prototype;
  if (pg) await provide((connection) => surviveErrorsBehind(connection, pg));
}

const surviving = new WeakSet<KyselyConnection>();

/**
 * Kysely keeps pg's connection in a private field, and does not listen for its errors. Only pg's own `query` gets to see
 * it, so that is replaced for one synchronous call.
 */
function surviveErrorsBehind(connection: KyselyConnection, pg: PgConnection): unknown {
  if (surviving.has(connection)) return undefined;
  surviving.add(connection);
  const { query } = pg;
  pg.query = function (...args) {
    surviveErrors(this);
    return query.apply(this, args);
  };
  try {
    return connection.executeQuery(compiled("SELECT 1"));
  } finally {
    pg.query = query;
  }
}
