// The history of a scheduled job, which is the text of its lock's single-flight result:
//
//   {"cron":1,"owner":"web","runs":[[<scheduled>,<fencing token>,<started>,<finished>],…]}
//
// Times are in milliseconds since 1970. A run lacks the last one until it has finished. The owner is that of the run
// with the largest fencing token, and is left out if it has none.

/** How every history starts. */
export const HISTORY_HEAD = '{"cron":1,';

export interface Run {
  readonly scheduledAt: number;
  /** That of the lease under which it started. No other start has the same. */
  readonly fence: number;
  readonly startedAt: number;
  readonly finishedAt?: number | undefined;
}

export interface History {
  readonly owner?: string | undefined;
  /** In the order of their scheduled times. */
  readonly runs: readonly Run[];
}

type StoredRun = [scheduledAt: number, fence: number, startedAt: number, finishedAt?: number];

export function encodeHistory({ owner, runs }: History): string {
  const stored = runs.map(({ scheduledAt, fence, startedAt, finishedAt }): StoredRun => {
    return finishedAt === undefined ? [scheduledAt, fence, startedAt] : [scheduledAt, fence, startedAt, finishedAt];
  });
  return JSON.stringify({ cron: 1, owner, runs: stored });
}

/** Returns `undefined` for any other result. */
export function decodeHistory(text: string): History | undefined {
  if (!text.startsWith(HISTORY_HEAD)) return undefined;

  const { owner, runs } = parseOrIgnore(text);
  if (owner !== undefined && typeof owner !== "string") return undefined;
  if (!Array.isArray(runs) || !runs.every(isStoredRun)) return undefined;
  return {
    owner,
    runs: runs.map(([scheduledAt, fence, startedAt, finishedAt]) => ({ scheduledAt, fence, startedAt, finishedAt })),
  };
}

function parseOrIgnore(text: string): { owner?: unknown; runs?: unknown } {
  try {
    return JSON.parse(text);
  } catch {
    return {};
  }
}

function isStoredRun(run: unknown): run is StoredRun {
  return Array.isArray(run) && run.length >= 3 && run.every(Number.isSafeInteger);
}
