/**
 * Covers what can go wrong when a caller rejects a cached result, such as a token that the provider has revoked:
 *
 * - Two callers reject the same result. The second must use what the first computes, rather than compute again.
 * - Another caller computes a new result before this one retries.
 * - The new result is rejected too.
 * - Callers in one process share a wait, and only some of them reject the result.
 */
import { expect, test, vi } from "vitest";
import type { Locks } from "../../src/index.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { createCallers, KEEP, settle, sleep } from "./support.ts";

const not = (refused: unknown) => (kept: unknown) => kept !== refused;

test.each([
  ["in separate processes", 200, undefined],
  ["in one process, with share", 1, true],
  ["in one process, without share", 1, false],
] as const)(
  "200 callers that reject a token cause one refresh, and all get the new token: %s",
  async (_, processes, share) => {
    const { clock, store } = virtualLocks();
    const all = createCallers(processes, store, clock);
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

test("accept adds no requests for an acceptable cached result, and is not called for the caller's own result", async () => {
  const { locks, network } = virtualLocks();
  const accept = vi.fn(async () => true);
  expect(await singleFlight(locks, "x", { ...KEEP, accept }, () => 1)).toBe(1);
  expect(accept).not.toHaveBeenCalled();
  expect(await singleFlight(locks, "x", { ...KEEP, accept }, () => 2)).toBe(1);
  expect(accept).toHaveBeenCalledExactlyOnceWith(1);
  expect(network.calls.map(({ command }) => command)).toEqual(["flight-acquire", "result-release", "flight-acquire"]);
});

test("a result that another caller computes before the retry is offered to accept first", async () => {
  const { clock, locks, rival } = virtualLocks();
  await singleFlight(rival, "x", KEEP, () => "revoked");
  const accept = async (kept: string) => {
    if (kept === "revoked") await singleFlight(rival, "x", { ...KEEP, fresh: true }, () => "new");
    return kept !== "revoked";
  };
  const refresh = vi.fn(() => "again");
  expect(await clock.runUntilSettled(singleFlight(locks, "x", { ...KEEP, accept }, refresh))).toBe("new");
  expect(refresh).not.toHaveBeenCalled();
});

test.each([true, false])("a single wait limits the call, however many results it rejects: share %j", async (share) => {
  const { clock, store } = virtualLocks();
  const [locks, ...others] = createCallers(8, store, clock) as [Locks, ...Locks[]];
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

test("a caller that shares a wait with a rejecting caller gets the cached result immediately", async () => {
  const { clock, locks } = virtualLocks();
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

test('onFailure: "fail": all callers that rejected the same result fail if the next computation fails', async () => {
  const { clock, store } = virtualLocks();
  const all = createCallers(5, store, clock) as [Locks, ...Locks[]];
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

test("if accept throws, the caller gets that error and the result stays cached", async () => {
  const { locks } = virtualLocks();
  await singleFlight(locks, "x", KEEP, () => "kept");
  const broken = new Error("broken");
  const accept = () => {
    throw broken;
  };
  expect(await rejection(singleFlight(locks, "x", { ...KEEP, accept }, vi.fn()))).toBe(broken);
  expect(await singleFlight(locks, "x", KEEP, vi.fn())).toBe("kept");
});
