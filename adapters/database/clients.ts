import type { Wakeups } from "../../src/api/transport.ts";
import { unusable } from "../support/unusable.ts";
import { hexOf } from "./dialect.ts";
import { codeOf, isBusy } from "./errors.ts";
import { type Listening, type Notifying, overPg, overPostgresJs } from "./notifications.ts";

/** Runs one statement, and resolves to its rows. */
export type Query = (text: string, values: string[]) => Promise<unknown[]>;

/** What the adapter needs of a client. */
export interface Client {
  speaks: "postgres" | "sqlite";
  query: Query;
  wakeups?: Wakeups | undefined;
  /** Whether it belongs to one process or one request. A binding or a client over HTTP may serve all requests of a Worker. */
  sharesProcess?: boolean;
  connections?: number;
}

/** The members of all clients. Each has a few of them. */
interface Members extends Listening, Notifying {
  query(statement: string | object, values?: string[]): Promise<{ rows: unknown[] }>;
  unsafe(text: string, values: string[], options: { prepare: boolean }): Promise<unknown[]>;
  execute(statement: { sql: string; args: string[] }): Promise<{ rows: unknown[] }>;
  executeMultiple(text: string): Promise<unknown>;
  reconnect?(): unknown;
  protocol?: string;
  prepare(text: string): {
    bind(...values: string[]): { all(): Promise<{ results: unknown[] }> };
    all(...values: string[]): unknown[];
    run(): unknown;
  };
  getTransactionStatus?(): string | null;
  isTransaction?: boolean;
  inTransaction?: boolean;
}

const OWN = "Give the locks a client of their own, such as new Pool({ max: 2 }) of pg";

/** Returns a check of whether a client has all of the named methods. */
export function methodCheck(client: unknown): (...methods: string[]) => boolean {
  return (...methods) => methods.every((method) => typeof Object(client)[method] === "function");
}

/** Tells clients apart by their methods. */
export function clientOf(given: object): Client {
  const client = given as Members;
  const has = methodCheck(given);
  if (has("escapeId")) throw new TypeError("database() does not support MySQL. Use PostgreSQL, SQLite or Redis.");
  if (has("authenticate")) throw new TypeError(`database() does not support Sequelize. ${OWN}.`);
  if (has("parallelize") || has("getDatabaseInstance"))
    throw new TypeError(
      "database() does not support the package sqlite3. Open the file with node:sqlite or better-sqlite3.",
    );
  if (has("savepoint") || has("rollback") || has("release"))
    throw new TypeError(`database() takes no transaction, and no connection from a pool. ${OWN}.`);
  if (has("select") || has("selectFrom") || has("$transaction"))
    throw new TypeError(`database() takes no query builder: that is for store.transaction(). ${OWN}.`);
  if (has("prepare", "batch"))
    return {
      speaks: "sqlite",
      query: async (text, values) =>
        (
          await client
            .prepare(text)
            .bind(...values)
            .all()
        ).results,
    };
  if (has("prepare")) return { speaks: "sqlite", query: alone(client, overFile(client)), sharesProcess: true };
  if (has("executeMultiple") && client.protocol === "file")
    return { speaks: "sqlite", query: oneAtATime(overLibsqlFile(client)), sharesProcess: true };
  if (has("execute", "batch"))
    return { speaks: "sqlite", query: async (sql, args) => (await client.execute({ sql, args })).rows };
  if (has("begin", "unsafe")) {
    // A client with `prepare: false` prepares nothing all the same.
    const query: Query = async (text, values) => client.unsafe(text, values, { prepare: values.length > 0 });
    return {
      speaks: "postgres",
      query,
      sharesProcess: true,
      connections: Object(client.options).max,
      wakeups: has("listen") ? overPostgresJs(client, query) : undefined,
    };
  }
  if (!has("query")) throw new TypeError(`database() takes a client of PostgreSQL or SQLite, not its address. ${OWN}.`);
  surviveErrors(client);
  if (has("Client")) {
    const query = overPool(client);
    return {
      speaks: "postgres",
      query,
      sharesProcess: true,
      connections: Object(client.options).max,
      wakeups: overPg(client, query),
    };
  }
  // Neon over HTTP resolves to the rows themselves.
  const query: Query = (text, values) => client.query(text, values).then((result) => result.rows ?? result);
  // pg has deprecated its own queue of a single connection's statements.
  if (has("escapeLiteral")) return { speaks: "postgres", query: oneAtATime(alone(client, query)), sharesProcess: true };
  return { speaks: "postgres", query: alone(client, query) };
}

const ignore = () => {};

/** pg emits an error when a connection is cut, which ends the process if nobody listens. The next statement reports it. */
export function surviveErrors(emitter: unknown): void {
  Object(emitter).off?.("error", ignore).on("error", ignore);
}

/** Refuses while the program has a transaction open on this connection: its rollback would undo a grant. */
function alone(client: Members, query: Query): Query {
  return async (text, values) => {
    if (client.isTransaction || client.inTransaction || /[TE]/.test(client.getTransactionStatus?.() ?? ""))
      throw unusable("a transaction is open on this connection", "Give the locks a connection of their own");
    return query(text, values);
  };
}

function oneAtATime(query: Query): Query {
  let last: Promise<unknown> = Promise.resolve();
  return (text, values) => {
    const rows = last.then(() => query(text, values));
    last = rows.then(ignore, ignore);
    return rows;
  };
}

/**
 * libSQL's `execute` does not reset a statement that found the file busy. From then on its connection holds on to the file's
 * locks, and reports writes as done that it has not committed. `executeMultiple` resets its statements.
 */
function overLibsqlFile(client: Members): Query {
  async function read(sql: string, args: string[]): Promise<unknown[]> {
    try {
      return (await client.execute({ sql, args })).rows;
    } catch (error) {
      if (isBusy(error)) await client.reconnect?.();
      throw error;
    }
  }
  async function write(text: string, [...values]: string[]): Promise<unknown[]> {
    // `executeMultiple` takes no values and returns no rows, so an overflow reports that no row has changed.
    const statement = text.replace(/\?/g, () => `CAST(x'${hexOf(values.shift() as string)}' AS text)`);
    try {
      await client.executeMultiple(`BEGIN IMMEDIATE; ${statement}; COMMIT; SELECT abs((1 << 63) + changes())`);
      return [{ outcome: "written" }];
    } catch (error) {
      if (/integer overflow/.test(`${error}`)) return [];
      throw error;
    }
  }
  return (text, values) => (text.startsWith("SELECT") ? read : write)(text, values);
}

/** node:sqlite, bun:sqlite and better-sqlite3. Only statements with values return rows. */
function overFile(client: Members): Query {
  return async (text, values) => (values.length ? client.prepare(text).all(...values) : [client.prepare(text).run()]);
}

/** After a failover connections may stay silent for minutes. The pool replaces them after so many milliseconds. */
const QUERY_TIMEOUT = 10_000;

/** Prepares its statements, as PostgreSQL needs longer to plan than to execute them; but not behind a pooler that cannot. */
function overPool(pool: Members): Query {
  let names: Map<string, string> | undefined = new Map();
  const query_timeout = Object(pool.options).query_timeout ?? QUERY_TIMEOUT;
  return async (text, values) => {
    if (names && !names.has(text)) {
      // Behind a pooler another process may have prepared another text on the same connection.
      const hash = [...text].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 2 ** 48, 0);
      names.set(text, `holdfast_${hash.toString(36)}`);
    }
    try {
      return (await pool.query({ name: names?.get(text), text, values, query_timeout })).rows;
    } catch (error) {
      if (!/26000|42P05|0A000/.test(codeOf(error))) throw error;
      names = undefined;
      return (await pool.query({ text, values, query_timeout })).rows;
    }
  };
}
