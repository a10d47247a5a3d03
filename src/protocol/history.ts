// The history of a scheduled job, which is the text of its lock's single-flight result:
//
//   {"cron":1,"owner":"web","next":<due>,"repeatable":true,"repeats":1,"failedAt":<failed>,
//    "runs":[[<scheduled>,<fencing token>,<started>,<finished>],…]}
//
// Times are in milliseconds since 1970. A run lacks the last one until it has finished. `owner`, `repeats` and
// `failedAt` describe the run with the largest fencing token. A reader ignores other members, such as the `resumes` of 0.4.0.

/** Tells a history from other results without parsing them. */
export const isHistory = (text: string): boolean => /^\{"cron":1,.*?"runs":\[\[\d+,\d+,\d[\d,[\]]*\]\}$/s.test(text);
/** The same as a Lua pattern, without its anchors. */
export const HISTORY_PATTERN = '{"cron":1,.-"runs":%[%[%d+,%d+,%d[%d,%[%]]*%]}';

export interface Run {
  readonly scheduledAt: number;
  /** That of the lease under which it started. No other start has the same. */
  readonly fence: number;
  readonly startedAt: number;
  readonly finishedAt?: number | undefined;
}

export interface History {
  readonly owner?: string | undefined;
  /** When the job is next due, by the schedule that has last started it. */
  readonly next?: number | undefined;
  /** Whether the job's failed runs start again by themselves. */
  readonly repeatable?: boolean | undefined;
  /** How often the last start's run had started before. */
  readonly repeats?: number | undefined;
  /** When that start ended without finishing. A crash records nothing. */
  readonly failedAt?: number | undefined;
  /** In the order of their scheduled times. */
  readonly runs: readonly Run[];
}

type StoredRun = [scheduledAt: number, fence: number, startedAt: number, finishedAt?: number];

export function encodeHistory({ owner, next, repeatable, repeats, failedAt, runs }: History): string {
  const stored = runs.map(({ scheduledAt, fence, startedAt, finishedAt }): StoredRun => {
    return finishedAt === undefined ? [scheduledAt, fence, startedAt] : [scheduledAt, fence, startedAt, finishedAt];
  });
  const members = {
    owner: owner || undefined,
    next,
    repeatable: repeatable || undefined,
    repeats: repeats || undefined,
  };
  return JSON.stringify({ cron: 1, ...members, failedAt, runs: stored });
}

/** Returns `undefined` for any other result. */
export function decodeHistory(text: string): History | undefined {
  if (!isHistory(text)) return undefined;

  const { owner, next, repeatable, repeats, failedAt, runs } = parseOrIgnore(text);
  if (owner !== undefined && typeof owner !== "string") return undefined;
  if (!isOptionalNumber(next) || !isOptionalNumber(repeats) || !isOptionalNumber(failedAt)) return undefined;
  if (!Array.isArray(runs) || !runs.every(isStoredRun)) return undefined;
  return {
    owner,
    next,
    repeatable: repeatable === true,
    repeats,
    failedAt,
    runs: runs.map(([scheduledAt, fence, startedAt, finishedAt]) => ({ scheduledAt, fence, startedAt, finishedAt })),
  };
}

const isOptionalNumber = (value: unknown) => value === undefined || typeof value === "number";

function parseOrIgnore(text: string): Partial<Record<keyof History, unknown>> {
  try {
    return JSON.parse(text);
  } catch {
    return {};
  }
}

function isStoredRun(run: unknown): run is StoredRun {
  return Array.isArray(run) && run.length >= 3 && run.every(Number.isSafeInteger);
}
