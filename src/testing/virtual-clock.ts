import type { Clock, Timer } from "../api/clock.ts";

/** A clock that only the test moves. {@link virtualClock} makes it. */
export interface VirtualClock extends Clock {
  /**
   * Moves the time on by `ms` milliseconds, 0 or more. Runs every timer that comes due, in order, each at its own time;
   * promises settle in between. Rejects after 200,000 timers, as they would never end.
   */
  advance(ms: number): Promise<void>;
  /**
   * Moves the time on from timer to timer until the promise has settled, then settles as the promise did. Rejects if no
   * timer is left, and after 200,000 timers.
   */
  runUntilSettled<T>(promise: Promise<T>): Promise<T>;
  /** Sets the wall clock forward by `ms` milliseconds, or back if negative. Monotonic clock and timers do not notice. */
  jumpWall(ms: number): void;
  /** Lets `ms` milliseconds pass while nothing runs: a blocked event loop. Due timers run late, at the next `advance`. */
  block(ms: number): void;
  /** How many timers are still to fire. */
  readonly pending: {
    /** All of them. */
    count: number;
    /** Timers that would keep a process of Node alive. */
    referenced: number;
    /** Timers that would not, after `unref()`. */
    unreferenced: number;
  };
}

/** 2026-11-01. The monotonic clock starts elsewhere, so that a test fails if code takes one for the other. */
const EPOCH = 1_793_491_200_000;

/** More timers than any test needs: after so many they would never end. */
const MANY = 200_000;

interface PendingTimer {
  due: number;
  referenced: boolean;
  callback: () => void;
}

/**
 * Makes a clock whose time passes only when the test moves it. So no test waits, and none depends on how busy the machine
 * is. It moves what runs in this process, such as locks over `memory`. A real server keeps its own time.
 *
 * @param seed A whole number. Clocks with the same seed make the same random numbers and bytes: the same jitter, the same
 *   tokens.
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { createLocks } from "holdfast";
 * import { memory } from "holdfast/memory";
 * import { virtualClock } from "holdfast/testing";
 *
 * const clock = virtualClock();
 * const locks = createLocks(memory({ clock }), { clock });
 * const lease = await locks.acquire("invoice:42", { ttl: "30s" });
 * await clock.advance(30_000);
 * assert.equal(lease.held, false);
 * ```
 */
export function virtualClock(seed = 1): VirtualClock {
  // Taken here, so that fake timers which a test installs later do not stop this clock.
  const soon = laterThanPromises();
  let mono = 5_000;
  let wall = EPOCH;
  let state = seed;
  const timers = new Set<PendingTimer>();

  function pass(ms: number): void {
    mono += ms;
    wall += ms;
  }

  /** Of timers that are due at the same time the first that was started, as a `Set` keeps that order. */
  function earliest(): PendingTimer | undefined {
    let first: PendingTimer | undefined;
    for (const timer of timers) if (!first || timer.due < first.due) first = timer;
    return first;
  }

  function fire(timer: PendingTimer): void {
    timers.delete(timer);
    pass(Math.max(0, timer.due - mono));
    timer.callback();
  }

  // mulberry32 by Tommy Ettinger, public domain.
  function random(): number {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  }

  /** Resolves when no promise callback is left to run. */
  async function settled(): Promise<void> {
    await new Promise<void>(soon);
  }

  return {
    now: () => wall,
    monotonic: () => mono,
    timer(ms, callback): Timer {
      if (Number.isNaN(ms)) throw new Error("cannot set a timer for NaN milliseconds");
      const timer = { due: mono + Math.max(0, ms), referenced: true, callback };
      timers.add(timer);
      return {
        cancel: () => void timers.delete(timer),
        unref: () => {
          timer.referenced = false;
        },
      };
    },
    random,
    randomBytes: (length) => Uint8Array.from({ length }, () => Math.floor(random() * 256)),

    async advance(ms) {
      const until = mono + ms;
      await settled();
      for (let fired = 0; ; fired++) {
        if (fired > MANY) throw new Error(`more than ${MANY} timers within ${ms} ms`);
        const next = earliest();
        if (!next || next.due > until) break;
        fire(next);
        await settled();
      }
      pass(until - mono);
    },

    async runUntilSettled(promise) {
      let done = false;
      const end = () => {
        done = true;
      };
      promise.then(end, end);
      await settled();
      for (let fired = 0; !done; fired++) {
        if (fired > MANY) throw new Error(`not settled after ${MANY} timers`);
        const next = earliest();
        if (!next)
          throw new Error(
            "the promise is pending, and this clock has no timer left that could settle it. Pass the clock to createLocks, and use it for your own sleeps",
          );
        fire(next);
        await settled();
      }
      return promise;
    },

    jumpWall(ms) {
      wall += ms;
    },
    block: pass,
    get pending() {
      const referenced = [...timers].filter((timer) => timer.referenced).length;
      return { count: timers.size, referenced, unreferenced: timers.size - referenced };
    },
  };
}

/**
 * Returns a function that calls back in a later macrotask, after all microtasks. It uses `setImmediate` where there is one,
 * as timers are at least a millisecond late.
 */
function laterThanPromises(): (callback: () => void) => unknown {
  const { setImmediate, setTimeout } = globalThis as { setImmediate?: Later; setTimeout: Later };
  return (callback) => (setImmediate ?? setTimeout)(callback);
}

type Later = (callback: () => void) => unknown;
