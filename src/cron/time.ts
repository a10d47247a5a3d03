// The times that scheduled runs are judged by. Times are in milliseconds since 1970, and durations in milliseconds.
import { DAY } from "../core/duration.ts";

export const SECOND = 1000;
export const MINUTE = 60_000;
export const HOUR = 3_600_000;
export const NEVER: number = Infinity;

/** A run that is older may have expired with its history. */
export const MAX_AGE: number = 32 * DAY;

/** A time that is further ahead comes from a wrong clock. */
export const MAX_LEAD: number = MINUTE;

export const MIN_MARGIN: number = 5 * MINUTE;

/** From one due time up to the next, which is not part of it. */
export interface Period {
  readonly start: number;
  readonly end: number;
}

export const lengthOf = ({ start, end }: Period): number => end - start;

export const isWithin = ({ start, end }: Period, time: number): boolean => time >= start && time < end;

/** Whether a call at this time is an early one for the next period, because timers and clocks are not exact. */
export function isEarlyForNext(period: Period, time: number): boolean {
  return period.end - time <= clamp(lengthOf(period) / 240, 250, MINUTE);
}

/** Whether a call at this time is for the next period if it turns out not to be a duplicate. */
export function mayBeForNext(period: Period, time: number): boolean {
  return period.end - time <= Math.min(lengthOf(period) / 4, MINUTE);
}

/** How long after a run's start a call can still be another delivery of its trigger. Some are up to an hour late. */
export function duplicateWindowOf(period: Period): number {
  return clamp(lengthOf(period) / 4, MINUTE, 61 * MINUTE);
}

/** How late a run may start before it counts as missed. */
export const marginOf = (period: Period): number => clamp(lengthOf(period) / 2, MIN_MARGIN, HOUR);

export const toDate = (time: number | string): Date => new Date(time);

export const formatTime = (time: number): string => toDate(time).toISOString();

const clamp = (value: number, min: number, max: number): number => Math.min(Math.max(value, min), max);
