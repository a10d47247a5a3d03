import type { Lease } from "../api/lease.ts";
import type { AcquireOptions, Duration } from "../api/options.ts";

/** The lease that a scheduled job receives. */
export interface ScheduledLease extends Lease {
  /** The time for which this run was scheduled. A late or repeated run keeps it, so it suits an idempotency key. */
  readonly at: Date;
}

/** When a job is due. */
export interface CronOption {
  /**
   * A cron expression with five fields, or six with seconds first, in [croner's syntax](https://croner.56k.guru/usage/pattern/).
   * Sunday is 0, 7 or `SUN`. Cloudflare and `Deno.cron` count it as 1, so there `runScheduled` and `isOverdue` only accept
   * names. A fixed time of day is due once on the days when summer time begins and ends.
   */
  cron: string;
  /**
   * The IANA time zone of `cron`, such as `"Europe/Berlin"`.
   * @default "UTC", whatever the host's zone is
   */
  timeZone?: string | undefined;
}

/** For a trigger that tells you which run this is. */
export interface AtOption {
  /**
   * The time for which this run was scheduled, which must be the same on every instance: a `Date` or a Temporal value in
   * whole seconds, the controller of a Cloudflare cron trigger, whose time is rounded down to the minute, or the metadata
   * of a Vercel Schedule, whose time is rounded down to the second. It may be up to a minute ahead and up to 32 days old.
   */
  at:
    | Date
    | { readonly epochMilliseconds: number }
    | { readonly scheduledTime: number }
    | { readonly scheduledAt: Date | string };
  cron?: undefined;
  timeZone?: undefined;
}

/** The options of `runScheduled`. Pass exactly one of `at` and `cron`. */
export type ScheduledOptions = JobOptions & (AtOption | (CronOption & { at?: undefined }));

/** The options of `runScheduled` that do not describe the schedule. */
export interface JobOptions
  extends Pick<AcquireOptions, "ttl" | "maxHold" | "commandTimeout" | "owner" | "signal" | "waitUntil"> {
  /**
   * Whether only a finished run counts. Other calls then wait for the job, and one of them, or a later call, starts it
   * again after a crash, a deploy or an error. Otherwise, a run counts once it has started.
   *
   * `schedule` keeps doing so within its `wait`. Its pauses start at 10 seconds, and triple up to a quarter of the interval
   * or an hour, whichever is longer. A new process may bring a fix, so up to the twelfth start, it first waits an hour at most.
   * @default false
   */
  repeatable?: boolean | undefined;
  /**
   * How long to wait for another run, or through an outage. At least 1 second.
   * @default "1m". If `repeatable`, `maxHold` and two TTLs or until `cron` is next due, whichever is shorter, but at least "16m"
   */
  wait?: Duration | undefined;
}

/** The options of `schedule`. */
export interface ScheduleOptions extends CronOption, Omit<JobOptions, "wait" | "signal" | "waitUntil"> {
  /**
   * How long after its due time a run may still start, if a holder, an outage or a restart delays it. At least 1 second.
   * @default until the next run is due. Unless the job is `repeatable`, a new process must also have started within "5m"
   */
  wait?: Duration | undefined;
  /** Stops the schedule. A run that has started continues. */
  signal?: AcquireOptions["signal"];
  /**
   * Receives the job's errors, and the reason why a run could not start, was missed or lost its lock, but not a run that a
   * slow one has displaced. The schedule continues.
   * @default prints a line with `console.error`, even if the locks have `onEvent`
   */
  onError?: ((error: unknown) => unknown) | undefined;
}

/** The options of `isOverdue` and `recentRuns`. They accept those of `schedule`, of which only `cron` and `timeZone` apply. */
export interface OverdueOptions extends ScheduleOptions {
  /**
   * How long after its due time a run must have finished, from 0 to 31 days. Pass it to tolerate failures.
   * @default "1h", but "5m" once the run has failed. If it has not started within half the interval (from "5m" to "1h"), or has failed but is `repeatable`, that margin
   */
  grace?: Duration | undefined;
}

/** The latest run of a scheduled job. */
export interface LastRun {
  /** The time for which it was scheduled. */
  readonly at: Date;
  /** On the clock of the instance that ran it. */
  readonly startedAt: Date;
  /** `undefined` while it is running, and if it failed or was interrupted. */
  readonly finishedAt: Date | undefined;
  /** When the job threw, or returned after its signal had aborted. A crash or a lost lock records nothing, and the next start clears it. */
  readonly failedAt: Date | undefined;
  /** The `owner` option of the call that ran it. `undefined` if a run for an earlier time has started since. */
  readonly owner: string | undefined;
}

/** A run of a scheduled job, or a due time without one, which only has `at` and `state`. Only the last start has an `owner` or `failedAt`. */
export interface RecentRun extends Partial<LastRun> {
  /** The time for which it was scheduled. */
  readonly at: Date;
  /** `failed` includes a crash. A due time is only `missed` if an earlier run matches `cron`, and otherwise `unknown`. */
  readonly state: "running" | "finished" | "failed" | "missed" | "unknown";
}
