import { expect, test, vi } from "vitest";
import { isLockError, type Locks } from "../../src/index.ts";
import { SingleFlightError, singleFlight } from "../../src/single-flight.ts";
import { rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { callConcurrently, createCallers, KEEP, resultOf, settle, sleep } from "./support.ts";

const BROKEN = new Error("the source is down");

/** Creates a computation that fails on its first `times` calls. */
function failing(clock: Parameters<typeof sleep>[0], times: number) {
  let count = 0;
  return vi.fn(async () => {
    const mine = ++count;
    await sleep(clock, 500);
    if (mine <= times) throw BROKEN;
    return mine;
  });
}

test("a failed computation rejects with its original error and is not cached, so the next waiter computes", async () => {
  const world = virtualLocks();
  const compute = failing(world.clock, 2);
  const ends = await callConcurrently(6, world, KEEP, compute);
  expect(compute).toHaveBeenCalledTimes(3);
  const failed = ends.filter((end) => end.status === "rejected");
  expect(failed.map(({ reason }) => reason === BROKEN)).toEqual([true, true]);
  expect(ends.filter((end) => end.status === "fulfilled").map(({ value }) => value)).toEqual([3, 3, 3, 3]);
});

test('onFailure: "fail": waiters reject without computing', async () => {
  const world = virtualLocks();
  const compute = failing(world.clock, 1);
  const ends = await callConcurrently(6, world, { keep: "1m", onFailure: "fail" }, compute);
  expect(compute).toHaveBeenCalledTimes(1);
  const reasons = ends.map((end) => (end.status === "rejected" ? end.reason : undefined));
  expect(reasons.filter((reason) => reason === BROKEN)).toHaveLength(1);
  const told = reasons.filter((reason) => reason instanceof SingleFlightError);
  expect(told).toHaveLength(5);
  expect(told[0]).toMatchObject({ name: "SingleFlightError", code: "FAILED", lockName: "x" });
  expect(isLockError(told[0])).toBe(false);
  expect(resultOf(world.store, "x")?.value).toMatch(/^\d{16} !$/);
});

test('onFailure: "fail": a caller that arrives after the failure computes again', async () => {
  const { clock, store } = virtualLocks();
  const [one, two, three] = createCallers(3, store, clock) as [never, never, never];
  const compute = failing(clock, 1);
  const flight = (locks: never) => singleFlight(locks, "x", { keep: "1m", onFailure: "fail" }, compute);
  expect(await clock.runUntilSettled(rejection(flight(one)))).toBe(BROKEN);
  const ends = await settle(clock, [flight(two), flight(three)]);
  expect(ends).toEqual(Array(2).fill({ status: "fulfilled", value: 2 }));
});

test.each(["kept", "taken"])(
  'onFailure: "fail": a caller that arrives after the failure ignores it even if the lock is %s',
  async (how) => {
    const { clock, store } = virtualLocks();
    const [one, two, three, four] = createCallers(4, store, clock) as [Locks, Locks, Locks, Locks];
    const compute = failing(clock, 1);
    const options = { keep: "1m", onFailure: "fail", minHold: how === "kept" ? "3s" : 0 } as const;
    const flight = (locks: Locks) => singleFlight(locks, "x", options, compute);
    const first = rejection(flight(one));
    await clock.advance(100);
    const waited = rejection(flight(two));
    await clock.advance(400);
    if (how === "taken") void four.acquire("x", { ttl: "3s" });
    await clock.advance(500);
    const later = flight(three);
    expect(await clock.runUntilSettled(Promise.all([first, waited, later]))).toEqual([
      BROKEN,
      expect.any(SingleFlightError),
      2,
    ]);
  },
);

test.each([
  [{ keep: 30 }, /"keep" must be "30s" or "30ms"/],
  [{ keep: "31 days" }, /"keep" must be .* got "31 days"/],
  [{}, /"keep" is required/],
  [{ keep: "1m", encode: 1 }, /"encode" must be a function/],
  [{ keep: "1m", onFailure: "throw" }, /"onFailure" must be "retry" or "fail"/],
  [{ keep: "1m", share: 1 }, /"share" must be a boolean/],
  [{ keep: "1m", keeps: 1 }, /Unknown option "keeps".*keep, encode/],
  [{ keep: "1m", fence: false }, /does not support fence: false/],
  [{ keep: "1m", fair: true }, /remove the option/],
])("invalid options are rejected: %j", async (options, message) => {
  const { locks, network } = virtualLocks();
  const call = singleFlight(locks, "x", options as never, () => 1);
  expect(await rejection(call)).toMatchObject({ code: "OPTIONS", message: expect.stringMatching(message) });
  expect(network.calls).toEqual([]);
});

test("an invalid name, computation or locks argument is rejected", async () => {
  const { locks } = virtualLocks();
  const code = "OPTIONS";
  expect(await rejection(singleFlight(locks, "", KEEP, () => 1))).toMatchObject({ code });
  expect(await rejection(singleFlight(locks, "x", KEEP, 1 as never))).toMatchObject({ code });

  const others = [
    [undefined, "must be the result of createLocks"],
    [{}, "must be the result of createLocks"],
    [{ request() {} }, "the same version of holdfast"],
  ] as const;
  for (const [other, text] of others) {
    const error = await rejection(singleFlight(other as never, "x", KEEP, () => 1));
    expect(error).toMatchObject({ code, message: expect.stringContaining(text) });
  }
});

/** Starts another caller's computation, which takes `ms` milliseconds. */
function elsewhere({ clock, rival }: ReturnType<typeof virtualLocks>, ms: number): Promise<string> {
  return singleFlight(rival, "x", KEEP, async () => {
    await sleep(clock, ms);
    return "theirs";
  });
}

test("a call that exceeds wait rejects with TIMEOUT, without computing or leaving anything behind", async () => {
  const world = virtualLocks();
  const { clock, locks, network } = world;
  const theirs = elsewhere(world, 20_000);
  await clock.advance(0);
  const compute = vi.fn();
  const error = await clock.runUntilSettled(rejection(singleFlight(locks, "x", { ...KEEP, wait: "3s" }, compute)));
  expect(error).toMatchObject({ code: "TIMEOUT", lockName: "x", waited: expect.any(Number) });
  expect((error as { waited: number }).waited).toBeLessThanOrEqual(3000);
  expect(compute).not.toHaveBeenCalled();
  await clock.runUntilSettled(theirs);
  expect(network.sent("release")).toBe(1);
});

test("an abort ends the wait with the signal's reason, and the cleanup is passed to waitUntil", async () => {
  const world = virtualLocks();
  const { clock, locks } = world;
  void elsewhere(world, 20_000);
  await clock.advance(0);
  const controller = new AbortController();
  const waitUntil = vi.fn();
  const call = rejection(singleFlight(locks, "x", { ...KEEP, signal: controller.signal, waitUntil }, vi.fn()));
  await clock.advance(500);
  controller.abort("enough");
  expect(await call).toBe("enough");
  // One promise for the call and one for its cleanup.
  expect(waitUntil).toHaveBeenCalledTimes(2);
  await clock.runUntilSettled(Promise.all(waitUntil.mock.calls.flat()));
});

test("singleFlight polls with the same delays and number of requests as acquire", async () => {
  const sent: number[][] = [];
  for (const waiting of ["acquire", "singleFlight"] as const) {
    const world = virtualLocks();
    const { clock, locks, network } = world;
    await world.rival.acquire("x", { ttl: "1h" });
    const call =
      waiting === "acquire" ? locks.acquire("x") : singleFlight(locks, "x", { ...KEEP, keep: "1h" }, () => 1);
    await clock.runUntilSettled(rejection(call));
    sent.push(network.calls.filter(({ command }) => command !== "release").map(({ at }) => at));
  }
  expect(sent[0]?.length).toBeGreaterThan(10);
  expect(sent[1]).toEqual(sent[0]);
});

test("a computing caller emits acquired, and a caller that receives another's result emits only waiting", async () => {
  const world = virtualLocks();
  const { clock, locks, events } = world;
  const theirs = elsewhere(world, 1000);
  await clock.advance(0);
  const mine = singleFlight(locks, "x", KEEP, vi.fn());
  expect(await clock.runUntilSettled(mine)).toBe("theirs");
  expect(events.map(({ type }) => type)).toEqual(["waiting"]);
  await theirs;
  await singleFlight(locks, "y", KEEP, () => 1);
  expect(events.map(({ type }) => type)).toEqual(["waiting", "acquired", "released"]);
});
