/**
 * What can go wrong when a caller refuses a kept result, say a token that the provider has revoked:
 *
 * - two callers refuse the same result: the second must take what the first computes, not compute again
 * - another has computed a new result before the caller asks again
 * - the new result is refused as well
 * - callers of one process share a wait, and only some of them refuse
 */
import { expect, test, vi } from "vitest";
import type { Locks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { bench, rejection } from "../../support/bench.ts";
import { fleet, KEEP, settle, sleep } from "./support.ts";

const not = (refused: unknown) => (kept: unknown) => kept !== refused;

test.each([
  ["in processes of their own", 200, undefined],
  ["in one process, which share", 1, true],
  ["in one process, each for itself", 1, false],
] as const)(
  "two hundred callers refuse a token: one refresh, and none gets it back: %s",
  async (_, processes, share) => {
    const { clock, store } = bench();
    const all = fleet(processes, store, clock);
    const at = (index: number) => all[index % processes] as Locks;
    await singleFlight(at(0), "x", KEEP, () => "revoked");
    const refresh = vi.fn(() => sleep(clock, 300).then(() => "new"));
    const options = { ...KEEP, share, accept: not("revoked"), wait: "1m" } as const;
    const calls = Array.from({ length: 200 }, (__, index) => singleFlight(at(index), "x", options, refresh));
    const ends = await settle(clock, calls);
    expect(ends.map((end) => end.status === "fulfilled" && end.value)).toEqual(Array(200).fill("new"));
    expect(refresh).toHaveBeenCalledTimes(1);
  },
);

test("a kept result that will do costs what it costs without accept, and what a caller computed itself is its own", async () => {
  const { locks, network } = bench();
  const accept = vi.fn(async () => true);
  expect(await singleFlight(locks, "x", { ...KEEP, accept }, () => 1)).toBe(1);
  expect(accept).not.toHaveBeenCalled();
  expect(await singleFlight(locks, "x", { ...KEEP, accept }, () => 2)).toBe(1);
  expect(accept).toHaveBeenCalledExactlyOnceWith(1);
  expect(network.calls.map(({ command }) => command)).toEqual(["flight-acquire", "land", "flight-acquire"]);
});

test("another has computed before the caller asks again: its result is offered first", async () => {
  const { clock, locks, rival } = bench();
  await singleFlight(rival, "x", KEEP, () => "revoked");
  const accept = async (kept: string) => {
    if (kept === "revoked") await singleFlight(rival, "x", { ...KEEP, fresh: true }, () => "new");
    return kept !== "revoked";
  };
  const refresh = vi.fn(() => "again");
  expect(await clock.runUntilSettled(singleFlight(locks, "x", { ...KEEP, accept }, refresh))).toBe("new");
  expect(refresh).not.toHaveBeenCalled();
});

test.each([true, false])("one wait bounds the call, however often a result is refused: share %j", async (share) => {
  const { clock, store } = bench();
  const [locks, ...others] = fleet(8, store, clock) as [Locks, ...Locks[]];
  const compute = () => sleep(clock, 1000);
  const theirs = others.map((each) => singleFlight(each, "x", { keep: 0, wait: "1m" }, compute));
  await clock.advance(0);
  const began = clock.monotonic();
  const picky = { ...KEEP, accept: () => false, share, wait: "5s" } as const;
  const error = await clock.runUntilSettled(rejection(singleFlight(locks, "x", picky, vi.fn())));
  expect(error).toMatchObject({ code: "TIMEOUT" });
  expect((error as { waited: number }).waited).toBeGreaterThan(4000);
  expect(clock.monotonic() - began).toBeLessThanOrEqual(5000);
  await settle(clock, theirs);
});

test("who shares a wait with a caller that refuses has the kept result at once", async () => {
  const { clock, locks } = bench();
  const options = { ...KEEP, share: true } as const;
  await singleFlight(locks, "x", options, () => "old");
  const now = clock.monotonic();
  const refusing = singleFlight(locks, "x", { ...options, accept: not("old") }, () =>
    sleep(clock, 1000).then(() => "new"),
  );
  expect(await singleFlight(locks, "x", options, vi.fn())).toBe("old");
  expect(await singleFlight(locks, "x", options, vi.fn())).toBe("old");
  expect(clock.monotonic()).toBe(now);
  expect(await clock.runUntilSettled(refusing)).toBe("new");
});

test('onFailure: "fail": all that refused the same result are told that the next computation failed', async () => {
  const { clock, store } = bench();
  const all = fleet(5, store, clock) as [Locks, ...Locks[]];
  await singleFlight(all[0], "x", KEEP, () => "revoked");
  const refresh = vi.fn(() => sleep(clock, 100).then(() => Promise.reject(new Error("the provider is down"))));
  const options = { ...KEEP, accept: not("revoked"), onFailure: "fail" } as const;
  const ends = await settle(
    clock,
    all.map((locks) => singleFlight(locks, "x", options, refresh)),
  );
  expect(refresh).toHaveBeenCalledTimes(1);
  expect(ends.map((end) => end.status === "rejected" && end.reason.name).sort()).toEqual([
    "Error",
    ...Array(4).fill("SingleFlightError"),
  ]);
});

test("an accept that throws is the caller's error, and the result stays", async () => {
  const { locks } = bench();
  await singleFlight(locks, "x", KEEP, () => "kept");
  const broken = new Error("broken");
  const accept = () => {
    throw broken;
  };
  expect(await rejection(singleFlight(locks, "x", { ...KEEP, accept }, vi.fn()))).toBe(broken);
  expect(await singleFlight(locks, "x", KEEP, vi.fn())).toBe("kept");
});
