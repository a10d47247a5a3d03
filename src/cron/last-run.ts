import type { Locks } from "../api/locks.ts";
import type { History, Run } from "../protocol/history.ts";
import { fetchHistory, findJobLock } from "./job-state.ts";
import { findLastStart, NO_RUNS } from "./runs.ts";
import { toDate } from "./time.ts";
import type { LastRun } from "./types.ts";

/**
 * Returns the run of a job with the latest scheduled time, or `undefined` if it has none on record. A history expires 35
 * days after the next due time, or with `at`, after the last run.
 *
 * @param locks An instance from `createLocks`.
 * @param name The name that was passed to `schedule` or `runScheduled`.
 * @throws {LockBackendError} if the backend did not respond or rejected the command.
 * @throws {LockOptionsError} if the name is invalid, or `singleFlight` has stored a result under it.
 * @example
 * ```ts
 * import { lastRun } from "holdfast/cron";
 *
 * const run = await lastRun(locks, "report");
 * if (run?.failedAt) console.log(`The run of ${run.at} has failed`);
 * ```
 */
export async function lastRun(locks: Locks, name: string): Promise<LastRun | undefined> {
  const history = await fetchHistory(findJobLock(locks, "lastRun", name));
  const run = history.runs.at(-1);
  return run && describeRun(history, run);
}

export function describeRun(history: History, run: Run): LastRun {
  const { owner, failedAt } = run === findLastStart(history) ? history : NO_RUNS;
  return {
    at: toDate(run.scheduledAt),
    startedAt: toDate(run.startedAt),
    finishedAt: run.finishedAt === undefined ? undefined : toDate(run.finishedAt),
    failedAt: failedAt === undefined ? undefined : toDate(failedAt),
    owner,
  };
}
