import type { Transport } from "../../src/index.ts";
import { type VirtualClock, virtualClock } from "../../src/testing/virtual-clock.ts";

/**
 * A virtual clock that does not advance while a real server is about to respond. However busy the machine is, only
 * requests that never get a response time out, and they do so without any real delay.
 */
export interface PacedClock {
  clock: VirtualClock;
  /** Wraps an adapter so that the clock waits for its responses, unless `answers` says that none will come. */
  over(transport: Transport, answers?: () => boolean): Transport;
  /** Advances the clock between responses until the promise settles. */
  settle<T>(promise: Promise<T>): Promise<T>;
  /** Advances the clock by `ms` milliseconds. */
  pass(ms: number): Promise<void>;
}

/** Each clock needs its own seed, because clients that generate the same tokens would not contend. */
let seed = 0;

/** In milliseconds. Shorter than any timeout in the tests. */
const STEP = 1000;

export function pacedClock(): PacedClock {
  const clock = virtualClock(++seed);
  let underWay = 0;
  let silent = () => {};

  async function awaited<T>(answer: Promise<T>): Promise<T> {
    underWay++;
    try {
      return await answer;
    } finally {
      if (--underWay === 0) silent();
    }
  }

  /** Waits until no request is in flight. */
  async function quiet(): Promise<void> {
    for (let turns = 0; turns < 3; turns++) {
      await new Promise<void>((resolve) => setImmediate(resolve));
      if (!underWay) continue;
      turns = -1;
      await new Promise<void>((resolve) => {
        silent = resolve;
      });
    }
  }

  async function pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= STEP) {
      await quiet();
      await clock.advance(Math.min(left, STEP));
    }
    await quiet();
  }

  return {
    clock,
    over: ({ set, eval: run }, answers = () => true) => ({
      set: (...command) => (answers() ? awaited(set(...command)) : set(...command)),
      eval: (...command) => (answers() ? awaited(run(...command)) : run(...command)),
    }),
    async settle(promise) {
      let done = false;
      const end = () => {
        done = true;
      };
      promise.then(end, end);
      await quiet();
      while (!done) await pass(STEP);
      return promise;
    },
    pass,
  };
}
