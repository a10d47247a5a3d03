// The history of a scheduled job, which is the text of its lock's single-flight result:
//
//   {"cron":1,"owner":"web","resumes":1,"runs":[[<scheduled>,<fencing token>,<started>,<finished>],…]}
//
// Times are in milliseconds since 1970. A run lacks the last one until it has finished. `owner` and `resumes` describe
// the run with the largest fencing token, and are left out if it has none.

/** Tells a history from other results without parsing them. */
export const isHistory = (text: string): boolean => /^\{"cron":1,.*?"runs":\[\[\d+,\d+,\d+[\d,[\]]*\]\}$/s.test(text);
/** The same as a Lua pattern, without its anchors. */
export const HISTORY_PATTERN = '{"cron":1,.-"runs":%[%[%d+,%d+,%d+[%d,%[%]]*%]}';

export interface Run {
  readonly scheduledAt: number;
  /** That of the lease under which it started. No other start has the same. */
  readonly fence: number;
  readonly startedAt: number;
  readonly finishedAt?: number | undefined;
}

export interface History {
  readonly owner?: string | undefined;
  /** How many of its starts came from a process that was starting up. */
  readonly resumes?: number | undefined;
  /** In the order of their scheduled times. */
  readonly runs: readonly Run[];
}

type StoredRun = [scheduledAt: number, fence: number, startedAt: number, finishedAt?: number];

export function encodeHistory({ owner, resumes, runs }: History): string {
  const stored = runs.map(({ scheduledAt, fence, startedAt, finishedAt }): StoredRun => {
    return finishedAt === undefined ? [scheduledAt, fence, startedAt] : [scheduledAt, fence, startedAt, finishedAt];
  });
  return JSON.stringify({ cron: 1, owner: owner || undefined, resumes: resumes || undefined, runs: stored });
}

/** Returns `undefined` for any other result. */
export function decodeHistory(text: string): History | undefined {
  if (!isHistory(text)) return undefined;

  const { owner, resumes, runs } = parseOrIgnore(text);
  if (owner !== undefined && typeof owner !== "string") return undefined;
  if (resumes !== undefined && typeof resumes !== "number") return undefined;
  if (!Array.isArray(runs) || !runs.every(isStoredRun)) return undefined;
  return {
    owner,
    resumes,
    runs: runs.map(([scheduledAt, fence, startedAt, finishedAt]) => ({ scheduledAt, fence, startedAt, finishedAt })),
  };
}

function parseOrIgnore(text: string): { owner?: unknown; resumes?: unknown; runs?: unknown } {
  try {
    return JSON.parse(text);
  } catch {
    return {};
  }
}

function isStoredRun(run: unknown): run is StoredRun {
  return Array.isArray(run) && run.length >= 3 && run.every(Number.isSafeInteger);
}
