import { adviceFor } from "../connect/advice.ts";
import type { PostgresConnection } from "../connect/connection.ts";
import { errorText } from "../session.ts";
import { type CheckOptions, type Examination, type Finding, unreachable } from "./findings.ts";
import { checkServer } from "./postgres-server.ts";
import { checkTable, tableOf } from "./postgres-table.ts";
import { timing } from "./timing.ts";
import { trial } from "./trial.ts";

const NOW = "SELECT (extract(epoch FROM clock_timestamp()) * 1000)::float8 AS now";

/** Both drivers copy the severity from the server's response. With any other than ERROR, the connection has failed. */
function rethrowOutage(error: unknown): void {
  if (Object(error).severity !== "ERROR") throw error;
}

/** Unlike the Redis adapters, the database adapter does not say what a failed subscription means for waiters. */
function withConsequence(error: Error & { hint?: string }): never {
  throw Object.assign(new Error(`${errorText(error)}, so waiters fall back to polling`), { hint: error.hint });
}

/** Checks the server and the lock table, and acquires test locks if that creates no table and leaves no row. */
export async function examinePostgres(connection: PostgresConnection, options: CheckOptions): Promise<Examination> {
  const { server, query } = connection;
  const findings: Finding[] = [];

  /** Records the findings of a check. A compatible database may lack a catalog, which does not stop the locks. */
  async function record(check: string, status: Finding["status"], found: Promise<Finding[]>): Promise<void> {
    try {
      findings.push(...(await found));
    } catch (error) {
      rethrowOutage(error);
      findings.push({ check, status, found: `could not be checked: ${errorText(error as Error)}` });
    }
  }

  async function tableAndLocks(): Promise<Finding[]> {
    const table = await checkTable(connection);
    findings.push(...table.findings);
    const skipped = findings.some(({ status }) => status === "fail") ? "because of the failure above" : table.noTrial;
    if (skipped) return [{ check: "locks", status: "note", found: `no test lock was acquired, ${skipped}` }];
    return trial({
      ...connection,
      ...options,
      // The adapter percent-encodes the key. If this is not a lock table, the test lock's error says so more clearly.
      cleanUp: (key) =>
        query(`DELETE FROM ${tableOf(server).quoted} WHERE key = replace($1::text, '%', '%25')`, key).catch(
          rethrowOutage,
        ),
      wakeups: { listen: (...args) => connection.wakeups.listen(...args).catch(withConsequence) },
      publish: (channel) => query("SELECT pg_notify($1::text, 'doctor')", channel),
      notifications: "LISTEN/NOTIFY",
      notificationAdvice: () => "Check for a connection pooler or proxy that does not forward notifications",
    });
  }

  try {
    const serverTime = async () => Number((await query<{ now: number }>(NOW))[0]?.now);
    await record("round trip", "note", timing(serverTime, options.ttl));
    await record("settings", "note", checkServer(connection));
    await record("locks", "fail", tableAndLocks());
    return { reachable: true, findings };
  } catch (error) {
    const reason = errorText(error as Error);
    return unreachable(
      `the server stopped responding during the checks: ${reason}`,
      adviceFor(reason, server),
      findings,
    );
  }
}
