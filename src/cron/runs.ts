// What a job's history says about a call, and how a run changes it. Times and durations are in milliseconds.
import { LockOptionsError, LockTimeoutError } from "../api/errors.ts";
import { decodeHistory, type History, type Run } from "../protocol/history.ts";
import type { Expression } from "./expression.ts";
import type { Occasion } from "./occasion.ts";
import { duplicateWindowOf, formatTime, HOUR, isWithin, lengthOf, MAX_LEAD, type Period, SECOND } from "./time.ts";

export const MAX_RUNS = 20;

/** `schedule` leaves this long between the first two starts of a run, and triples it for each further one. */
const FIRST_PAUSE = 10 * SECOND;

/** A new process may bring a fix, so its pause is shorter for this many starts. The job may also be what crashes it. */
const NEW_PROCESS = { maxPause: HOUR, maxStarts: 12 };

/** A trigger that retries would take a skipped call for a success. */
const HAS_FAILED = 'has failed, and was not started again. To repeat a failed run, pass "repeatable": true.';

/** Skipping such calls would hide a schedule that was made more frequent in only one place. */
const IS_STRAY =
  'has already happened, and "cron" is not due again yet. Check that "cron" and "timeZone" match the trigger. To run the job by hand, use request().';

export const NO_RUNS: History = { runs: [] };

/** What a call records if it gets the lock. */
export interface Plan {
  /** That of the unfinished run, if the call repeats one. */
  readonly scheduledAt: number;
  readonly repeats: number;
  /** Set if the call has to leave a pause after the previous start. */
  readonly notBefore?: number;
}

interface Call {
  readonly name: string;
  readonly occasion: Occasion;
  readonly now: number;
  /** Whether this call has sent that start itself, in which case no job has run under it. */
  isOwn(run: Run): boolean;
}

/** Decodes the lock's result. Throws if the name is used for another kind of result. */
export function readHistory(name: string, result: string | undefined): History {
  if (result === undefined) return NO_RUNS;

  const history = decodeHistory(result);
  if (history) return history;
  throw new LockOptionsError(
    `The lock ${JSON.stringify(name)} has a result that is not the history of a scheduled job. Give the job a name that singleFlight() does not use.`,
    { lockName: name },
  );
}

/** Returns the occasion that a call is for, which is the next one if the history shows that its trigger was early. */
export function correctOccasion(history: History, occasion: Occasion): Occasion {
  const run = findRun(history, occasion);
  if (!run || !isStray(occasion, run)) return occasion;
  return occasion.next ?? occasion;
}

/** Returns `undefined` if the call has nothing to do. Throws if the history contradicts it, cannot tell, or has a failure. */
export function planStart(history: History, call: Call): Plan | undefined {
  const { occasion } = call;
  const run = findRun(history, occasion);
  if (run && !mayStartAgain(run, call)) {
    const hasFailed = history.failedAt !== undefined && run === findLastStart(history);
    if (hasFailed && !occasion.schedule) throw runError(call, run.scheduledAt, HAS_FAILED);
    if (isStray(occasion, run)) throw runError(call, run.scheduledAt, IS_STRAY);
    return undefined;
  }

  if (isSuperseded(history, call)) return undefined;
  if (run) return planRepeat(history, run, call);
  if (!wasDue(history, call)) return undefined;
  if (occasion.schedule?.isLate) throw missedRunError(call);

  rejectIfForgotten(history, call);
  return { scheduledAt: occasion.time, repeats: 0 };
}

function findRun({ runs }: History, { time, period }: Occasion): Run | undefined {
  return runs.findLast(({ scheduledAt }) => (period ? isWithin(period, scheduledAt) : scheduledAt === time));
}

function mayStartAgain(run: Run, { occasion, isOwn }: Call): boolean {
  if (run.finishedAt !== undefined) return false;
  if (occasion.schedule?.isLate) return false;
  return occasion.repeatable || isOwn(run);
}

/** Whether a call is too late to be another delivery of the trigger that has started this run. */
function isStray({ period, triggeredAt }: Occasion, { startedAt }: Run): boolean {
  if (!period || triggeredAt === undefined) return false;
  return triggeredAt - startedAt > duplicateWindowOf(period);
}

function runError({ name }: Call, time: number, problem: string): LockOptionsError {
  const message = `The run of ${JSON.stringify(name)} at ${formatTime(time)} ${problem}`;
  return new LockOptionsError(message, { lockName: name });
}

/** With `cron`, a run never starts after a later one. With `at`, the caller may be catching up on purpose. */
function isSuperseded(history: History, { occasion: { period }, now }: Call): boolean {
  return !!period && pastRunsOf(history, now).some(({ scheduledAt }) => scheduledAt >= period.end);
}

/** Leaves out what a clock that was ahead has recorded. */
export function pastRunsOf({ runs }: History, now: number): Run[] {
  return runs.filter(({ scheduledAt }) => scheduledAt <= now + MAX_LEAD);
}

function rejectIfForgotten({ runs }: History, call: Call): void {
  if (runs.length < MAX_RUNS) return;
  const { time } = call.occasion;
  const { scheduledAt: oldestKnown } = runs[0] as Run;
  if (time > oldestKnown) return;

  const advice =
    oldestKnown > call.now
      ? "All of them lie in the future. If this instance's clock is right, another was ahead, so forget them with deleteResult()."
      : "Run the job with request() if you are sure that it has not.";
  throw runError(call, time, `precedes the ${MAX_RUNS} runs on record, so it may have happened already. ${advice}`);
}

/** A new process may have brought an edited expression, whose past due times nobody has missed. */
function wasDue(history: History, { occasion: { time, schedule }, now }: Call): boolean {
  if (!schedule?.isNew) return true;
  if (history.next !== undefined) return time >= history.next;

  // The last run alone may be one by hand.
  return pastRunsOf(history, now).some((run) => matchesExpression(run, schedule.expression));
}

export function matchesExpression({ scheduledAt }: Run, expression: Expression): boolean {
  return expression.periodAt(scheduledAt).start === scheduledAt;
}

function missedRunError({ name, occasion: { time }, now }: Call): LockTimeoutError {
  return new LockTimeoutError(
    `The run of ${JSON.stringify(name)} at ${formatTime(time)} is not on record, and this process was down, paused or busy for too long to start it. To make up for it, unless another instance does, call runScheduled() with the same "cron". A longer "wait" allows a later start.`,
    { lockName: name, waited: now - time, attempts: 0, holder: undefined },
  );
}

function planRepeat(history: History, run: Run, { occasion: { schedule, period }, isOwn }: Call): Plan {
  const { scheduledAt, startedAt } = run;
  const earlierRepeats = run === findLastStart(history) ? (history.repeats ?? 0) : 0;
  if (isOwn(run)) return { scheduledAt, repeats: earlierRepeats };

  const repeats = earlierRepeats + 1;
  if (!schedule) return { scheduledAt, repeats };

  const mayBringFix = schedule.isNew && !schedule.hasStarted;
  const maxPause = mayBringFix && repeats < NEW_PROCESS.maxStarts ? NEW_PROCESS.maxPause : Infinity;
  return { scheduledAt, repeats, notBefore: startedAt + Math.min(pauseAfter(earlierRepeats, period), maxPause) };
}

/** Returns the time from a start with this many `repeats` to the next one. The cap leaves tries for late in the period. */
export function pauseAfter(repeats: number, period: Period | undefined): number {
  return Math.min(FIRST_PAUSE * 3 ** repeats, Math.max(period ? lengthOf(period) / 4 : 0, HOUR));
}

/** Returns the run that started last. */
export function findLastStart({ runs }: History): Run | undefined {
  return runs.toSorted((a, b) => b.fence - a.fence)[0];
}

/** Returns the last start, unless its end is on record. */
export function findOpenRun(history: History): Run | undefined {
  const run = findLastStart(history);
  return (run?.finishedAt ?? history.failedAt) === undefined ? run : undefined;
}

/** Returns the last start, unless it has ended or is so old that it must be hung. */
export function findRunInProgress(history: History, now: number, maxHold: number): Run | undefined {
  const run = findOpenRun(history);
  if (!run) return undefined;

  const isRecent = run.startedAt <= now + MAX_LEAD && now - run.startedAt < maxHold;
  return isRecent ? run : undefined;
}

/**
 * A repair by hand is `repeatable` even if its job is not, and recording that would lengthen the grace of the failure, and
 * so end its alert. A repair may also be a new run, but an hour later, every default grace has ended.
 */
export function mayBeRepair(history: History, { repeats }: Plan, now: number): boolean {
  if (repeats > 0) return true;

  const latest = pastRunsOf(history, now).at(-1);
  return !!latest && latest.finishedAt === undefined && now - latest.scheduledAt < HOUR;
}

/** Adds a run, or replaces the one with the same scheduled time. */
export function withRun(runs: readonly Run[], run: Run): Run[] {
  const others = runs.filter(({ scheduledAt }) => scheduledAt !== run.scheduledAt);
  const sorted = [...others, run].sort((a, b) => a.scheduledAt - b.scheduledAt);
  return sorted.slice(-MAX_RUNS);
}
