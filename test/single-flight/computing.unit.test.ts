import { expect, test, vi } from "vitest";
import { singleFlight } from "../../src/single-flight.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { callConcurrently, createCallers, KEEP, resultOf, sleep } from "./support.ts";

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
