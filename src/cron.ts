/**
 * Runs a scheduled job once, although every instance of a service has the same schedule.
 *
 * @module holdfast/cron
 */
import type { Lease } from "./api/lease.ts";
import type { Locks } from "./api/locks.ts";
import type { AcquireOptions } from "./api/options.ts";
import { internalsOf } from "./core/context.ts";
import { keepAlive } from "./core/keep-alive.ts";
import { retryBriefly } from "./core/send/retry.ts";
import { rejectOption } from "./core/validation.ts";
import { NewerHistory } from "./cron/history-flight.ts";
import {
  type AtOption,
  type EveryOption,
  type JobOptions,
  readScheduledOptions,
  type ScheduledOptions,
} from "./cron/options.ts";
import { findLastRun, readHistory } from "./cron/runs.ts";
import { ScheduledRun } from "./cron/scheduled-run.ts";
import { openResultStore } from "./single-flight/open-result-store.ts";

export type { AtOption, EveryOption, JobOptions, ScheduledOptions };

/** These override the instance's defaults, which could skip a run, delay the next one or let two overlap. */
const FIXED_OPTIONS: AcquireOptions = {
  maxOutage: Infinity,
  maxAttempts: Infinity,
  // Steep, because every instance waits, perhaps for many minutes.
  retry: { min: 200, max: 45_000, factor: 1.5, jitter: 0.5 },
  minHold: 0,
  renew: true,
  fence: true,
  // Polls without pub/sub or the wait queue.
  fair: false,
  mode: "exclusive",
  limit: 1,
  steal: false,
};

/** The run of a scheduled job that started last. */
export interface LastRun {
  /** On the clock of the instance that ran it. */
  readonly startedAt: Date;
  /** `undefined` while it is running, and if it failed or was interrupted. */
  readonly finishedAt: Date | undefined;
  /** The `owner` option of the call that ran it. */
  readonly owner: string | undefined;
}

/**
 * Runs a scheduled job, unless another call has run it for the same scheduled time. The job runs under the lock `name`,
 * so it never overlaps another run, or a `request` with that name.
 *
 * The last 20 runs are stored on the backend for 35 days, as the lock's single-flight result. `deleteResult` forgets them.
 * Of the instance's defaults, only those apply that this function also accepts, apart from `wait`.
 *
 * @param locks An instance from `createLocks`.
 * @param name The lock name (1 to 1024 bytes of UTF-8).
 * @param options Which run this is, and whether it may be repeated.
 * @param job Receives the lease, whose `signal` you should pass on to your work. Its run has finished if it returns while
 *   it holds the lock and that signal has not aborted. If it throws, the call rejects with that error.
 * @returns Whether this call ran the job.
 * @throws {LockTimeoutError} if the lock was still held when `wait` ran out.
 * @throws {LockLostError} if the lock was lost while the job ran, or before a `repeatable` job's finish was stored.
 * @throws {LockBackendError} if the backend did not respond within `wait`, or rejected the command. The job has not run,
 *   but its start may be recorded, so that only a `repeatable` call runs it.
 * @throws {LockOptionsError} if the name or an option is invalid, if the history contradicts `every` or does not reach back
 *   to `at`, or if `singleFlight` has stored a result under this name.
 * @example
 * ```ts
 * import { runScheduled } from "holdfast/cron";
 *
 * await runScheduled(locks, "report", { every: "1h" }, ({ signal }) => sendReport({ signal }));
 * ```
 */
export async function runScheduled(
  locks: Locks,
  name: string,
  options: ScheduledOptions,
  job: (lease: Lease) => unknown,
): Promise<boolean> {
  const { context, settingsFor, keysFor, watch } = internalsOf(locks, "runScheduled");
  const { occasion, lockOptions } = readScheduledOptions(options, context.clock.now());
  if (typeof job !== "function") rejectOption("job", job, "a function");

  const given = settingsFor({ ...lockOptions, ...FIXED_OPTIONS }, { heldBy: "callback" });
  const settings = { ...given, defaultRetry: given.retry };
  const call = new ScheduledRun(context, keysFor(name), settings, occasion);

  const ran = watch ? watch(name, job, (watched) => call.run(watched), "busy", settings) : call.run(job);
  return await keepAlive(settings.waitUntil, ran);
}

/**
 * Returns the run of a scheduled job that started last, or `undefined` if none has started for 35 days.
 *
 * @param locks An instance from `createLocks`.
 * @param name The name that was passed to `runScheduled`.
 * @throws {LockBackendError} if the backend did not respond or rejected the command.
 * @throws {LockOptionsError} if the name is invalid, or `singleFlight` has stored a result under it.
 * @example
 * ```ts
 * import { lastRun } from "holdfast/cron";
 *
 * const run = await lastRun(locks, "report");
 * if (run && !run.finishedAt) console.log(`The run of ${run.startedAt} has not finished`);
 * ```
 */
export async function lastRun(locks: Locks, name: string): Promise<LastRun | undefined> {
  const { context, settingsFor, keysFor } = internalsOf(locks, "lastRun");
  const target = { keys: keysFor(name), settings: settingsFor(FIXED_OPTIONS, { heldBy: "callback" }) };

  const results = openResultStore(context, new NewerHistory());
  const stored = await retryBriefly(context, target.settings, name, "read the last run of", (send) =>
    results.read(target, send),
  );

  const history = readHistory(name, stored?.result);
  const run = findLastRun(history);
  if (!run) return undefined;

  const { startedAt, finishedAt } = run;
  return {
    startedAt: new Date(startedAt),
    finishedAt: finishedAt === undefined ? undefined : new Date(finishedAt),
    owner: history.owner,
  };
}
