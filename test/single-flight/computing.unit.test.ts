import { expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Lease, type LockEvent, type Locks, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { SingleFlightError, singleFlight } from "../../src/single-flight.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE, LOST_REPLY } from "../support/virtual/wire.ts";
import { callConcurrently, createCallers, KEEP, resultOf, settle, sleep } from "./support.ts";

test("a call within keep gets the cached result, and a later call computes again", async () => {
  const { clock, store } = virtualLocks();
  const [one, two] = createCallers(2, store, clock) as [never, never];
  let count = 0;
  const flight = (locks: never) => singleFlight(locks, "rates", KEEP, () => ++count);
  expect(await flight(one)).toBe(1);
  expect(resultOf(store, "rates")).toMatchObject({ value: expect.stringMatching(/^\d{16} =1$/), pttl: 60_000 });
  await clock.advance(59_999);
  expect(await flight(two)).toBe(1);
  await clock.advance(2);
  expect(await flight(two)).toBe(2);
});

test("keep can be derived from the result, and 0 caches nothing", async () => {
  const { locks, store } = virtualLocks();
  const token = { access: "t", expires_in: 90 };
  await singleFlight(locks, "token", { keep: ({ expires_in }) => (expires_in - 30) * 1000 }, () => token);
  expect(resultOf(store, "token")?.pttl).toBe(60_000);
  await singleFlight(locks, "other", { keep: () => 0 }, () => token);
  await singleFlight(locks, "other", { keep: 0 }, () => token);
  expect(resultOf(store, "other")).toBeUndefined();
});

test.each([
  ["a fraction of a millisecond", 3_539_123.4, 3_539_123],
  ["a string with such a fraction", `${3599 / 3}s`, 1_199_666],
  ["more than 30 days", 60 * 86_400_000, 30 * 86_400_000],
  ["more than a safe integer", Number.MAX_VALUE, 30 * 86_400_000],
])("a keep function may return %s without losing the computed result", async (_, life, pttl) => {
  const { locks, store } = virtualLocks();
  expect(await singleFlight(locks, "token", { keep: () => life }, () => "t")).toBe("t");
  expect(resultOf(store, "token")?.pttl).toBe(pttl);
});

test.each([
  ["for 40 ms", { keep: "40ms", retry: { min: 1000 } }],
  ["for 2 s, set by a function", { keep: () => 2000, retry: { min: 6000, max: 6000, jitter: 0 }, wait: "1m" }],
])("waiters do not sleep through the time for which the result is cached: %s", async (_, options) => {
  const world = virtualLocks();
  const compute = vi.fn(() => sleep(world.clock, 7000));
  await callConcurrently(6, world, options, compute);
  expect(compute).toHaveBeenCalledTimes(1);
});

test("the computation receives a renewed lease with a fencing token and a signal", async () => {
  const { clock, locks, rival } = virtualLocks();
  const seen = clock.runUntilSettled(
    singleFlight(locks, "long", { keep: "1m", ttl: "2s" }, async (lease) => {
      await sleep(clock, 20_000);
      return [lease.fence, lease.held, lease.signal.aborted];
    }),
  );
  const [fence, held, aborted] = await seen;
  expect([held, aborted]).toEqual([true, false]);
  expect((await rival.acquire("long")).fence).toBeGreaterThan(fence as number);
});

test("the computing caller's result goes through encode and decode like every other caller's", async () => {
  const { clock, store } = virtualLocks();
  const [one, two] = createCallers(2, store, clock) as [never, never];
  const made = { at: new Date(0), list: [1] };
  const flight = (locks: never) => singleFlight(locks, "made", KEEP, () => made);
  const first = await flight(one);
  expect(first).toEqual({ at: "1970-01-01T00:00:00.000Z", list: [1] });
  expect(first).not.toBe(made);
  expect(await flight(two)).toEqual(first);

  const options = {
    keep: "1m",
    encode: async (date: Date) => `at ${date.getTime()}`,
    decode: async (text: string) => new Date(Number(text.slice(3))),
  };
  const dated = (locks: never) => singleFlight(locks, "date", options, () => new Date(5));
  expect(await dated(one)).toEqual(new Date(5));
  expect(await dated(two)).toEqual(new Date(5));
  expect(resultOf(store, "date")?.value).toMatch(/ =at 5$/);
});

test.each([
  ["undefined", undefined],
  ["null", null],
  ["a string", 'line\n"1" =! é 🔒 \0'],
  ["an empty string", ""],
  ["a number", 0],
  ["an array", [1, [], {}]],
])("%s is a valid result", async (_, value) => {
  const { clock, store } = virtualLocks();
  for (const locks of createCallers(2, store, clock)) {
    expect(await singleFlight(locks, "value", KEEP, () => value)).toEqual(value);
  }
});

test.each<[string, object, object]>([
  ["cannot be decoded", { decode: () => JSON.parse("{") }, { name: "SyntaxError" }],
  [
    "does not encode to a string",
    { encode: () => 5 },
    { code: "OPTIONS", message: expect.stringContaining('"encode" must be a well-formed string') },
  ],
  [
    "contains a lone surrogate (and is not shown in the error)",
    { encode: () => "hush\ud800" },
    { code: "OPTIONS", message: expect.not.stringContaining("hush") },
  ],
  ["has an invalid keep", { keep: () => Number.NaN }, { code: "OPTIONS", message: expect.stringContaining("keep") }],
])("a result that %s is not cached", async (_, options, error) => {
  const { locks, store } = virtualLocks();
  expect(await rejection(singleFlight(locks, "bad", { ...KEEP, ...options }, () => 1))).toMatchObject(error);
  expect(store.entries().filter(({ key }) => !key.startsWith("fence.7t5:lock:bad"))).toEqual([]);
});

test("singleFlight and a lock with the same name exclude each other", async () => {
  const { clock, locks, rival } = virtualLocks();
  const lease = await rival.acquire("name");
  expect(await rejection(singleFlight(locks, "name", { keep: "1m", wait: 0 }, () => 1))).toMatchObject({
    code: "TIMEOUT",
  });
  await lease.release();
  const busy = clock.runUntilSettled(singleFlight(locks, "name", KEEP, () => rival.tryAcquire("name")));
  expect(await busy).toBeNull();
});

test("with fair: true as the default, singleFlight bypasses the queue, which continues afterward", async () => {
  const { clock, locks } = virtualLocks({ fair: true });
  const lease = await locks.acquire("name", { ttl: "1s" });
  const waiting = locks.acquire("name");
  await clock.advance(1001);
  const flight = singleFlight(locks, "name", KEEP, () => sleep(clock, 500).then(() => "made"));
  expect(await clock.runUntilSettled(flight)).toBe("made");
  expect((await clock.runUntilSettled(waiting)).held).toBe(true);
  expect(lease.held).toBe(false);
});

test.for([{ limit: 2 }, { mode: "shared" }, { steal: true }] as const)("singleFlight rejects %j", async (options) => {
  await failsWith("OPTIONS", singleFlight(virtualLocks().locks, "x", { keep: "1m", ...options }, vi.fn()));
});

test.each([400, 503])("a returned Response with status %i fails the call, so the next one computes", async (status) => {
  const { locks } = virtualLocks();

  const error = await rejection(singleFlight(locks, "x", KEEP, () => new Response(null, { status })));

  expect(error).toMatchObject({ code: "OPTIONS", message: expect.stringContaining(`status ${status}`) });
  expect(await singleFlight(locks, "x", KEEP, () => "retried")).toBe("retried");
});

test.each<[string, () => unknown, object]>([
  ["a successful Response", () => new Response("sent"), {}],
  ["a Response with status 399", () => new Response(null, { status: 399 }), {}],
  ["an object with status 503", () => ({ status: 503, ok: false }), {}],
  ["a failed Response with a custom encode", () => new Response(null, { status: 503 }), { encode: () => "503" }],
])("%s is stored", async (_, compute, options) => {
  const { locks, store } = virtualLocks();

  await singleFlight(locks, "x", { ...KEEP, ...options }, compute);

  expect(resultOf(store, "x")).toBeDefined();
});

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

test('onFailure: "fail": waiters poll every 30 seconds, so that none misses the failure', async () => {
  const { clock, store } = virtualLocks();
  const [one, ...others] = createCallers(4, { set: store.set, eval: store.eval }, clock) as [
    never,
    never,
    never,
    never,
  ];
  const options = {
    keep: "1h",
    onFailure: "fail",
    ttl: "5m",
    wait: "5m",
    retry: { min: 100_000, max: 100_000, jitter: 0 },
  } as const;
  const compute = vi.fn(() => sleep(clock, 1500).then(() => Promise.reject(new Error("broken"))));
  const first = rejection(singleFlight(one, "x", options, compute));
  await clock.advance(10);
  const began = clock.monotonic();
  const told = others.map((locks) => rejection(singleFlight(locks, "x", options, compute)));
  expect(await clock.runUntilSettled(Promise.all(told))).toEqual(Array(3).fill(expect.any(SingleFlightError)));
  expect(clock.monotonic() - began).toBe(30_000);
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

// A single-flight call has one start and one deadline, however many steps it takes.

test("a call that is checking a result during close() does not compute", async () => {
  const { clock, locks } = virtualLocks();
  await singleFlight(locks, "x", { keep: "1h" }, () => "old");
  const compute = vi.fn();
  const accept = () => locks.close().then(() => false);
  await clock.runUntilSettled(failsWith("CLOSED", singleFlight(locks, "x", { keep: "1h", accept }, compute)));
  expect(compute).not.toHaveBeenCalled();
});

test("a call whose accept uses up its wait times out instead of blaming the backend", async () => {
  const { clock, locks, network } = virtualLocks();
  await singleFlight(locks, "x", { keep: "1h" }, () => "old");
  network.treat = () => ({ responseDelay: 30 });
  const accept = () => sleep(clock, 9960).then(() => false);
  const call = singleFlight(locks, "x", { keep: "1h", accept }, () => "new");
  expect(await clock.runUntilSettled(failsWith("TIMEOUT", call))).toMatchObject({ waited: 10_000 });
});

test("a call that joined another one times out, even if no time is left for its own request", async () => {
  const { clock, locks, rival, network } = virtualLocks();
  await rival.acquire("x", { owner: "rival" });
  network.treat = () => ({ responseDelay: 100 });
  const call = () =>
    failsWith(
      "TIMEOUT",
      singleFlight(locks, "x", { keep: "1h", wait: 300, share: true }, () => 1),
    );
  const [, joined] = await clock.runUntilSettled(Promise.all([call(), call()]));
  expect(joined).toMatchObject({ holder: "rival", waited: 300 });
});

test.each([-1000, -0.5, "-1s"] as const)(
  "a computed keep of %s returns the result and stores nothing",
  async (keep) => {
    const { locks } = virtualLocks();
    expect(await singleFlight(locks, "x", { keep: () => keep }, () => "first")).toBe("first");
    expect(await singleFlight(locks, "x", { keep: "1h" }, () => "second")).toBe("second");
  },
);
