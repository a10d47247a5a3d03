/**
 * Runs a scheduled job once, although every instance of a service has the same schedule.
 *
 * @module holdfast/cron
 */
import { LockOptionsError } from "./api/errors.ts";
import type { Locks } from "./api/locks.ts";
import { internalsOf } from "./core/context.ts";
import { isWorkerd } from "./core/workerd.ts";
import { isPastGrace, listRecentRuns } from "./cron/health.ts";
import { createJob } from "./cron/job.ts";
import { fetchHistory, fetchJobState, findJobLock } from "./cron/job-state.ts";
import { ScheduleLoop } from "./cron/loop.ts";
import { occasionAt, occasionByCron } from "./cron/occasion.ts";
import { readLoopOptions, readOverdueOptions, readTriggerOptions } from "./cron/options.ts";
import { ScheduledRun } from "./cron/scheduled-run.ts";
import { takeName } from "./cron/taken-names.ts";
import type { OverdueOptions, RecentRun, ScheduledLease, ScheduledOptions, ScheduleOptions } from "./cron/types.ts";

export { lastRun } from "./cron/last-run.ts";
export type * from "./cron/types.ts";

/**
 * Runs a job on one instance whenever `cron` is due, until `close()` is called or the signal aborts. Its timer keeps the
 * process alive. The job runs under the lock `name`, so it never overlaps another run, or a `request` with that name,
 * which does not count as a run.
 *
 * A run waits for the lock and through outages until the next one is due, which then replaces it. If the history
 * shows that the latest due time was missed, a new process makes up for it within `wait`, and otherwise tells `onError`.
 * That excludes a new job's first run, and an edited job's runs until its old schedule would have been due.
 * For several expressions, call this with the same name and function for each.
 *
 * The last 20 runs are stored as the lock's single-flight result, until 35 days after the next due time. `deleteResult`
 * forgets them.
 * Of the instance's defaults, only those apply that this function also accepts, apart from `wait`.
 *
 * @param locks An instance from `createLocks`.
 * @param name The lock name (1 to 1024 bytes of UTF-8).
 * @param options When the job is due, and whether a run may be repeated.
 * @param job Receives the lease, whose `signal` you should pass on to your work. Its run has finished if it returns while
 *   it holds the lock and that signal has not aborted, unless it returns a `Response` with a status of 400 or above, an
 *   event stream, a generator or an Observable that has not started.
 * @returns Resolves once the schedule has stopped, and its last run has ended or lost its lock.
 * @throws {LockOptionsError} synchronously, if an argument is invalid, if these locks are scheduling another function
 *   under this name, or in a Cloudflare Worker or the Edge runtime. Any other error goes to `onError`.
 * @example
 * ```ts
 * import { schedule } from "holdfast/cron";
 *
 * export function startReports(): Promise<void> {
 *   const options = { cron: "0 8 * * *", timeZone: "Europe/Berlin" };
 *   return schedule(locks, "report", options, ({ signal }) => sendReport({ signal }));
 * }
 * ```
 */
export function schedule(
  locks: Locks,
  name: string,
  options: ScheduleOptions,
  job: (lease: ScheduledLease) => unknown,
): Promise<void> {
  const { context } = internalsOf(locks, "schedule");
  if (isWorkerd() || "EdgeRuntime" in globalThis) {
    throw new LockOptionsError(
      "schedule() needs a process that keeps running, which this runtime does not have. Call runScheduled() from the platform's cron trigger.",
    );
  }

  const loopSettings = readLoopOptions(options, context.clock.now());
  // A shutdown can begin before the application has finished starting.
  if (context.closing) return Promise.resolve();

  const scheduledJob = createJob(locks, "schedule", name, loopSettings.lockOptions, job);
  if (scheduledJob.settings.signal?.aborted) return Promise.resolve();

  const freeName = takeName(scheduledJob, loopSettings.expression);
  return new ScheduleLoop(scheduledJob, loopSettings).run().finally(freeName);
}

/**
 * Runs a job for a platform's trigger, unless another call has run it for the same scheduled time. It uses the same lock
 * and history as {@link schedule}, and the same defaults of the instance.
 *
 * With `cron`, a call is for the latest due time, or for the next one if it is slightly early. It is skipped once a later
 * run has started, or if a slow run keeps it waiting until the next due time. It rejects if its run started over a quarter
 * of the interval ago (at least a minute, at most 61), because the trigger then does not match `cron`.
 *
 * @param locks An instance from `createLocks`.
 * @param name The lock name (1 to 1024 bytes of UTF-8).
 * @param options Which run this is, and whether it may be repeated.
 * @param job As for {@link schedule}. If it throws, the call rejects with that error.
 * @returns Whether this call ran the job.
 * @throws {LockTimeoutError} if the lock was still held when `wait` ran out.
 * @throws {LockLostError} if the lock was lost while the job ran, or before a `repeatable` job's finish was stored.
 * @throws {LockBackendError} if the backend did not respond within `wait`, or rejected the command. The job has not run,
 *   but its start may be recorded, so that only a `repeatable` call runs it.
 * @throws {LockClosedError} if `close()` was called before the run began to start, even with a `grace`.
 * @throws {LockOptionsError} if the run has failed and this call is not `repeatable`. Also if the name, an option or the
 *   job's result is invalid, if the history contradicts `cron` or does not reach back to the scheduled time, or if
 *   `singleFlight` has stored a result under this name.
 * @example
 * ```ts
 * import { runScheduled } from "holdfast/cron";
 *
 * await runScheduled(locks, "report", { cron: "0 * * * *" }, ({ signal }) => sendReport({ signal }));
 * ```
 */
export async function runScheduled(
  locks: Locks,
  name: string,
  options: ScheduledOptions,
  job: (lease: ScheduledLease) => unknown,
): Promise<boolean> {
  const now = internalsOf(locks, "runScheduled").context.clock.now();
  const { when, repeatable, wait, lockOptions } = readTriggerOptions(options, now);
  const scheduledJob = createJob(locks, "runScheduled", name, lockOptions, job);

  const trigger = { now, repeatable, wait, settings: scheduledJob.settings };
  const occasion = typeof when === "number" ? occasionAt(when, trigger) : occasionByCron(when.periodAt, trigger);
  return await new ScheduledRun(scheduledJob, occasion).run();
}

/**
 * Checks whether a job is overdue, which it is from when a run fails or is late, until a run finishes.
 *
 * It takes the latest due time that is at least `grace` old, and resolves to `true` unless a run for that time or a later
 * one has finished. A new or moved job can therefore be overdue until it runs. A due time that is over 32 days old gives
 * `false`, because its run may no longer be on record.
 *
 * @param locks An instance from `createLocks`.
 * @param name The name that was passed to `schedule` or `runScheduled`.
 * @param options The job's schedule, and how long a run may take.
 * @throws {LockBackendError} if the backend did not respond or rejected the command.
 * @throws {LockOptionsError} if the name or an option is invalid, or `singleFlight` has stored a result under this name.
 * @example
 * ```ts
 * import { isOverdue } from "holdfast/cron";
 *
 * if (await isOverdue(locks, "report", { cron: "0 8 * * *" })) console.log("The report is overdue");
 * ```
 */
export async function isOverdue(locks: Locks, name: string, options: OverdueOptions): Promise<boolean> {
  const lock = findJobLock(locks, "isOverdue", name);
  const now = lock.context.clock.now();
  const settings = readOverdueOptions(options, now);
  const state = settings.grace === undefined ? await fetchJobState(lock) : { history: await fetchHistory(lock) };
  return isPastGrace(state, settings, now);
}

/**
 * Returns up to 20 of a job's runs and due times without a run, the latest first. Such a due time appears after half the
 * interval (from five minutes to an hour), or after `grace` if that is shorter. The latest run is always included.
 *
 * @param locks An instance from `createLocks`.
 * @param name The name that was passed to `schedule` or `runScheduled`.
 * @param options The job's schedule.
 * @throws {LockBackendError} if the backend did not respond or rejected the command.
 * @throws {LockOptionsError} if the name or an option is invalid, or `singleFlight` has stored a result under this name.
 * @example
 * ```ts
 * import { recentRuns } from "holdfast/cron";
 *
 * console.table(await recentRuns(locks, "report", { cron: "0 8 * * *" }));
 * ```
 */
export async function recentRuns(locks: Locks, name: string, options: OverdueOptions): Promise<RecentRun[]> {
  const lock = findJobLock(locks, "recentRuns", name);
  const now = lock.context.clock.now();
  const settings = readOverdueOptions(options, now);
  return listRecentRuns(await fetchJobState(lock), settings, now);
}
