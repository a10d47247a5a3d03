import { rowKeyOf } from "../../adapters/database/row-key.ts";
import type { PostgresConnection } from "../connect/connection.ts";
import { examineDatabase, skippedTrial } from "./database.ts";
import type { CheckOptions, Examination, Finding } from "./findings.ts";
import { checkServer } from "./postgres-server.ts";
import { checkTable, tableOf } from "./postgres-table.ts";
import { timing } from "./timing.ts";
import { trial } from "./trial.ts";

const NOW = "SELECT (extract(epoch FROM clock_timestamp()) * 1000)::float8 AS now";

/** Both drivers copy the severity from the server's response. With any other than ERROR, the connection has failed. */
function isServerError(error: unknown): boolean {
  return Object(error).severity === "ERROR";
}

/** Checks the server and the lock table, and acquires test locks if that creates no table and leaves no row. */
export function examinePostgres(connection: PostgresConnection, options: CheckOptions): Promise<Examination> {
  const { server, query } = connection;

  async function tableAndLocks(findings: Finding[]): Promise<Finding[]> {
    const table = await checkTable(connection);
    findings.push(...table.findings);
    return skippedTrial(findings, table.noTrial) ?? testLocks();
  }

  const testLocks = () =>
    trial({
      ...options,
      transport: connection.transport,
      // If the server rejects writes, the test lock's error says so more clearly.
      cleanUp: (key) =>
        query(`DELETE FROM ${tableOf(server).quoted} WHERE key = $1::text`, rowKeyOf(key)).catch((error) => {
          if (!isServerError(error)) throw error;
        }),
      notifications: {
        name: "LISTEN/NOTIFY",
        wakeups: connection.wakeups,
        publish: (channel) => query("SELECT pg_notify($1::text, 'doctor')", channel),
        advice: () => "Check for a connection pooler or proxy that does not forward notifications",
      },
    });

  const serverTime = async () => Number((await query<{ now: number }>(NOW))[0]?.now);
  return examineDatabase(server, isServerError, [
    ["round trip", "note", () => timing(serverTime, options.ttl)],
    ["settings", "note", () => checkServer(connection)],
    ["locks", "fail", tableAndLocks],
  ]);
}
