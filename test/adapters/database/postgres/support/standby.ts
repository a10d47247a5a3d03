import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Pool } from "pg";
import { poolAt } from "../../../../support/drivers/postgres.ts";
import { startTcpProxy } from "../../../../support/network/tcp-proxy.ts";
import { runCommand } from "../../../../support/processes/command.ts";
import { installedPostgres, startPostgres, UNPRIVILEGED } from "../../../../support/servers/postgres.ts";
import type { Run } from "../../../../support/stores/intercept.ts";
import { until } from "../../../../support/until.ts";

/** A primary and its asynchronous standby, which streams through a proxy so that a test can stall it. */
export interface StandbyPair {
  /** Runs a statement on whichever server is the primary. */
  query: Run;
  standby: Pool;
  /** Waits until the standby has everything so far, and then holds back the rest. */
  stallReplication(): Promise<void>;
  /** Crashes the primary, discards whatever was held back, and promotes the standby. */
  failOver(): Promise<void>;
  stop(): Promise<void>;
}

export async function startStandbyPair(): Promise<StandbyPair> {
  const programs = installedPostgres();
  if (!programs) throw new Error("A standby needs PostgreSQL's initdb on PATH, because it does not run in Docker.");

  const [first, second] = await Promise.all([startPostgres(), startPostgres()]);
  const [primary, standby] = [poolAt(first.url), poolAt(second.url)];
  const link = await startTcpProxy(first.port);

  const cwd: string = (await standby.query("SHOW data_directory")).rows[0].data_directory;
  await second.crash();
  for (const name of readdirSync(cwd)) rmSync(join(cwd, name), { recursive: true });
  const backup = `-D . -h 127.0.0.1 -p ${link.port} -U postgres --write-recovery-conf --checkpoint=fast --no-sync`;
  await runCommand(join(programs, "pg_basebackup"), backup.split(" "), { cwd, ...UNPRIVILEGED });
  await second.start();

  let current = primary;
  return {
    query: (text, values) => current.query(text, values),
    standby,
    async stallReplication() {
      // A release does not wait for the disk, and only what is on the disk is streamed.
      await primary.query("SELECT pg_logical_emit_message(true, 'flush', '')");
      const { lsn } = (await primary.query("SELECT pg_current_wal_flush_lsn() AS lsn")).rows[0];
      const hasReplayed = async () =>
        (await standby.query("SELECT WHERE pg_last_wal_replay_lsn() >= $1", [lsn])).rowCount === 1;
      await until(hasReplayed, "the standby did not catch up");
      link.blackhole(true);
    },
    async failOver() {
      await first.crash();
      link.cut();
      await standby.query("SELECT pg_promote()");
      current = standby;
    },
    async stop() {
      await Promise.all([link.close(), primary.end().finally(first.stop), standby.end().finally(second.stop)]);
    },
  };
}
