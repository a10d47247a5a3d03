// The `retry` option sets the delays between the attempts of a waiter.
import { describe, expect, test } from "vitest";
import { type AcquireOptions, createLocks } from "../../src/index.ts";
import { rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { callsOf } from "./fixtures.ts";

const DOUBLING = { min: 50, factor: 2, jitter: 1 };

interface Wait {
  attempts: number;
  /** What every call of `clock.random()` returns. */
  random: number;
  retry?: AcquireOptions["retry"];
}

/** The delays between the attempts of a wait for a held lock, in whole milliseconds. */
async function delaysOf({ attempts, random, retry }: Wait): Promise<number[]> {
  const { clock, network, rival } = virtualLocks();
  await rival.acquire("x", { ttl: "24h" });
  const locks = createLocks(network, { clock: { ...clock, random: () => random }, fair: false });

  await clock.runUntilSettled(rejection(locks.acquire("x", { wait: "12h", maxAttempts: attempts, retry })));

  const times = callsOf(network, "acquire").map(({ at }) => at);
  return times.slice(1).map((at, index) => Math.round(at - times[index]!));
}

test("by default, the delay grows by an eighth per attempt", async () => {
  expect(await delaysOf({ attempts: 5, random: 0.5 })).toEqual([100, 112, 125, 140]);
});

test("by default, jitter changes a delay by up to 50%", async () => {
  expect(await delaysOf({ attempts: 3, random: 0 })).toEqual([50, 56]);
  expect(await delaysOf({ attempts: 3, random: 1 })).toEqual([150, 168]);
});

test("without jitter, the delay grows from min and stays at max", async () => {
  const delays = await delaysOf({ attempts: 9, random: 0.3, retry: { ...DOUBLING, jitter: 0 } });

  expect(delays).toEqual([50, 100, 200, 400, 800, 1000, 1000, 1000]);
});

test("full jitter ranges from nearly 0 to twice the mean, up to max", async () => {
  const retry = DOUBLING;

  expect(await delaysOf({ attempts: 7, random: 0, retry })).toEqual([5, 5, 5, 5, 5, 5]);
  expect(await delaysOf({ attempts: 7, random: 0.25, retry })).toEqual([25, 50, 100, 200, 400, 500]);
  expect(await delaysOf({ attempts: 7, random: 0.9, retry })).toEqual([90, 180, 360, 720, 1000, 1000]);
});

test("a custom jitter and factor apply together", async () => {
  const retry = { min: 100, factor: 3, jitter: 0.2, max: 10_000 };

  expect(await delaysOf({ attempts: 4, random: 0, retry })).toEqual([80, 240, 720]);
  expect(await delaysOf({ attempts: 4, random: 1, retry })).toEqual([120, 360, 1080]);
});

test("a min of 0 is raised to 5 ms, to prevent a busy loop", async () => {
  expect(await delaysOf({ attempts: 4, random: 0, retry: { ...DOUBLING, min: 0 } })).toEqual([5, 5, 5]);
});

describe("a retry function", () => {
  test.each(["0.2s", "200", "2e2"])("may return the string %j", async (delay) => {
    expect(await delaysOf({ attempts: 3, random: 0.5, retry: () => delay as never })).toEqual([200, 200]);
  });

  test.each([0, -5, 4.9, Number.NaN, -Infinity, undefined, "soon", {}])("that returns %o waits 5 ms", async (delay) => {
    expect(await delaysOf({ attempts: 4, random: 0.5, retry: () => delay as never })).toEqual([5, 5, 5]);
  });

  test("that returns NaN still lets a queued caller acquire the lock", async () => {
    const { clock, locks, rival } = virtualLocks();
    await rival.acquire("x", { ttl: "100ms" });

    const lease = await clock.runUntilSettled(locks.acquire("x", { fair: true, retry: () => Number.NaN }));

    expect(lease.held).toBe(true);
  });
});
