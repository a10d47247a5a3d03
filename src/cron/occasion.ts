// Which run a call is for. Times and durations are in milliseconds.
import { LockOptionsError } from "../api/errors.ts";
import type { Settings } from "../core/settings.ts";
import type { Expression } from "./expression.ts";
import type { LoopSettings } from "./options.ts";
import { formatTime, isEarlyForNext, MAX_AGE, MINUTE, mayBeForNext, type Period, SECOND } from "./time.ts";

export interface Occasion {
  /** The scheduled time. */
  readonly time: number;
  readonly repeatable: boolean;
  /** How long the call waits for a holder or through an outage. */
  readonly wait: number;
  /** With `cron`, the period that starts at `time`. */
  readonly period?: Period;
  /** When a trigger has called `runScheduled` with `cron`. Unlike `schedule`, it may disagree with the expression. */
  readonly triggeredAt?: number;
  /** What such a call is for if it is too late to be a duplicate. Only set near the end of the period. */
  readonly next?: Occasion;
  /** Set if `schedule` makes the call. */
  readonly schedule?: {
    readonly expression: Expression;
    /** Whether the schedule began after the due time. */
    readonly isNew: boolean;
    readonly hasStarted: boolean;
    /** Whether it is too late to start the run, so that the call only reads the history. */
    readonly isLate: boolean;
  };
}

/** A due time of `schedule`, and what its loop has done about it. */
export interface DueTime {
  readonly period: Period;
  /** When the schedule began, if that was after the due time. */
  readonly startupAt?: number;
  /** Whether this schedule has already started the run. */
  hasStarted: boolean;
  /** When to make the next call for it. */
  callAt: number;
}

/** One call to `runScheduled`. */
export interface Trigger {
  readonly now: number;
  readonly repeatable: boolean;
  readonly wait: number | undefined;
  readonly settings: Pick<Settings, "maxHold" | "ttl">;
}

/** The default `maxHold` and two default TTLs. Another instance may have those, even if this call has shorter ones. */
const MIN_REPEATABLE_WAIT = 16 * MINUTE;

/**
 * By default, a new process only makes up for a run that a restart has spanned. Later, it cannot tell a miss from a run by
 * hand or a record that the backend has lost, which only a repeatable job tolerates.
 */
const MAX_STARTUP_DELAY = 5 * MINUTE;

export function occasionOfSchedule(due: DueTime, options: LoopSettings, now: number): Occasion {
  const { period, startupAt, hasStarted } = due;
  const { expression, repeatable, wait = Infinity } = options;
  const deadline = Math.min(period.end, period.start + Math.min(wait, MAX_AGE));
  const isLate = now >= deadline || isEarlyForNext(period, now) || beganTooLate(due, options);

  // A shorter wait might not leave time for a round trip.
  const timeLeft = Math.max(Math.ceil((isLate ? period.end : deadline) - now), SECOND);
  const schedule = { expression, isNew: startupAt !== undefined, hasStarted, isLate };
  return { time: period.start, repeatable, wait: timeLeft, period, schedule };
}

function beganTooLate({ period, startupAt = period.start }: DueTime, { repeatable, wait }: LoopSettings): boolean {
  if (repeatable || wait !== undefined) return false;
  return startupAt - period.start > MAX_STARTUP_DELAY;
}

export function occasionAt(time: number, trigger: Trigger): Occasion {
  return { time, repeatable: trigger.repeatable, wait: chooseWait(trigger, Infinity) };
}

/** Throws if the history may no longer show whether the job has run. */
export function occasionByCron(periodAt: (time: number) => Period, trigger: Trigger): Occasion {
  const { now, repeatable } = trigger;
  const occasionIn = (period: Period): Occasion => {
    return { time: period.start, repeatable, wait: chooseWait(trigger, period.end - now), period, triggeredAt: now };
  };

  const period = periodAt(now);
  if (isEarlyForNext(period, now)) return occasionIn(periodAt(period.end));
  if (period.start < now - MAX_AGE) {
    throw new LockOptionsError(
      `"cron" was last due at ${formatTime(period.start)}, over 32 days ago, so that run may have happened already. Check that "cron" matches the trigger, or run the job with request().`,
    );
  }

  if (!mayBeForNext(period, now)) return occasionIn(period);
  return { ...occasionIn(period), next: occasionIn(periodAt(period.end)) };
}

/** A repeatable call outlasts another instance's run and its crash. Waiting past the next due time would pile up calls. */
function chooseWait({ wait, repeatable, settings }: Trigger, untilNextDue: number): number {
  if (wait !== undefined) return wait;
  if (!repeatable) return MINUTE;

  const longestRun = settings.maxHold + 2 * settings.ttl;
  return Math.max(Math.min(longestRun, Math.ceil(untilNextDue)), MIN_REPEATABLE_WAIT);
}
