import { expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { SingleFlightError, singleFlight } from "../../src/single-flight.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";
import { createCallers, KEEP, resultOf, sleep } from "./support.ts";

test("a plain request does not read, store or delete a cached result", async () => {
  const { locks, store } = virtualLocks();
  expect(await locks.request("x", () => "mine")).toBe("mine");
  expect(resultOf(store, "x")).toBeUndefined();
  expect(await singleFlight(locks, "x", KEEP, () => "kept")).toBe("kept");
  expect(await locks.request("x", () => "mine")).toBe("mine");
  expect(await singleFlight(locks, "x", KEEP, () => "again")).toBe("kept");
});

test("if the computing caller crashes, the lock stays held for its TTL and then the next waiter computes", async () => {
  const { clock, store } = virtualLocks();
  const [dead, next] = createCallers(2, store, clock) as [never, never];
  const began = clock.monotonic();
  void singleFlight(dead, "x", { ...KEEP, ttl: "5s", renew: false }, () => new Promise(() => {})).catch(() => {});
  await clock.advance(0);
  const later = singleFlight(next, "x", { ...KEEP, wait: "1m" }, () => clock.monotonic() - began);
  const after = await clock.runUntilSettled(later);
  expect(after).toBeGreaterThanOrEqual(5000);
  expect(after).toBeLessThan(6500);
});

test.each(["unavailable", "rejecting commands"])("nothing is computed without the lock: Redis is %s", async (how) => {
  const { clock, locks, network } = virtualLocks();
  network.treat = () => (how === "unavailable" ? BLACK_HOLE : { refuses: new Error("NOAUTH") });
  const compute = vi.fn();
  for (const share of [true, false]) {
    const flight = singleFlight(locks, "x", { ...KEEP, share }, compute);
    expect(await clock.runUntilSettled(rejection(flight))).toMatchObject({ code: "BACKEND" });
  }
  expect(compute).not.toHaveBeenCalled();
});

test('onFailure: "fail": waiters poll at least once a second, so that none misses the failure', async () => {
  const { clock, store } = virtualLocks();
  const [one, ...others] = createCallers(4, store, clock) as [never, never, never, never];
  const options = {
    keep: "1h",
    onFailure: "fail",
    wait: "1m",
    retry: { min: 20_000, max: 20_000, jitter: 0 },
  } as const;
  const compute = vi.fn(() => sleep(clock, 1500).then(() => Promise.reject(new Error("broken"))));
  const first = rejection(singleFlight(one, "x", options, compute));
  await clock.advance(10);
  const began = clock.monotonic();
  const told = others.map((locks) => rejection(singleFlight(locks, "x", options, compute)));
  expect(await clock.runUntilSettled(Promise.all(told))).toEqual(Array(3).fill(expect.any(SingleFlightError)));
  expect(clock.monotonic() - began).toBeLessThanOrEqual(3000);
  await first;
  expect(compute).toHaveBeenCalledTimes(1);
});

test.each<[string, (args: readonly unknown[]) => string]>([
  ["@upstash/redis", (args) => `READONLY, command was: ${JSON.stringify(["eval", ...args])}`],
  ["a custom client", (args) => `READONLY: ${args.join(" ")}`],
  ["a client that quotes arguments", (args) => `READONLY: ${JSON.stringify(args)}`],
])("events never contain a result, even if %s includes the command in its errors", async (_, says) => {
  const { clock, locks, network, events } = virtualLocks();
  await singleFlight(locks, "x", KEEP, () => "hush");
  await singleFlight(locks, "x", KEEP, () => "other");
  network.treat = ({ command: sent, args }) =>
    sent === "result-release" ? { refuses: new Error(says(args)) } : undefined;
  await clock.runUntilSettled(singleFlight(locks, "y", KEEP, () => "hush"));
  await clock.advance(30_000);
  expect(events.map(({ type, during }) => during ?? type)).toEqual(["acquired", "released", "acquired", "release"]);
  const shown = JSON.stringify(events.map((event) => [event, event.error?.message, event.error?.stack]));
  expect(shown).toContain("READONLY");
  expect(shown).not.toContain("hush");
});

test("with a quorum, computing takes two more round trips than a plain lock, and a cached result takes one", async () => {
  const TRIP = 10;
  const clock = virtualClock();
  const slow = (): Transport => {
    const store = memory({ clock });
    return {
      set: (...args) => sleep(clock, TRIP).then(() => store.set(...args)),
      eval: (...args) => sleep(clock, TRIP).then(() => store.eval(...args)),
    };
  };
  const locks = createLocks(quorum([slow(), slow(), slow()]), { clock });
  const trips = async (ask: (done: () => number) => Promise<number>) => {
    const began = clock.monotonic();
    return (await clock.runUntilSettled(ask(() => clock.monotonic() - began))) / TRIP;
  };
  const lock = await trips((done) => locks.acquire("a").then(done));
  const more = (await trips((done) => singleFlight(locks, "x", KEEP, done))) - lock;
  const served = await trips((done) => singleFlight(locks, "x", KEEP, () => 0).then(done));
  expect([more, served]).toEqual([2, 1]);
});
