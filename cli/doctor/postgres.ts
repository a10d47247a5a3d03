import { rowKeyOf } from "../../adapters/database/row-key.ts";
import type { PostgresConnection } from "../connect/connection.ts";
import { examineDatabase, tryLocks } from "./database.ts";
import type { CheckOptions, Examination, Finding } from "./findings.ts";
import { checkServer } from "./postgres-server.ts";
import { checkTable, tableNameParts } from "./postgres-table.ts";
import { checkTiming } from "./timing.ts";

const SELECT_NOW = "SELECT (extract(epoch FROM clock_timestamp()) * 1000)::float8 AS now";

/** Both drivers copy the severity from the server's response. With any other than ERROR, the connection has failed. */
function isServerError(error: unknown): boolean {
  return Object(error).severity === "ERROR";
}

/** Checks the server and the lock table, and acquires test locks if that creates no table and leaves no row. */
export function examinePostgres(connection: PostgresConnection, options: CheckOptions): Promise<Examination> {
  const { server, query } = connection;

  async function checkTableAndLocks(findings: Finding[]): Promise<Finding[]> {
    const table = await checkTable(connection);
    findings.push(...table.findings);
    return tryLocks(findings, table.noTrial, {
      ...options,
      transport: connection.transport,
      cleanUp: (key) => query(`DELETE FROM ${tableNameParts(server).quoted} WHERE key = $1::text`, rowKeyOf(key)),
      isServerError,
      notifications: {
        name: "LISTEN/NOTIFY",
        wakeups: connection.wakeups,
        publish: (channel) => query("SELECT pg_notify($1::text, 'doctor')", channel),
        advice: () => "Check for a connection pooler or proxy that does not forward notifications",
      },
    });
  }

  const serverTime = async () => Number((await query<{ now: number }>(SELECT_NOW))[0]?.now);
  return examineDatabase(server, isServerError, [
    ["round trip", "note", () => checkTiming(serverTime, options.ttl)],
    ["settings", "note", () => checkServer(connection)],
    ["locks", "fail", checkTableAndLocks],
  ]);
}
