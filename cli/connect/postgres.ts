import type { Wakeups } from "holdfast";
import { database, pgOptions } from "holdfast/database";
import type pg from "pg";
import type postgres from "postgres";
import { orUsageError } from "../exits.ts";
import type { PostgresConnection } from "./connection.ts";
import { addressParts } from "./database-address.ts";
import { loadDriver } from "./drivers.ts";
import type { Server } from "./servers.ts";
import { withTimeout } from "./timeout.ts";

const READ_ONLY_TRANSACTION = "25006";

/** A pool from either driver. It connects on the first query. */
export interface Pool {
  client: object;
  query(text: string, values?: string[]): Promise<unknown[]>;
  end(): Promise<void>;
}

function createPgPool(driver: typeof pg, url: string, timeout: number): Pool {
  const client = new driver.Pool({
    ...pgOptions,
    connectionString: url,
    connectionTimeoutMillis: timeout,
    // After a timeout, the pool replaces the unresponsive connection.
    query_timeout: timeout,
    // Keep the connection open between renewals, because a server at its connection limit would refuse a new one.
    idleTimeoutMillis: 0,
    // The session decides when the process ends, as with every other driver.
    allowExitOnIdle: false,
    // With a long TTL, a NAT would otherwise forget that connection.
    keepAlive: true,
    keepAliveInitialDelayMillis: 30_000,
    application_name: "holdfast",
  });
  return { client, query: async (text, values) => (await client.query(text, values)).rows, end: () => client.end() };
}

function createPostgresJsPool(driver: typeof postgres, url: string, timeout: number): Pool {
  let canceledWaits = 0;
  const sql = driver(url, {
    // Two, so that a renewal does not have to wait behind a hung query.
    max: 2,
    connect_timeout: timeout / 1000,
    query_timeout: timeout / 1000,
    // In seconds. The default grows to 20, which may be longer than the TTL.
    backoff: (retries) => Math.min(retries * 0.05, 0.5),
    // A connection pooler may not support prepared statements.
    prepare: false,
    // Some versions of PgBouncer and Supavisor lose the responses to pipelined statements.
    max_pipeline: 1,
    // No statement needs array types, and version 3 crashes if a pool ends while it is fetching them.
    fetch_types: false,
    // By default, notices go to stdout, where scripts read the token.
    onnotice({ routine, severity }) {
      // Unlike the message, these are not translated.
      if (routine === "SyncRepWaitForLSN" && severity === "WARNING") canceledWaits++;
    },
    connection: { application_name: "holdfast" },
  });

  // `query_timeout` cancels a commit's wait for a synchronous standby, and the statement then succeeds with a warning.
  // A warning does not name its statement, so all that are in flight fail.
  // This misses the warning if `client_min_messages` hides it.
  async function unsafe(text: string, values?: string[]): Promise<unknown[]> {
    const before = canceledWaits;
    const rows = await sql.unsafe(text, values);
    if (canceledWaits > before) throw new Error("the synchronous standby did not confirm a commit");
    return rows;
  }

  return { client: { ...sql, unsafe }, query: unsafe, end: () => sql.end({ timeout: 0 }) };
}

/**
 * Replaces a postgres.js pool after a read-only error. Unlike pg, that driver keeps a connection after an error, so it
 * would stay on a former primary.
 */
export function followSwitchovers(createPool: () => Pool): Pool {
  let pool = createPool();
  // A new pool would start again at the first host, which may be the former primary.
  if ((pool.client as postgres.Sql).options.host.length > 1) return pool;

  let statementsInFlight = 0;
  // Only the statement that was sent last counts, or a listing on a standby would log in again for each page.
  let latest = { wasReadOnly: false };
  let hasEnded = false;

  function replacePool(): void {
    if (hasEnded) return;

    pool.end().catch(() => {});
    pool = createPool();
  }

  async function query(text: string, values?: string[]): Promise<unknown[]> {
    // Reconnecting as late as possible gives the address time to move. Ending a pool fails its statements in flight.
    if (latest.wasReadOnly && statementsInFlight === 0) replacePool();

    const statement = { wasReadOnly: false };
    latest = statement;
    statementsInFlight++;
    try {
      return await pool.query(text, values);
    } catch (error) {
      statement.wasReadOnly = (error as { code?: string }).code === READ_ONLY_TRANSACTION;
      throw error;
    } finally {
      statementsInFlight--;
    }
  }

  function end(): Promise<void> {
    hasEnded = true;
    return pool.end();
  }

  const listen: postgres.Sql["listen"] = (...args) => (pool.client as postgres.Sql).listen(...args);
  return { client: { ...pool.client, unsafe: query, listen }, query, end };
}

/**
 * In libpq, `sslrootcert=system` means full verification against the default CAs. pg would look for a file named
 * "system", so this replaces it with the `sslmode` that means the same to both drivers.
 */
function translateSystemCa(url: string): string {
  const { query } = addressParts(url);
  const parameters = query.slice(1).split("&");
  if (!parameters.includes("sslrootcert=system")) return url;

  const others = parameters.filter((parameter) => !/^ssl(rootcert|mode)=/.test(parameter));
  return `${url.slice(0, -query.length)}?${[...others, "sslmode=verify-full"].join("&")}`;
}

/** Connects with the project's own pg or postgres.js. */
export async function connectPostgres(server: Server, timeout: number): Promise<PostgresConnection> {
  const { from, table } = server;
  const url = translateSystemCa(server.url);
  const createPool = await loadDriver({
    pg: (driver: typeof pg) => () => createPgPool(driver, url, timeout),
    postgres: (driver: typeof postgres) => () => followSwitchovers(() => createPostgresJsPool(driver, url, timeout)),
  });

  const pool = orUsageError(createPool, (reason) => `the driver rejected the URL in ${from}: ${reason}.`);
  const { wakeups, ...transport } = orUsageError(
    () => database(pool.client, { table }),
    (reason) =>
      table === undefined ? reason : `invalid --table ${JSON.stringify(table)}: expected "schema.table" in lowercase.`,
  );

  return {
    server,
    transport: { ...transport, advice: "Check that the database is running and the URL is correct" },
    ready: async () => void (await withTimeout(timeout, pool.query("SELECT 1"))),
    query: async <Row>(text: string, ...values: string[]) =>
      withTimeout(timeout, pool.query(text, values) as Promise<Row[]>),
    wakeups: wakeups as Wakeups,
    close: () => void pool.end().catch(() => {}),
  };
}
