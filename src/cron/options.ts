import { LockOptionsError } from "../api/errors.ts";
import type { AcquireOptions, Duration } from "../api/options.ts";
import { DAY } from "../core/duration.ts";
import { readDuration, readObject, rejectIfSeconds, rejectOption } from "../core/validation.ts";

type LockOption = "ttl" | "maxHold" | "commandTimeout" | "owner" | "signal" | "waitUntil";

/** The options of `runScheduled`. Pass exactly one of `at` and `every`. */
export type ScheduledOptions = JobOptions & (AtOption | EveryOption);

/** For a scheduler that tells you which run this is. */
export interface AtOption {
  /**
   * The time for which this run was scheduled, which must be the same on every instance: a `Date` in whole seconds, or
   * the controller of a Cloudflare cron trigger, whose time is rounded down to the minute. With `setInterval`, pass the
   * start of the current period. It may be up to a minute ahead and up to 32 days old.
   */
  at: Date | { readonly scheduledTime: number };
  every?: undefined;
}

/** For a scheduler that only calls you. */
export interface EveryOption {
  /**
   * The shortest interval of the schedule, from 1 second to 31 days. The clock, rounded down to the minute or to a
   * shorter `every`, is compared with the nearest recorded run:
   *
   * - Less than a quarter of `every` and less than an hour apart, the call is a duplicate of that run.
   * - At least half of `every` apart, it is a new run.
   * - In between, it rejects, because the interval is probably wrong.
   */
  every: Duration;
  at?: undefined;
}

/** The options of `runScheduled` that do not describe the schedule. */
export interface JobOptions extends Pick<AcquireOptions, LockOption> {
  /**
   * Whether only a finished run counts. Other calls then wait for the job, and one of them, or a later call, starts it
   * again after a crash, a deploy or an error. Otherwise, a run counts once it has started.
   * @default false
   */
  repeatable?: boolean | undefined;
  /**
   * How long to wait for another run, or through an outage. At least 1 second.
   * @default "1m", or "16m" if `repeatable`
   */
  wait?: Duration | undefined;
}

/** Which run a call is for. Times and durations are in milliseconds. */
export interface Occasion {
  /** The scheduled time, or with `every`, the rounded clock. */
  readonly time: number;
  readonly every: number | undefined;
  readonly repeatable: boolean;
}

const LOCK_OPTIONS: readonly LockOption[] = ["ttl", "maxHold", "commandTimeout", "owner", "signal", "waitUntil"];
const OPTION_NAMES = ["at", "every", "repeatable", "wait", ...LOCK_OPTIONS];

const SECOND = 1000;
const MINUTE = 60 * SECOND;

/** The default `maxHold` of another instance's run, and the TTL after it. */
const REPEATABLE_WAIT = 16 * MINUTE;

/** A run that is older may have expired with its history. */
const MAX_AGE = 32 * DAY;

/** A timer can fire before the minute for which it was set. */
const MAX_EARLINESS = 250;

const SAME_ON_EVERY_INSTANCE = 'Pass the time for which the run was scheduled, or use "every" if you do not know it.';

/** Validates the options, apart from those that every lock has. `now` is in milliseconds since 1970. */
export function readScheduledOptions(options: unknown, now: number): { occasion: Occasion; lockOptions: object } {
  if (typeof options === "function") {
    throw new LockOptionsError('Options go before the job: runScheduled(locks, name, { every: "1h" }, job).');
  }

  const given = readObject(options, "options", OPTION_NAMES) as Record<string, unknown>;
  const { at, every, repeatable = false, wait = repeatable ? REPEATABLE_WAIT : MINUTE, ...lockOptions } = given;
  if (typeof repeatable !== "boolean") rejectOption("repeatable", repeatable, "a boolean");
  if ((at === undefined) === (every === undefined)) {
    throw new LockOptionsError(
      'runScheduled() needs exactly one of "at", the scheduled time, and "every", the shortest interval of the schedule.',
    );
  }

  const schedule = at === undefined ? readEvery(every, now) : { time: readAt(at, now), every: undefined };
  return {
    occasion: { ...schedule, repeatable },
    lockOptions: { ...lockOptions, wait: readDuration("wait", wait, SECOND, Infinity) },
  };
}

function readEvery(given: unknown, now: number): Pick<Occasion, "time" | "every"> {
  rejectIfSeconds("every", given);
  const every = readDuration("every", given, SECOND, 31 * DAY);
  return { time: roundDown(now + MAX_EARLINESS, Math.min(every, MINUTE)), every };
}

function readAt(at: unknown, now: number): number {
  const time = timeOf(at);
  if (Number.isNaN(time)) {
    rejectOption("at", at, "a valid Date, or the controller of a Cloudflare cron trigger");
  }

  const subject = `"at" is ${formatTime(time)}`;
  if (time % SECOND !== 0) {
    throw new LockOptionsError(
      `${subject}, which has milliseconds, so it differs between instances. ${SAME_ON_EVERY_INSTANCE}`,
    );
  }
  if (time > now + MINUTE) throw new LockOptionsError(`${subject}, over a minute ahead. ${SAME_ON_EVERY_INSTANCE}`);
  if (time < now - MAX_AGE) throw new LockOptionsError(`${subject}, over 32 days ago. ${SAME_ON_EVERY_INSTANCE}`);
  return time;
}

/** Returns `NaN` for an invalid value. */
function timeOf(at: unknown): number {
  // Jest runs tests with their own `Date`.
  if (Object.prototype.toString.call(at) === "[object Date]") return (at as Date).getTime();

  const { scheduledTime } = Object(at);
  if (typeof scheduledTime !== "number") return Number.NaN;
  // Two deliveries of one event can differ by up to 59 seconds.
  return new Date(roundDown(scheduledTime, MINUTE)).getTime();
}

export const formatTime = (time: number): string => new Date(time).toISOString();

const roundDown = (time: number, unit: number): number => Math.floor(time / unit) * unit;
