// Which run a call is for. Times and durations are in milliseconds.
import { LockOptionsError } from "../api/errors.ts";
import type { Settings } from "../core/settings.ts";
import { formatTime, isEarlyForNext, MAX_AGE, MINUTE, mayBeForNext, type Period } from "./time.ts";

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
  /** Set if `schedule` has just been called, and makes up for a run that was due before. */
  readonly isStartup?: boolean;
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
