import type { Clock } from "../api/clock.ts";
import { platformClock } from "../api/clock.ts";

/**
 * Returns the platform's clock, modified to read monotonic time from `Date` too. Use it with fake timers that replace
 * `Date` and `setTimeout` but not `performance.now`, such as those of `node:test`, or Vitest's if `toFake` omits
 * `performance`. Without it, monotonic time does not follow the fake timers, so a wait would never time out. Do not use
 * it in production, because the wall clock can jump.
 *
 * @example
 * ```ts
 * import { mock } from "node:test";
 * import { createLocks } from "holdfast";
 * import { memory } from "holdfast/memory";
 * import { dateClock } from "holdfast/testing";
 *
 * mock.timers.enable({ apis: ["setTimeout", "Date"] });
 * const locks = createLocks(memory(), { clock: dateClock() });
 * ```
 */
export function dateClock(): Clock {
  return { ...platformClock, monotonic: platformClock.now };
}
