/**
 * What can go wrong between a trigger and the run that it asked for:
 *
 * - a run is under way when the caller comes, and has read the old data: its result, or its failure, is not for this caller
 * - a result is kept when the caller comes
 * - the run ends between the caller's first request and its second
 * - Redis executes the first request, and the reply is lost: the caller learns later which run was the last
 * - many callers want a later run at once: one of them computes, and the others have that result
 * - the caller that computes dies
 * - callers of one process share a wait that one of them began before the others came
 */
import { describe, expect, test, vi } from "vitest";
import type { Locks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { bench, rejection } from "../../support/bench.ts";
import { LOST_REPLY } from "../../support/wire.ts";
import { fleet, KEEP, settle, sleep } from "./support.ts";

const FRESH = { ...KEEP, fresh: true } as const;

/** Runs that last for a second, and when each began. */
function runs({ clock }: Pick<ReturnType<typeof bench>, "clock">, ms = 1000) {
  const began: number[] = [];
  const run = vi.fn(async () => {
    const mine = began.push(clock.monotonic());
    await sleep(clock, ms);
    return mine;
  });
  return { began, run };
}

test("a kept result is not for a caller that wants a fresh one; the others go on with it meanwhile", async () => {
  const world = bench();
  const { clock, store } = world;
  const [one, two, three] = fleet(3, store, clock) as [Locks, Locks, Locks];
  const { run } = runs(world);
  expect(await clock.runUntilSettled(singleFlight(one, "x", KEEP, run))).toBe(1);
  const fresh = singleFlight(two, "x", FRESH, run);
  await clock.advance(500);
  expect(await singleFlight(three, "x", KEEP, run)).toBe(1);
  expect(await clock.runUntilSettled(fresh)).toBe(2);
  expect(await singleFlight(three, "x", KEEP, run)).toBe(2);
});

test("a run that began before the call is not for it, and one run serves all that came meanwhile", async () => {
  const world = bench();
  const { clock, store } = world;
  const { run } = runs(world);
  const [first, ...others] = fleet(20, store, clock) as [Locks, ...Locks[]];
  const under = singleFlight(first, "x", FRESH, run);
  await clock.advance(500);
  const later = others.map((locks) => singleFlight(locks, "x", FRESH, run));
  expect(await clock.runUntilSettled(under)).toBe(1);
  expect(await clock.runUntilSettled(Promise.all(later))).toEqual(Array(19).fill(2));
  expect(run).toHaveBeenCalledTimes(2);
});

test("the run under way ends between two requests of the caller", async () => {
  const world = bench();
  const { clock, locks, rival, network } = world;
  const { run } = runs(world);
  const under = singleFlight(rival, "x", KEEP, run);
  await clock.advance(990);
  network.treat = ({ nth }) => ({ answers: nth === 1 ? 20 : 0 });
  const later = singleFlight(locks, "x", FRESH, run);
  expect(await clock.runUntilSettled(Promise.all([under, later]))).toEqual([1, 2]);
});

test("the first reply is lost: the caller still takes nothing that began before its call", async () => {
  const world = bench();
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

test("a caller that dies while it computes costs its ttl, and the next computes", async () => {
  const world = bench();
  const { clock, store } = world;
  const { run } = runs(world);
  const [dead, ...others] = fleet(4, store, clock) as [Locks, ...Locks[]];
  void singleFlight(dead, "x", { ...FRESH, ttl: "5s", renew: false }, () => new Promise(() => {})).catch(() => {});
  await clock.advance(0);
  const later = others.map((locks) => singleFlight(locks, "x", { ...FRESH, wait: "1m" }, run));
  expect(await clock.runUntilSettled(Promise.all(later))).toEqual([1, 1, 1]);
});

describe("a run that fails", () => {
  const BROKEN = new Error("broken");

  /** One run is under way when the others come. It fails, and so does the next one if `both`. */
  async function failing(onFailure: "retry" | "fail", both: boolean) {
    const { clock, store } = bench();
    const [first, ...others] = fleet(5, store, clock) as [Locks, ...Locks[]];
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

  test.each(["retry", "fail"] as const)("before the call is no failure of this caller: onFailure %j", async (how) => {
    expect(await failing(how, false)).toEqual([2, 2, 2, 2, "Error"]);
  });

  test("after the call is told to all that waited for it, or tried again, as onFailure says", async () => {
    const told = Array(3).fill("SingleFlightError");
    expect(await failing("fail", true)).toEqual(["Error", "Error", ...told]);
    expect(await failing("retry", true)).toEqual([3, 3, 3, "Error", "Error"]);
  });

  test("leaves the older result to callers without these options", async () => {
    const { clock, locks, rival } = bench();
    await singleFlight(rival, "x", KEEP, () => "old");
    expect(await rejection(singleFlight(locks, "x", FRESH, () => Promise.reject(BROKEN)))).toBe(BROKEN);
    await clock.advance(10);
    expect(await singleFlight(rival, "x", KEEP, () => "new")).toBe("old");
  });
});

test("a fresh run that keeps nothing takes the older result away", async () => {
  const { clock, locks, rival } = bench();
  await singleFlight(rival, "x", KEEP, () => "old");
  expect(await singleFlight(locks, "x", { keep: 0, fresh: true }, () => "unkept")).toBe("unkept");
  await clock.advance(2);
  expect(await singleFlight(rival, "x", KEEP, () => "new")).toBe("new");
});

describe("callers of one process that share", () => {
  const SHARED = { ...FRESH, share: true } as const;

  test("have one run after the last of them, and send one request each while they wait together", async () => {
    const world = bench();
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
    expect(network.sent("flight-acquire")).toBeLessThan(60);
  });

  test("a caller without fresh does not wait for them", async () => {
    const world = bench();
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

  test("nor has a caller what one elsewhere began before it came", async () => {
    const world = bench();
    const { clock, locks, rival } = world;
    const { began, run } = runs(world);
    // Run 1 is under way when the first caller here comes, run 2 when the second does.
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

  test("wait bounds it, and wait: 0 waits for nobody", async () => {
    const world = bench();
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
