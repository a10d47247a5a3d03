import type { Wakeups } from "holdfast";
import { database } from "holdfast/database";
import { orUsage } from "../exits.ts";
import type { PostgresConnection } from "./connection.ts";
import { loadDriver } from "./drivers.ts";
import type { Server } from "./servers.ts";
import { withTimeout } from "./timeout.ts";

/** Connects with the project's own pg or postgres.js. */
export async function connectPostgres(server: Server, timeout: number): Promise<PostgresConnection> {
  const { url, from, table } = server;
  const poolOf = await loadDriver();
  const pool = orUsage(
    () => poolOf(url, timeout),
    (reason) => `the driver rejected the URL in ${from}: ${reason}.`,
  );
  const { wakeups, ...transport } = orUsage(
    () => database(pool.client, { table }),
    (reason) =>
      table === undefined ? reason : `invalid --table ${JSON.stringify(table)}: expected "schema.table" in lowercase.`,
  );
  return {
    server,
    // This process acquires a single lock, so there is no local waiter to hand it off to.
    transport: {
      ...transport,
      sharesProcess: false,
      advice: "Check that the database is running and the URL is correct",
    },
    ready: async () => withTimeout(timeout, pool.query("SELECT 1")),
    async query<Row>(text: string, ...values: string[]) {
      const rows = pool.query(text, values);
      await withTimeout(timeout, rows);
      return rows as Promise<Row[]>;
    },
    wakeups: wakeups as Wakeups,
    close: () => void pool.end().catch(() => {}),
  };
}
