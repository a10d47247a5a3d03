import { describe, expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { readDuration } from "../../src/core/validation.ts";
import { createLocks, type Duration, type Locks } from "../../src/index.ts";
import { lead } from "../../src/leader.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { durationLike, validDuration } from "../support/random/durations.ts";
import { fuzz } from "../support/random/fuzz.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { lockEntry } from "../support/virtual/inspect.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

const parse = (value: unknown): number => readDuration("wait", value, 0, Infinity);

test.each([
  ["250ms", 250],
  ["30s", 30_000],
  ["5m", 300_000],
  ["1.5h", 5_400_000],
])("%s is %i milliseconds", (text, ms) => {
  expect(parse(text)).toBe(ms);
});

test("every spelling of every unit parses exactly", () =>
  fuzz(8000, validDuration, async ({ text, ms }) => void expect(parse(text)).toBe(ms)));

test("any string gives whole milliseconds or a LockOptionsError", () =>
  fuzz(8000, durationLike, async (text) => {
    const outcome = await (async () => parse(text))().then(Number.isSafeInteger, ({ code }) => code);

    expect([true, "OPTIONS"]).toContain(outcome);
  }));

test.each([
  "1M",
  "1mo",
  "1 month",
  "1y",
  "1h30m",
  "1,5s",
  "1 000",
  "1.5",
  "0.1ms",
  " ",
  "1constructor",
  "9".repeat(400),
])("ambiguous or malformed string %# is rejected", (text) =>
  expect(() => parse(text)).toThrow('"wait" must be a duration'),
);

describe.each(["ttl", "minHold", "keep"])("a string of digits for %s", (option) => {
  const callWith = async (text: string) =>
    singleFlight(createLocks(memory()), "x", { keep: "30d", [option]: text }, () => "done");

  test("is accepted", async () => {
    expect(await callWith("40000\n")).toBe("done");
  });

  test("is rejected if it may mean seconds", async () => {
    await expect(callWith("40\n")).rejects.toThrow(`"${option}" must be "40s" or "40ms"`);
  });
});

// A bare 3600 was probably meant as an hour, unless a program computed it.

const COMMON_SECONDS = [1800, 3600, 7200, 21_600, 43_200, 86_400, 604_800, 2_592_000];

describe.each<[string, (locks: Locks, duration: Duration) => Promise<unknown>]>([
  ["ttl", (locks, ttl) => locks.request("x", { ttl }, () => "done")],
  ["minHold", (locks, minHold) => locks.request("x", { minHold }, () => "done")],
  ["keep", (locks, keep) => singleFlight(locks, "x", { keep }, () => "done")],
])("%s", (option, call) => {
  test.each([...COMMON_SECONDS, "3600", " 3600 "])("rejects %j, and offers both units", async (duration) => {
    const { locks, network } = virtualLocks();
    const bare = Number(duration);

    const error = await rejection(call(locks, duration));

    const advice = `"${option}" must be "${bare}s" or "${bare}ms"`;
    expect(error).toMatchObject({ code: "OPTIONS", message: expect.stringContaining(advice) });
    expect(network.calls).toEqual([]);
  });

  test.each(["3600ms", "3600s", 3601, 5400, 3_600_000])("accepts %j", async (duration) => {
    expect(await call(virtualLocks().locks, duration)).toBe("done");
  });
});

describe("3600 is accepted", () => {
  test.each(["wait", "maxOutage", "commandTimeout", "maxHold"])("as %s", async (option) => {
    const { locks } = virtualLocks({ ttl: "1s" });

    expect(await locks.request("x", { [option]: 3600 }, () => "done")).toBe("done");
  });

  test("by extend", async () => {
    const { locks, store } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "1s" });

    await lease.extend(3600);

    expect(lockEntry(store, "x")).toMatchObject({ pttl: 3600 });
  });

  test("from a keep function", async () => {
    const { locks } = virtualLocks();

    expect(await singleFlight(locks, "x", { keep: () => 3600 }, () => "done")).toBe("done");
  });

  test.each([Number, String])("in a handed-over lease, stored with %o", async (convert) => {
    const { locks } = virtualLocks();
    const serialized = (await locks.acquire("x", { ttl: "3600ms", minHold: "3600ms" })).handOver();
    const stored = { ...serialized, ttl: convert(serialized.ttl), minHold: convert(serialized.minHold) };

    const lease = locks.restore(stored as typeof serialized, { maxHold: "1h" });

    expect(await lease.verify()).toBe(true);
  });

  test("once it has been parsed from a default with a unit", async () => {
    const { clock, locks: base } = virtualLocks({ ttl: "3600ms", minHold: "3600ms" });
    const locks = base.withOptions({ owner: "me" });
    const stop = new AbortController();

    const calls = Promise.all([
      locks.request(["a", "b"], () => "multi-key"),
      locks.wrap(() => "wrap", { name: "c", ttl: "3600ms" })(),
      singleFlight(locks, "d", { keep: "3600ms" }, () => "singleFlight"),
      lead(locks, "e", { signal: stop.signal }, () => stop.abort()).then(() => "lead"),
    ]);

    expect(await clock.runUntilSettled(calls)).toEqual(["multi-key", "wrap", "singleFlight", "lead"]);
  });
});

// Options that depend on each other, with durations of an hour or a day.

const HOUR = 3_600_000;

test.each([{ ttl: "1h" }, { minHold: "23h" }] as const)(
  "a token alone is restored with the defaults %o",
  async (defaults) => {
    const { locks } = virtualLocks(defaults);
    const { name, token } = (await locks.acquire("x")).handOver();

    expect(await locks.restore({ name, token }).verify()).toBe(true);
  },
);

test("a maxHold below minHold stops the job, but keeps the lock", async () => {
  const { clock, locks } = virtualLocks();

  const call = locks.request("x", { minHold: "23h", maxHold: "1h" }, () => sleep(clock, HOUR + 1));
  const error = await clock.runUntilSettled(failsWith("LOST", call));

  expect(error.reason).toBe("max-hold");
  expect(await locks.query("x")).toMatchObject({ kept: true, remaining: 22 * HOUR - 1 });
});

test("minHold does not count the time between handOver and restore", async () => {
  const { clock, locks } = virtualLocks();
  const serialized = (await locks.acquire("x", { ttl: "1d", minHold: "2h" })).handOver();

  await clock.advance(HOUR);
  await locks.restore(serialized).release();

  expect(await locks.query("x")).toMatchObject({ kept: true, remaining: 2 * HOUR });
});

test.each([3600, "3600"])("a maxHold of %j, below the default TTL, is rejected for lack of a unit", async (maxHold) => {
  const { message } = await failsWith("OPTIONS", virtualLocks().locks.acquire("x", { maxHold }));
  expect(message).toContain('"3600s" or "3600ms"');
});

test("a huge maxHold gives the record a long but valid expiry", async () => {
  const { locks, store } = virtualLocks();

  await locks.acquire("x", { maxHold: Number.MAX_SAFE_INTEGER });

  const longest = Math.max(...store.entries().map(({ pttl }) => pttl));
  expect(longest).toBeGreaterThan(365 * 24 * HOUR);
  expect(new Date(Date.now() + longest).getTime()).not.toBeNaN();
});
