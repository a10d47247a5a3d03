import { database } from "holdfast/database";
import { orUsage } from "../exits.ts";
import type { Connection } from "./connection.ts";
import { loadDriver } from "./drivers.ts";
import type { Server } from "./servers.ts";
import { withTimeout } from "./timeout.ts";

/** Connects with the project's own pg or postgres.js. */
export async function connectPostgres(server: Server, timeout: number): Promise<Connection> {
  const { url, from, table } = server;
  const poolOf = await loadDriver();
  const pool = orUsage(
    () => poolOf(url, timeout),
    (reason) => `the driver rejected the URL in ${from}: ${reason}.`,
  );
  const transport = orUsage(
    () => database(pool.client, { table, wakeups: false }),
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
    close: () => void pool.end().catch(() => {}),
  };
}
