import type { Pool } from "pg";
import { onTestFinished } from "vitest";
import { until } from "../until.ts";

/** Makes commits wait for a synchronous standby that is down, until the returned function is called or the test ends. */
export async function hangCommits(admin: Pool): Promise<() => Promise<void>> {
  async function requireStandby(name: string): Promise<void> {
    await admin.query(`ALTER SYSTEM SET synchronous_standby_names = '${name}'`);
    await admin.query("SELECT pg_reload_conf()");
  }
  const resume = () => requireStandby("");
  onTestFinished(resume);
  await admin.query("CREATE TABLE IF NOT EXISTS commits ()");
  await requireStandby("down");
  // The checkpointer applies the setting a moment later.
  await until(async () => {
    admin.query("INSERT INTO commits DEFAULT VALUES").catch(() => {});
    await admin.query("SELECT pg_sleep(0.05)");
    return !!(await admin.query("SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'")).rowCount;
  }, "no commit waited for the standby");
  return resume;
}

export async function countSessions(admin: Pool, application: string): Promise<number> {
  return (await admin.query("SELECT FROM pg_stat_activity WHERE application_name = $1", [application])).rows.length;
}
