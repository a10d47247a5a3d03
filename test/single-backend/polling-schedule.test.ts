// A queued caller without pub/sub polls less often once it has measured a slow queue. The lock is idle while it is
// reserved for a caller that sleeps, so that must cost little time.
import { describe, expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type LocksOptions } from "../../src/index.ts";
import { virtualClock } from "../../src/testing.ts";
import { outcome } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { wire } from "../support/virtual/wire.ts";

const FREE_PLAN_SUBREQUESTS = 50;
const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8];

interface Queue {
  /** How long a caller with pub/sub holds the lock before the polling callers get it, in milliseconds. */
  blocked?: number;
  /** How long each polling caller holds the lock, in the order in which they get it. */
  holds: number[];
  options?: LocksOptions;
}

interface Run {
  /** The time between the holds, in milliseconds. */
  idle: number;
  /** How many callers got the lock. */
  served: number;
  /** For each caller, when it sent its requests. */
  requestTimes: number[][];
}

const repeat = (count: number, hold: number): number[] => Array(count).fill(hold);

async function runQueue({ blocked = 1500, holds, options }: Queue, seed = 1): Promise<Run> {
  const clock = virtualClock(seed);
  const store = memory({ clock });
  const wires = holds.map(() => wire(store, clock, () => ({ requestDelay: 2, responseDelay: 2 })));
  const remainingHolds = [...holds];
  let releasedAt = clock.monotonic();
  let idle = 0;

  async function work(hold: number): Promise<void> {
    idle += clock.monotonic() - releasedAt;
    await sleep(clock, hold);
    releasedAt = clock.monotonic();
  }

  const blocker = createLocks(store, { clock }).request("x", () => work(blocked));
  const calls = wires.map(({ set, eval: evaluate }) => {
    const locks = createLocks({ set, eval: evaluate }, { clock, wait: "10m", ...options });
    return outcome(locks.request("x", () => work(remainingHolds.shift() as number)));
  });
  await clock.runUntilSettled(Promise.all([blocker, ...calls]));

  return {
    idle,
    served: holds.length - remainingHolds.length,
    requestTimes: wires.map(({ calls }) => calls.map(({ at }) => at)),
  };
}

async function measureMeanIdleTime(queue: Queue): Promise<number> {
  const runs = await Promise.all(SEEDS.map((seed) => runQueue(queue, seed)));
  return runs.reduce((sum, { idle }) => sum + idle, 0) / runs.length;
}

describe("a wait of 20 seconds fits Cloudflare's free plan", () => {
  test.for<[string, Queue]>([
    ["behind holds of a second", { holds: repeat(12, 1000) }],
    ["for a semaphore", { holds: repeat(48, 1000), options: { limit: 4 } }],
    ["with fair: true behind holds of 4 seconds", { holds: repeat(5, 4000), options: { fair: true } }],
  ])("%s", async ([, { holds, options }]) => {
    const { requestTimes } = await runQueue({ holds, options: { ...options, wait: "20s" } });
    const most = Math.max(...requestTimes.map(({ length }) => length));

    expect(most).toBeLessThan(FREE_PLAN_SUBREQUESTS);
  });
});

describe("the lock stays busy", () => {
  test.for<[string, Queue, number]>([
    ["when a queue turns fast after three slow holders", { holds: [...repeat(3, 1000), ...repeat(20, 5)] }, 1750],
    ["when a queue turns fast after ten slow holders", { holds: [...repeat(10, 700), ...repeat(20, 5)] }, 2700],
    ["if every eighth hold is long", { holds: repeat(6, 1200).flatMap((long) => [long, ...repeat(7, 5)]) }, 3000],
    ["after one long hold", { blocked: 10_000, holds: repeat(50, 5) }, 2600],
    ["in a fast queue that is long", { holds: repeat(60, 50) }, 1200],
    ["if the callers have a short retry", { holds: repeat(8, 1000), options: { retry: { min: 20, max: 20 } } }, 200],
  ])("%s", async ([, queue, longestIdleTime]) => {
    expect(await measureMeanIdleTime(queue)).toBeLessThan(longestIdleTime);
  });
});

test("callers with a short wait are served in time when a slow queue turns fast", async () => {
  const holds = [...repeat(6, 1000), ...repeat(20, 5)];

  const runs = await Promise.all(SEEDS.map((seed) => runQueue({ holds, options: { wait: 9600 } }, seed)));

  expect(runs.map(({ served }) => served)).toEqual(SEEDS.map(() => holds.length));
});

test("a slow queue does not lengthen a delay beyond a second, even with a long retry", async () => {
  // The first delays are short, so that the callers join the queue in time.
  const retry = (attempt: number) => (attempt < 5 ? 400 : 5000);
  const { requestTimes } = await runQueue({ blocked: 2000, holds: repeat(20, 2000), options: { retry } });

  const pollTimes = requestTimes.map((times) => times.slice(0, -1));
  const delays = pollTimes.flatMap((times) => times.slice(1).map((at, index) => at - (times[index] as number)));
  expect(Math.max(...delays)).toBeLessThan(1100);
});
