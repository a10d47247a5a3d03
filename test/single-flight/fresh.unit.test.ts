/**
 * Covers what can go wrong between a trigger and the run that it requests:
 *
 * - A run that has read the old data is in progress when the call starts. Neither its result nor its failure applies to
 *   this caller.
 * - A result is already cached when the call starts.
 * - The run ends between the caller's first and second requests.
 * - Redis executes the first request but the response is lost, so the caller only learns later which run was the last.
 * - Many callers want a new run at the same time. One of them computes, and the others get its result.
 * - The computing caller crashes.
 * - Callers in one process share a wait that one of them started before the others arrived.
 */

import { describe, expect, test, vi } from "vitest";
import type { Locks } from "../../src/index.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { LOST_REPLY } from "../support/virtual/wire.ts";
import { createCallers, KEEP, settle, sleep } from "./support.ts";

const FRESH = { ...KEEP, fresh: true } as const;

/** Creates a computation that takes `ms` milliseconds and records when each run starts. */
function runs({ clock }: Pick<ReturnType<typeof virtualLocks>, "clock">, ms = 1000) {
  const began: number[] = [];
  const run = vi.fn(async () => {
    const mine = began.push(clock.monotonic());
    await sleep(clock, ms);
    return mine;
  });
  return { began, run };
}

test("a fresh call ignores the cached result, which other callers keep getting in the meantime", async () => {
  const world = virtualLocks();
  const { clock, store } = world;
  const [one, two, three] = createCallers(3, store, clock) as [Locks, Locks, Locks];
  const { run } = runs(world);
  expect(await clock.runUntilSettled(singleFlight(one, "x", KEEP, run))).toBe(1);
  const fresh = singleFlight(two, "x", FRESH, run);
  await clock.advance(500);
  expect(await singleFlight(three, "x", KEEP, run)).toBe(1);
  expect(await clock.runUntilSettled(fresh)).toBe(2);
  expect(await singleFlight(three, "x", KEEP, run)).toBe(2);
});

test("a fresh call ignores a run that started earlier, and one new run serves all callers that arrived during it", async () => {
  const world = virtualLocks();
  const { clock, store } = world;
  const { run } = runs(world);
  const [first, ...others] = createCallers(20, store, clock) as [Locks, ...Locks[]];
  const under = singleFlight(first, "x", FRESH, run);
  await clock.advance(500);
  const later = others.map((locks) => singleFlight(locks, "x", FRESH, run));
  expect(await clock.runUntilSettled(under)).toBe(1);
  expect(await clock.runUntilSettled(Promise.all(later))).toEqual(Array(19).fill(2));
  expect(run).toHaveBeenCalledTimes(2);
});

test("a fresh call ignores a run that ends between two of its requests", async () => {
  const world = virtualLocks();
  const { clock, locks, rival, network } = world;
  const { run } = runs(world);
  const under = singleFlight(rival, "x", KEEP, run);
  await clock.advance(990);
  network.treat = ({ nth }) => ({ responseDelay: nth === 1 ? 20 : 0 });
  const later = singleFlight(locks, "x", FRESH, run);
  expect(await clock.runUntilSettled(Promise.all([under, later]))).toEqual([1, 2]);
});

test("a fresh call ignores an earlier run even if its first response is lost", async () => {
  const world = virtualLocks();
  const { clock, locks, rival, network } = world;
  const { began, run } = runs(world, 4000);
  const under = singleFlight(rival, "x", KEEP, run);
  await clock.advance(100);
  network.treat = ({ nth }) => (nth === 1 ? LOST_REPLY : undefined);
  const called = clock.monotonic();
  const later = singleFlight(locks, "x", { ...FRESH, commandTimeout: "1s", wait: "1m" }, run);
  const [, mine] = await clock.runUntilSettled(Promise.all([under, later]));
  expect(began[mine - 1]).toBeGreaterThanOrEqual(called);
});

test("if the computing caller crashes, the next one computes after its TTL", async () => {
  const world = virtualLocks();
  const { clock, store } = world;
  const { run } = runs(world);
  const [dead, ...others] = createCallers(4, store, clock) as [Locks, ...Locks[]];
  void singleFlight(dead, "x", { ...FRESH, ttl: "5s", renew: false }, () => new Promise(() => {})).catch(() => {});
  await clock.advance(0);
  const later = others.map((locks) => singleFlight(locks, "x", { ...FRESH, wait: "1m" }, run));
  expect(await clock.runUntilSettled(Promise.all(later))).toEqual([1, 1, 1]);
});

describe("a run that fails", () => {
  const BROKEN = new Error("broken");

  /** One run is in progress when the other callers arrive. It fails, and so does the next run if `both` is set. */
  async function failing(onFailure: "retry" | "fail", both: boolean) {
    const { clock, store } = virtualLocks();
    const [first, ...others] = createCallers(5, store, clock) as [Locks, ...Locks[]];
    const run = vi.fn(async () => {
      const mine = run.mock.calls.length;
      await sleep(clock, 1000);
      if (mine === 1 || (both && mine === 2)) throw BROKEN;
      return mine;
    });
    const options = { ...FRESH, onFailure } as const;
    const under = singleFlight(first, "x", options, run);
    await clock.advance(500);
    const ends = await settle(clock, [under, ...others.map((locks) => singleFlight(locks, "x", options, run))]);
    return ends.map((end) => (end.status === "fulfilled" ? end.value : end.reason.name)).sort();
  }

  test.each(["retry", "fail"] as const)(
    "does not fail callers that arrived after it started: onFailure %j",
    async (how) => {
      expect(await failing(how, false)).toEqual([2, 2, 2, 2, "Error"]);
    },
  );

  test("fails the callers that waited for it, or is retried, depending on onFailure", async () => {
    const told = Array(3).fill("SingleFlightError");
    expect(await failing("fail", true)).toEqual(["Error", "Error", ...told]);
    expect(await failing("retry", true)).toEqual([3, 3, 3, "Error", "Error"]);
  });

  test("leaves the older result cached for callers without these options", async () => {
    const { clock, locks, rival } = virtualLocks();
    await singleFlight(rival, "x", KEEP, () => "old");
    expect(await rejection(singleFlight(locks, "x", FRESH, () => Promise.reject(BROKEN)))).toBe(BROKEN);
    await clock.advance(10);
    expect(await singleFlight(rival, "x", KEEP, () => "new")).toBe("old");
  });
});

test("a fresh run with keep: 0 deletes the older result", async () => {
  const { clock, locks, rival } = virtualLocks();
  await singleFlight(rival, "x", KEEP, () => "old");
  expect(await singleFlight(locks, "x", { keep: 0, fresh: true }, () => "unkept")).toBe("unkept");
  await clock.advance(2);
  expect(await singleFlight(rival, "x", KEEP, () => "new")).toBe("new");
});

describe("fresh calls that share a wait in one process", () => {
  const SHARED = { ...FRESH, share: true } as const;

  test("are all served by a run that starts after them, and send about one request each", async () => {
    const world = virtualLocks();
    const { clock, locks, network } = world;
    const { began, run } = runs(world);
    const calls: Promise<number>[] = [];
    const called: number[] = [];
    for (let index = 0; index < 50; index++) {
      called.push(clock.monotonic());
      calls.push(singleFlight(locks, "x", SHARED, run));
      await clock.advance(10);
    }
    const results = await clock.runUntilSettled(Promise.all(calls));
    for (const [index, mine] of results.entries())
      expect(began[mine - 1]).toBeGreaterThanOrEqual(called[index] as number);
    expect(run).toHaveBeenCalledTimes(2);
    // The jitter of the shared wait decides how many polls it adds to the first request of each call.
    expect(network.sent("flight-acquire")).toBeLessThan(1.25 * calls.length);
  });

  test("do not delay a caller without fresh", async () => {
    const world = virtualLocks();
    const { clock, locks } = world;
    const { run } = runs(world);
    await clock.runUntilSettled(singleFlight(locks, "x", SHARED, run));
    const fresh = singleFlight(locks, "x", SHARED, run);
    await clock.advance(10);
    const now = clock.monotonic();
    expect(await singleFlight(locks, "x", { ...KEEP, share: true }, run)).toBe(1);
    expect(clock.monotonic()).toBe(now);
    expect(await clock.runUntilSettled(fresh)).toBe(2);
  });

  test("never get the result of a run that another process started before the call", async () => {
    const world = virtualLocks();
    const { clock, locks, rival } = world;
    const { began, run } = runs(world);
    // Run 1 is in progress when the first local caller arrives, and run 2 when the second one does.
    const elsewhere = [singleFlight(rival, "x", FRESH, run)];
    await clock.advance(500);
    elsewhere.push(singleFlight(rival, "x", { ...FRESH, retry: { min: 1, max: 1 } }, run));
    const first = singleFlight(locks, "x", SHARED, run);
    await clock.advance(700);
    expect(run).toHaveBeenCalledTimes(2);
    const called = clock.monotonic();
    const second = singleFlight(locks, "x", SHARED, run);
    await clock.runUntilSettled(Promise.all(elsewhere));
    expect(await clock.runUntilSettled(first)).toBe(2);
    expect(began[(await clock.runUntilSettled(second)) - 1]).toBeGreaterThanOrEqual(called);
  });

  test("time out after wait, or immediately with wait: 0", async () => {
    const world = virtualLocks();
    const { clock, locks, rival } = world;
    await rival.acquire("x", { ttl: "1h" });
    const began = clock.monotonic();
    for (const wait of ["3s", 0] as const) {
      const error = await clock.runUntilSettled(rejection(singleFlight(locks, "x", { ...SHARED, wait }, vi.fn())));
      expect(error).toMatchObject({ code: "TIMEOUT" });
      expect(clock.monotonic() - began).toBeLessThanOrEqual(3000);
    }
  });
});

test("a fresh call with share and wait: 0 gives up on a held lock after one request", async () => {
  const { locks, network, rival } = virtualLocks();
  await rival.acquire("x");

  await failsWith(
    "TIMEOUT",
    singleFlight(locks, "x", { keep: "1m", fresh: true, share: true, wait: 0 }, () => "new"),
  );

  expect(network.sent("flight-acquire")).toBe(1);
});
