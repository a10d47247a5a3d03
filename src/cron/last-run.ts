import type { Locks } from "../api/locks.ts";
import type { LockTarget } from "../backend/store.ts";
import { type Context, internalsOf } from "../core/context.ts";
import { retryBriefly } from "../core/send/retry.ts";
import type { History } from "../protocol/history.ts";
import { openResultStore } from "../single-flight/open-result-store.ts";
import { NewerHistory } from "./history-flight.ts";
import { FIXED_OPTIONS } from "./job.ts";
import { findLastStart, NO_RUNS, readHistory } from "./runs.ts";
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
  const history = await fetchHistory(locks, "lastRun", name);
  const run = history.runs.at(-1);
  if (!run) return undefined;

  const { owner, failedAt } = run === findLastStart(history) ? history : NO_RUNS;
  return {
    at: toDate(run.scheduledAt),
    startedAt: toDate(run.startedAt),
    finishedAt: run.finishedAt === undefined ? undefined : toDate(run.finishedAt),
    failedAt: failedAt === undefined ? undefined : toDate(failedAt),
    owner,
  };
}

export async function fetchHistory(locks: Locks, caller: string, name: string): Promise<History> {
  const { context, settingsFor, keysFor } = internalsOf(locks, caller);
  return fetchHistoryOf(context, { keys: keysFor(name), settings: settingsFor(FIXED_OPTIONS, { heldBy: "callback" }) });
}

export async function fetchHistoryOf(context: Context, target: LockTarget): Promise<History> {
  const { name } = target.keys;
  const results = openResultStore(context, new NewerHistory());
  const stored = await retryBriefly(context, target.settings, name, "read the last run of", (send) =>
    results.read(target, send),
  );
  return readHistory(name, stored?.result);
}
