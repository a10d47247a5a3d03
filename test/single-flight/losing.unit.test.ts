import { expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Lease, type LockEvent, type Locks, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE, LOST_REPLY } from "../support/virtual/wire.ts";
import { createCallers, KEEP, resultOf, settle, sleep } from "./support.ts";

test("if the lease expires during the computation, the result is not cached but is attached to the LOST error", async () => {
  const { clock, locks, store, network } = virtualLocks();
  const flight = singleFlight(locks, "x", { ...KEEP, ttl: "2s", renew: false }, () => {
    clock.block(2500);
    return "too late";
  });
  expect(await rejection(flight)).toMatchObject({ code: "LOST", reason: "expired", result: "too late" });
  expect(network.sent("result-release")).toBe(0);
  expect(resultOf(store, "x")).toBeUndefined();
  expect(await singleFlight(locks, "x", KEEP, () => "in time")).toBe("in time");
});

test("the result is not cached if the lock was taken without this process noticing", async () => {
  const { locks, rival, store, network } = virtualLocks();
  const flight = singleFlight(locks, "x", KEEP, async () => {
    await rival.forceRelease("x");
    return "forced";
  });
  expect(await rejection(flight)).toMatchObject({ code: "LOST", reason: "taken", result: "forced" });
  expect(network.sent("result-release")).toBe(1);
  expect(resultOf(store, "x")).toBeUndefined();
});

test("the result is not cached after close() or maxHold, even though Redis still holds the lock", async () => {
  const { clock, locks, store, network } = virtualLocks();
  const options = { ...KEEP, ttl: "2s", maxHold: "4s" } as const;
  const long = singleFlight(locks, "x", options, () => sleep(clock, 4500));
  expect(await clock.runUntilSettled(rejection(long))).toMatchObject({ code: "LOST", reason: "max-hold" });
  const closed = singleFlight(locks, "y", KEEP, () => sleep(clock, 500));
  await clock.advance(100);
  const closing = locks.close();
  expect(await clock.runUntilSettled(rejection(closed))).toMatchObject({ code: "LOST", reason: "closed" });
  await clock.runUntilSettled(closing);
  expect(network.sent("result-release")).toBe(0);
  expect([resultOf(store, "x"), resultOf(store, "y")]).toEqual([undefined, undefined]);
});

test("a stale computation does not overwrite a later one, whenever its request arrives", async () => {
  const { clock, locks, rival, store, network } = virtualLocks();
  // The result is sent in time, but stays in flight for longer than the lock's TTL.
  network.treat = ({ command }) => (command === "result-release" ? { requestDelay: 10_000 } : undefined);
  const stale = singleFlight(locks, "x", { ...KEEP, ttl: "2s" }, () => "stale");
  await clock.advance(5000);
  expect(await singleFlight(rival, "x", KEEP, () => "later")).toBe("later");
  const kept = resultOf(store, "x");
  await clock.advance(20_000);
  expect(await clock.runUntilSettled(stale)).toBe("stale");
  expect(resultOf(store, "x")?.value).toBe(kept?.value);
  expect(network.sent("result-release")).toBeGreaterThan(0);
});

test("a late duplicate request neither extends a cached result nor restores an expired one", async () => {
  const { clock, locks, store, network } = virtualLocks();
  const sends = vi.spyOn(network, "eval");
  expect(await singleFlight(locks, "x", KEEP, () => "first")).toBe("first");
  const again = () => store.eval(...sends.mock.lastCall!);
  await clock.advance(30_000);
  await again();
  expect(resultOf(store, "x")?.pttl).toBe(30_000);
  await clock.advance(30_001);
  await again();
  expect(resultOf(store, "x")).toBeUndefined();
});

test("a result whose confirmation is lost is stored once and returned to its caller", async () => {
  const { clock, locks, store, network } = virtualLocks();
  network.treat = ({ command, nth }) => (command === "result-release" && nth === 1 ? LOST_REPLY : undefined);
  const compute = vi.fn(() => "made");
  expect(await clock.runUntilSettled(singleFlight(locks, "x", KEEP, compute))).toBe("made");
  await clock.advance(10_000);
  expect(network.sent("result-release")).toBe(2);
  expect(resultOf(store, "x")?.value).toMatch(/ =made$|="made"$/);
  expect(compute).toHaveBeenCalledTimes(1);
  // The result's TTL counts from when it was first stored, not from the retry.
  expect(resultOf(store, "x")?.pttl).toBeLessThan(60_000);
});

test("the caller gets its result even if it could not be stored in Redis", async () => {
  const { clock, locks, events, network } = virtualLocks();
  network.treat = ({ command }) => (command === "result-release" ? BLACK_HOLE : undefined);
  expect(await clock.runUntilSettled(singleFlight(locks, "x", KEEP, () => "made"))).toBe("made");
  await clock.advance(30_000);
  expect(events).toContainEqual(expect.objectContaining({ type: "failed", during: "release" }));
});

test("a request that got no response is cleaned up after another caller's result arrives", async () => {
  const { clock, locks, rival, store, network } = virtualLocks();
  network.treat = ({ command, nth }) => (command === "flight-acquire" && nth === 1 ? { ...BLACK_HOLE } : undefined);
  const late = singleFlight(locks, "x", { ...KEEP, commandTimeout: "1s" }, () => "mine");
  await singleFlight(rival, "x", KEEP, () => "theirs");
  expect(await clock.runUntilSettled(late)).toBe("theirs");
  await clock.advance(100);
  const { token } = network.calls[0] ?? {};
  expect(network.calls.filter(({ command }) => command === "release").map((call) => call.token)).toEqual([token]);
  expect(store.entries().find(({ key }) => key === "fence.7t5:lock:x")?.value).toContain(`.${token?.slice(0, 23)}`);
});

test("the error for a malformed response does not leak the result", async () => {
  const { clock, locks, network, rival } = virtualLocks();
  await singleFlight(rival, "x", KEEP, () => "hush");
  network.treat = ({ command }) =>
    command === "flight-acquire" ? { replacementReply: ["kept", -1, "not a fence", '="hush"'] } : undefined;
  const error = await clock.runUntilSettled(rejection(singleFlight(locks, "x", { ...KEEP, wait: "1s" }, () => 1)));
  expect(error).toMatchObject({ code: "BACKEND", message: expect.stringContaining("kept") });
  expect(`${(error as Error).message} ${(error as Error).cause}`).not.toContain("hush");
});

test.each(["release", "handOver"] as const)(
  "a computation that ends its lease with %s serves its caller and those sharing its wait, but is not cached",
  async (end) => {
    const { clock, store } = virtualLocks();
    const [one, two] = createCallers(2, store, clock) as [Locks, Locks];
    const compute = vi.fn(async (lease: Lease) => {
      await lease[end]();
      await sleep(clock, 5000);
      return "early";
    });
    const options = { ...KEEP, share: true, ttl: "2s" } as const;
    const flights = [0, 1].map(() => singleFlight(one, "x", options, compute));
    await clock.advance(100);
    const began = clock.monotonic();
    const elsewhere = singleFlight(two, "x", { keep: 0 }, () => clock.monotonic() - began);
    expect(await clock.runUntilSettled(elsewhere)).toBeLessThan(4000);
    expect(await settle(clock, flights)).toEqual(Array(2).fill({ status: "fulfilled", value: "early" }));
    expect(compute).toHaveBeenCalledTimes(1);
    expect(resultOf(store, "x")).toBeUndefined();
  },
);

test("minHold keeps the lock held, and the cached result is still served", async () => {
  const { clock, store } = virtualLocks();
  const [one, two] = createCallers(2, store, clock) as [never, never];
  const options = { ...KEEP, minHold: "50s" } as const;
  expect(await singleFlight(one, "x", options, () => 1)).toBe(1);
  expect(await createLocks(store, { clock }).tryAcquire("x")).toBeNull();
  expect(await singleFlight(two, "x", options, () => 2)).toBe(1);
});

test.each([1, 3])("the event for a refused result counts from the acquisition, with %i servers", async (count) => {
  const { clock } = virtualLocks();
  const refusing = (): Transport => {
    const store = memory({ clock });
    return {
      ...store,
      async eval(script, keys, args) {
        if (args.join().includes("too large")) throw new Error("ERR max request size exceeded.");
        return store.eval(script, keys, args);
      },
    };
  };
  const events: LockEvent[] = [];
  const backend = count === 1 ? refusing() : quorum(Array.from({ length: count }, refusing));
  const locks = createLocks(backend, { clock, owner: "me", onEvent: (event) => events.push(event) });

  await locks.acquire("x", { ttl: "2s" });
  await clock.runUntilSettled(singleFlight(locks, "x", KEEP, () => sleep(clock, 300).then(() => "too large")));

  expect(events.filter(({ type }) => type === "failed")).toMatchObject([{ during: "release", ms: 300, owner: "me" }]);
});
