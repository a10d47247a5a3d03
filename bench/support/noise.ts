import { loadavg } from "node:os";
import { median, medianDeviation } from "./statistics.ts";

/** How steady the machine was, measured by repeating the same computation. */
export interface Noise {
  /** In milliseconds. */
  median: number;
  /** The median absolute deviation and the slowest time, relative to the median. */
  deviation: number;
  slowest: number;
  /** The one-minute load average. */
  load: number;
}

function compute(): number {
  const startedAt = performance.now();
  let state = 1;
  for (let step = 0; step < 2_000_000; step++) state = (Math.imul(state, 1_664_525) + 1_013_904_223) | 0;
  return state === 0 ? Number.NaN : performance.now() - startedAt;
}

export function measureNoise(times = 100): Noise {
  for (let warmUp = 0; warmUp < 10; warmUp++) compute();
  const durations = Array.from({ length: times }, compute);
  const middle = median(durations);
  return {
    median: middle,
    deviation: medianDeviation(durations) / middle,
    slowest: Math.max(...durations) / middle,
    load: loadavg()[0] ?? 0,
  };
}

export function describeNoise({ median, deviation, slowest, load }: Noise): string {
  const percent = (deviation * 100).toFixed(1);
  return `a computation of ${median.toFixed(1)} ms: median deviation ${percent}%, slowest ${slowest.toFixed(1)} ×; load ${load.toFixed(1)}`;
}
