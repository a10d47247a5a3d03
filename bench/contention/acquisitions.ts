import { median, quantile } from "../support/statistics.ts";

/** When one acquisition was requested, granted and finished (before the release), in ms of `machineTime()`. */
export interface Acquisition {
  requestedAt: number;
  acquiredAt: number;
  finishedAt: number;
}

/** The statistics of one contended run. */
export interface ContentionStats {
  acquisitions: number;
  /** The time from the first request to the end of the last hold, divided by the total hold time. */
  elapsedRatio: number;
  /** The mean time between a release and the next grant, during which the lock was idle despite waiters. */
  gap: number;
  medianWait: number;
  longestWait: number;
  /** The most grants during a single wait. It is below the number of waiters if none is overtaken. */
  mostGrantsPerWait: number;
}

/** A time in milliseconds that is comparable across all processes on this machine. */
export function machineTime(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

export function contentionStats(acquisitions: readonly Acquisition[]): ContentionStats {
  const waits = acquisitions.map(({ requestedAt, acquiredAt }) => acquiredAt - requestedAt);
  const holds = acquisitions.map(({ acquiredAt, finishedAt }) => finishedAt - acquiredAt);
  const held = sum(holds);
  const gaps = gapsOf(acquisitions);
  const first = Math.min(...acquisitions.map(({ requestedAt }) => requestedAt));
  const last = Math.max(...acquisitions.map(({ finishedAt }) => finishedAt));
  return {
    acquisitions: acquisitions.length,
    elapsedRatio: (last - first) / held,
    gap: sum(gaps) / gaps.length,
    medianWait: median(waits),
    longestWait: quantile(waits, 1),
    mostGrantsPerWait: Math.max(
      ...acquisitions.map(({ requestedAt, acquiredAt }) => grantsWithin(acquisitions, requestedAt, acquiredAt)),
    ),
  };
}

/** @throws if two callers held the lock at the same time. */
export function assertExclusive(contender: string, acquisitions: readonly Acquisition[]): void {
  const overlaps = gapsOf(acquisitions).filter((gap) => gap < 0).length;
  if (overlaps > 0) throw new Error(`${contender} had ${overlaps} overlapping holders`);
}

/** The time between the end of all earlier holds and each grant. It is negative if two holds overlapped. */
function gapsOf(acquisitions: readonly Acquisition[]): number[] {
  const inOrder = acquisitions.toSorted((a, b) => a.acquiredAt - b.acquiredAt);
  let freeAt = inOrder[0]?.finishedAt ?? Number.NaN;
  return inOrder.slice(1).map(({ acquiredAt, finishedAt }) => {
    const gap = acquiredAt - freeAt;
    freeAt = Math.max(freeAt, finishedAt);
    return gap;
  });
}

/** Counts the grants in a time range. */
export function grantsWithin(acquisitions: readonly Acquisition[], from: number, to: number): number {
  return acquisitions.filter(({ acquiredAt }) => acquiredAt >= from && acquiredAt < to).length;
}

const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
