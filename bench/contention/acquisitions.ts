import { median, quantile } from "../support/statistics.ts";

/** When one acquisition was requested, granted and finished (before the release), in ms of `machineTime()`. */
export type Take = readonly [asked: number, granted: number, over: number];

/** The statistics of one contended run. */
export interface Passage {
  acquisitions: number;
  /** The time from the first request to the end of the last hold, divided by the total hold time. */
  stretch: number;
  /** The mean time between a release and the next grant, during which the lock was idle despite waiters. */
  gap: number;
  median: number;
  longest: number;
  /** The most grants during a single wait. It is below the number of waiters if none is overtaken. */
  passed: number;
}

/** A time in milliseconds that is comparable across all processes on this machine. */
export function machineTime(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

export function passageOf(takes: readonly Take[]): Passage {
  const waits = takes.map(([asked, granted]) => granted - asked);
  const holds = takes.map(([, granted, over]) => over - granted);
  const held = sum(holds);
  const gaps = gapsOf(takes);
  const first = Math.min(...takes.map(([asked]) => asked));
  const last = Math.max(...takes.map(([, , over]) => over));
  return {
    acquisitions: takes.length,
    stretch: (last - first) / held,
    gap: sum(gaps) / gaps.length,
    median: median(waits),
    longest: quantile(waits, 1),
    passed: Math.max(...takes.map(([asked, granted]) => grantsWithin(takes, asked, granted))),
  };
}

/** @throws if two callers held the lock at the same time. */
export function assertExclusive(contender: string, takes: readonly Take[]): void {
  const overlaps = gapsOf(takes).filter((gap) => gap < 0).length;
  if (overlaps > 0) throw new Error(`${contender} had ${overlaps} overlapping holders`);
}

/** The time between the end of all earlier holds and each grant. It is negative if two holds overlapped. */
function gapsOf(takes: readonly Take[]): number[] {
  const inOrder = [...takes].sort(([, a], [, b]) => a - b);
  let free = inOrder[0]?.[2] ?? Number.NaN;
  return inOrder.slice(1).map(([, granted, over]) => {
    const gap = granted - free;
    free = Math.max(free, over);
    return gap;
  });
}

/** Counts the grants in a time range. */
export function grantsWithin(takes: readonly Take[], from: number, to: number): number {
  return takes.filter(([, granted]) => granted >= from && granted < to).length;
}

const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
