// What a job's history says about a call, and how a run changes it. Times and durations are in milliseconds.
import { LockOptionsError } from "../api/errors.ts";
import { formatDuration } from "../core/duration.ts";
import { decodeHistory, type History, type Run } from "../protocol/history.ts";
import { formatTime, type Occasion } from "./options.ts";

const MAX_RUNS = 20;

/** No scheduler is later than this, so a call after that time belongs to another schedule. */
const MAX_LATENESS = 3_600_000;

export const NO_RUNS: History = { runs: [] };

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

/** Returns the recorded run that this call is for, if there is one. Throws if the history cannot tell. */
export function findRun(name: string, { runs }: History, { time, every }: Occasion): Run | undefined {
  const run =
    every === undefined ? runs.find((each) => each.scheduledAt === time) : findNearRun(name, runs, time, every);
  if (run) return run;

  const oldestKnown = runs.length < MAX_RUNS ? -Infinity : (runs[0] as Run).scheduledAt;
  if (time > oldestKnown) return undefined;
  throw new LockOptionsError(
    `The run of ${JSON.stringify(name)} at ${formatTime(time)} precedes the ${MAX_RUNS} runs on record, so it may have happened already. Check this instance's clock, or run the job with request().`,
    { lockName: name },
  );
}

function findNearRun(name: string, runs: readonly Run[], time: number, every: number): Run | undefined {
  const distanceTo = (run: Run) => Math.abs(run.scheduledAt - time);
  const [nearest] = runs.toSorted((a, b) => distanceTo(a) - distanceTo(b));
  if (!nearest) return undefined;

  const distance = distanceTo(nearest);
  if (distance >= every / 2) return undefined;
  if (distance < Math.min(every / 4, MAX_LATENESS)) return nearest;
  throw new LockOptionsError(
    `This call is ${formatDuration(distance)} away from the run of ${JSON.stringify(name)} at ${formatTime(nearest.scheduledAt)}, but "every" is ${formatDuration(every)}. Set "every" to the shortest interval of the schedule. To run the job by hand, use request().`,
    { lockName: name },
  );
}

/** Returns the run that started last. */
export function findLastRun({ runs }: History): Run | undefined {
  return runs.toSorted((a, b) => b.fence - a.fence)[0];
}

/** Adds a run, or replaces the one with the same scheduled time. */
export function withRun({ runs }: History, run: Run, owner: string | undefined): History {
  const others = runs.filter(({ scheduledAt }) => scheduledAt !== run.scheduledAt);
  const sorted = [...others, run].sort((a, b) => a.scheduledAt - b.scheduledAt);
  return { owner: owner || undefined, runs: sorted.slice(-MAX_RUNS) };
}
