// What a job's state says about its health. Times and durations are in milliseconds.
import type { Expression } from "./expression.ts";
import type { JobState } from "./job-state.ts";
import { describeRun } from "./last-run.ts";
import type { OverdueSettings } from "./options.ts";
import { MAX_RUNS, matchesExpression, pastRunsOf } from "./runs.ts";
import { HOUR, isWithin, MAX_AGE, MIN_MARGIN, marginOf, toDate } from "./time.ts";
import type { RecentRun } from "./types.ts";

export function isPastGrace(state: JobState, { expression, grace }: OverdueSettings, now: number): boolean {
  const dueAt = expression.periodAt(now - (grace ?? chooseGrace(state, expression, now))).start;
  if (dueAt < now - MAX_AGE) return false;
  return !pastRunsOf(state.history, now).some((run) => run.scheduledAt >= dueAt && run.finishedAt !== undefined);
}

/** Until a run finishes, this never grows past a grace that has ended, so an alert cannot end by itself. */
function chooseGrace({ history, running }: JobState, expression: Expression, now: number): number {
  const runs = pastRunsOf(history, now);
  const finished = runs.findLast(({ finishedAt }) => finishedAt !== undefined);
  // This leaves out a run by hand before the next due time.
  const nextDueAt = finished ? expression.periodAt(finished.scheduledAt).end : -Infinity;
  const nextRuns = runs.filter(({ scheduledAt }) => scheduledAt >= nextDueAt);

  // A run that outlasts its interval displaces the due times before its finish.
  const expectedAt = finished?.finishedAt
    ? expression.periodAt(Math.max(finished.finishedAt, finished.scheduledAt)).end
    : nextRuns[0]?.scheduledAt;
  if (expectedAt === undefined) return HOUR;

  const margin = marginOf(expression.periodAt(expectedAt));
  const hasFailed = nextRuns.some((run) => run !== running || history.repeats);
  if (hasFailed) return history.repeatable ? margin : MIN_MARGIN;

  const isLate = finished && (nextRuns[0]?.startedAt ?? now) >= expectedAt + margin;
  return isLate ? margin : HOUR;
}

export function listRecentRuns(state: JobState, settings: OverdueSettings, now: number): RecentRun[] {
  const runs = pastRunsOf(state.history, now).map((run): RecentRun => {
    const unfinished = run === state.running ? "running" : "failed";
    return { ...describeRun(state.history, run), state: run.finishedAt === undefined ? unfinished : "finished" };
  });
  return [...runs, ...listDueTimesWithoutRun(state, settings, now)].sort((a, b) => +b.at - +a.at).slice(0, MAX_RUNS);
}

/** Goes back to the oldest run. Without any, it only returns the latest due time. */
function listDueTimesWithoutRun(state: JobState, settings: OverdueSettings, now: number): RecentRun[] {
  const { expression, grace = HOUR } = settings;
  const runs = pastRunsOf(state.history, now);
  // The job may have been added or moved after an earlier due time.
  const followedSince = runs.find((run) => matchesExpression(run, expression))?.scheduledAt ?? Infinity;
  const oldest = runs[0]?.scheduledAt ?? -Infinity;
  // This leaves a row for the latest run, however many due times have followed it.
  const maxCount = runs.length > 0 ? MAX_RUNS - 1 : 1;

  const dueTimes: RecentRun[] = [];
  let period = expression.periodAt(now - Math.min(grace, MIN_MARGIN));
  while (period.start > oldest && dueTimes.length < maxCount) {
    const isLate = now >= period.start + Math.min(grace, marginOf(period));
    if (isLate && !runs.some(({ scheduledAt }) => isWithin(period, scheduledAt))) {
      dueTimes.push({ at: toDate(period.start), state: period.start > followedSince ? "missed" : "unknown" });
    }
    period = expression.periodAt(period.start - 1);
  }
  return dueTimes;
}
