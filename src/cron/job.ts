// A job with its lock, and what it may return.
import { LockOptionsError } from "../api/errors.ts";
import type { Locks } from "../api/locks.ts";
import type { AcquireOptions } from "../api/options.ts";
import { type Context, type Internals, internalsOf } from "../core/context.ts";
import { withErrorsIgnored } from "../core/ignore-errors.ts";
import { hasMethod, isResponse, lazyKindOf } from "../core/lease/work-shapes.ts";
import { type Settings, SOLE_HOLDER } from "../core/settings.ts";
import { rejectOption } from "../core/validation.ts";
import type { Keys } from "../protocol/keys.ts";
import type { ScheduledLease } from "./types.ts";

/** In milliseconds. */
export const MAX_POLL_DELAY = 45_000;

/** These override the instance's defaults, which could skip a run, delay the next one or let two overlap. */
export const FIXED_OPTIONS: AcquireOptions = {
  ...SOLE_HOLDER,
  maxOutage: Infinity,
  maxAttempts: Infinity,
  // Steep, because every instance waits, perhaps for many minutes.
  retry: { min: 200, max: MAX_POLL_DELAY, factor: 1.5, jitter: 0.5 },
  fence: true,
  // Polls without pub/sub or the wait queue.
  fair: false,
};

export type JobFunction = (lease: ScheduledLease) => unknown;

export interface Job {
  readonly context: Context;
  readonly keys: Keys;
  /** Each run has its own `wait`. */
  readonly settings: Settings;
  readonly work: JobFunction;
  readonly watch: Internals["watch"];
}

export function createJob(locks: Locks, caller: string, name: string, lockOptions: object, work: JobFunction): Job {
  const { context, settingsFor, keysFor, watch } = internalsOf(locks, caller);
  if (typeof work !== "function") rejectOption("job", work, "a function");

  const settings = settingsFor({ ...lockOptions, ...FIXED_OPTIONS }, { heldBy: "callback" });
  return { context, keys: keysFor(name), settings: { ...settings, defaultRetry: settings.retry }, work, watch };
}

/** Nobody receives a job's result, so one that still needs attention must not count as a finished run. */
export function rejectUnfinishedWork(lockName: string, result: unknown): void {
  if (isResponse(result) && result.status >= 400) {
    withErrorsIgnored(() => result.body?.cancel())();
    throw new LockOptionsError(
      `The job returned a Response with status ${result.status}, so its run has not finished. If you expect that status, return something else.`,
      { lockName },
    );
  }

  const kind = lazyKindOf(result);
  if (!kind) return;
  // NestJS's `emit` returns a connectable Observable, whose message it has already sent.
  if (hasMethod(result, "connect")) return;
  throw new LockOptionsError(
    `The job returned ${kind}, whose work never starts, so its run has not finished. Await that work in the job.`,
    { lockName },
  );
}
