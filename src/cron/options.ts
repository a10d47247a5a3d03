// Validates the options, apart from those that every lock has. Times and durations are in milliseconds.
import { LockOptionsError } from "../api/errors.ts";
import { DAY } from "../core/duration.ts";
import { readDuration, readObject, rejectIfSeconds, rejectOption } from "../core/validation.ts";
import { type Expression, readExpression, readTriggerExpression } from "./expression.ts";
import { formatTime, MAX_AGE, MAX_LEAD, MINUTE, SECOND, toDate } from "./time.ts";

const JOB_OPTIONS = ["cron", "timeZone", "repeatable", "wait", "ttl", "maxHold", "commandTimeout", "owner", "signal"];

const SAME_ON_EVERY_INSTANCE = 'Pass the time for which the run was scheduled, or use "cron" if you do not know it.';

interface JobSettings {
  readonly repeatable: boolean;
  readonly wait: number | undefined;
  readonly lockOptions: object;
}

export interface TriggerSettings extends JobSettings {
  /** The scheduled time, or the expression that gives it. */
  readonly when: number | Expression;
}

export interface LoopSettings extends JobSettings {
  readonly expression: Expression;
  readonly onError: ((error: unknown) => unknown) | undefined;
}

export interface OverdueSettings {
  readonly expression: Expression;
  readonly grace: number | undefined;
}

export function readTriggerOptions(options: unknown, now: number): TriggerSettings {
  const { at, cron, timeZone, ...others } = readOptions("runScheduled", options, ["at", ...JOB_OPTIONS, "waitUntil"]);
  if ((at === undefined) === (cron === undefined)) {
    throw new LockOptionsError(
      'runScheduled() needs exactly one of "at", the scheduled time, and "cron", the expression of the schedule.',
    );
  }
  if (at !== undefined && timeZone !== undefined) {
    throw new LockOptionsError('"timeZone" only applies to "cron". Remove it, because "at" is an exact time.');
  }

  const when = at === undefined ? readTriggerExpression({ cron, timeZone }, now) : readAt(at, now);
  return { when, ...readJobOptions(others) };
}

export function readLoopOptions(options: unknown, now: number): LoopSettings {
  const { cron, timeZone, onError, ...others } = readOptions("schedule", options, [...JOB_OPTIONS, "onError"]);
  if (onError !== undefined && typeof onError !== "function") rejectOption("onError", onError, "a function");

  const expression = readExpression({ cron, timeZone }, now);
  return { expression, onError: onError as LoopSettings["onError"], ...readJobOptions(others) };
}

export function readOverdueOptions(options: unknown, now: number): OverdueSettings {
  const known = [...JOB_OPTIONS, "onError", "grace"];
  const { grace, ...others } = readObject(options, "options", known) as { grace?: unknown };
  rejectIfSeconds("grace", grace);
  const expression = readTriggerExpression(others, now);
  return { expression, grace: grace === undefined ? grace : readDuration("grace", grace, 0, 31 * DAY) };
}

function readOptions(caller: string, options: unknown, known: readonly string[]): Record<string, unknown> {
  if (typeof options === "function") {
    throw new LockOptionsError(`Options go before the job: ${caller}(locks, name, { cron: "0 * * * *" }, job).`);
  }
  return readObject(options, "options", known) as Record<string, unknown>;
}

function readJobOptions({ repeatable = false, wait, ...lockOptions }: Record<string, unknown>): JobSettings {
  if (typeof repeatable !== "boolean") rejectOption("repeatable", repeatable, "a boolean");
  return { repeatable, wait: wait === undefined ? wait : readDuration("wait", wait, SECOND, Infinity), lockOptions };
}

function readAt(at: unknown, now: number): number {
  const time = toDate(timeOf(at)).getTime();
  if (Number.isNaN(time)) {
    rejectOption("at", at, "a valid Date, Instant or ZonedDateTime, Cloudflare's controller or Vercel's metadata");
  }

  const subject = `"at" is ${formatTime(time)}`;
  if (time % SECOND !== 0) {
    throw new LockOptionsError(
      `${subject}, which has milliseconds, so it differs between instances. ${SAME_ON_EVERY_INSTANCE}`,
    );
  }
  if (time > now + MAX_LEAD) throw new LockOptionsError(`${subject}, over a minute ahead. ${SAME_ON_EVERY_INSTANCE}`);
  if (time < now - MAX_AGE) throw new LockOptionsError(`${subject}, over 32 days ago. ${SAME_ON_EVERY_INSTANCE}`);
  return time;
}

/** Returns `NaN` for a value without a time. */
function timeOf(at: unknown): number {
  if (isDate(at)) return Number(at);

  const { epochMilliseconds, scheduledTime, scheduledAt } = Object(at);
  if (typeof epochMilliseconds === "number") return epochMilliseconds;
  // Two deliveries of one event can differ by up to 59 seconds.
  if (typeof scheduledTime === "number") return Math.floor(scheduledTime / MINUTE) * MINUTE;
  // A Vercel Schedule that runs on demand has the current time. Through a queue, it is a string, which needs its zone.
  const isTime =
    isDate(scheduledAt) || (typeof scheduledAt === "string" && /T[\d:.]+(Z|[+-][\d:]+)$/.test(scheduledAt));
  return isTime ? Math.floor(Number(toDate(scheduledAt)) / SECOND) * SECOND : Number.NaN;
}

/** Jest runs tests with their own `Date`. */
const isDate = (value: unknown): boolean => Object.prototype.toString.call(value) === "[object Date]";
