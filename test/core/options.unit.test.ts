import { describe, expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../adapters/database.ts";
import { memory } from "../../adapters/memory.ts";
import { locked } from "../../src/decorators.ts";
import { createLocks, type Locks, type LocksOptions, type RetryOptions, type Transport } from "../../src/index.ts";
import { lead } from "../../src/leader.ts";
import { instrument } from "../../src/otel.ts";
import { quorum } from "../../src/quorum.ts";
import { respond } from "../../src/respond.ts";
import { deleteResult, singleFlight } from "../../src/single-flight.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { mockLocks } from "../../src/testing.ts";
import { lockManager } from "../../src/web-locks.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { lockEntry } from "../support/virtual/inspect.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

const DURATIONS = ["ttl", "wait", "commandTimeout", "maxHold", "minHold", "maxOutage"];
const CALL_OPTIONS = [...DURATIONS, "maxAttempts", "retry", "renew", "fair", "fence", "owner", "signal", "waitUntil"];

function expectAccepted(options: object): void {
  expect(() => createLocks(memory(), options as LocksOptions)).not.toThrow();
}

/** Returns the message with which `createLocks` rejects these options. */
function messageFor(options: object): string {
  try {
    createLocks(memory(), options as LocksOptions);
  } catch (error) {
    expect(error).toMatchObject({ name: "LockOptionsError", code: "OPTIONS" });
    return (error as Error).message;
  }
  throw new Error(`accepted: ${Object.keys(options)} = ${Object.values(options).map(String)}`);
}

describe("a default from createLocks", () => {
  test("is overridden by a call's option", async () => {
    const { locks, store } = virtualLocks({ ttl: "7s" });

    await locks.acquire("x", { ttl: "9s" });

    expect(lockEntry(store, "x")).toMatchObject({ pttl: 9000 });
  });

  test.each(CALL_OPTIONS)("is not overridden by %s: undefined", async (name) => {
    const { clock, locks, store } = virtualLocks({ [name]: undefined, ttl: "7s" });

    await locks.acquire("x", { [name]: undefined });

    expect(lockEntry(store, "x")).toMatchObject({ pttl: 7000 });
    expect(clock.pending.referenced).toBe(0);
  });

  test("is validated together with a call's options", async () => {
    const { locks, network } = virtualLocks({ maxHold: "1m" });

    await failsWith("OPTIONS", locks.acquire("x", { ttl: "2m" }));

    expect(network.calls).toEqual([]);
  });
});

describe.each(DURATIONS)("the duration %s", (name) => {
  const MALFORMED = ["", "s", "30 sek", "-5s", "1e3ms", "30M", "0x10ms", "NaN", "Infinity", "1y"];
  const INVALID = [-1, -0.5, 1500.5, Number.NaN, -Infinity, 1e18, Number.MAX_VALUE, true, 30n];

  test("accepts milliseconds, or a string with a unit", () => {
    for (const value of [1_800_000, "1800000ms", "1800s", "1800 s", "30m", "0.5h", "32.1s", "20.35m"]) {
      expectAccepted({ ttl: "20ms", [name]: value });
    }
  });

  test("rejects other values with its name and range", () => {
    const expected = new RegExp(`^"${name}" must be a duration .*"250ms".* (from|at least) \\d+[a-z]+.*, but got `);

    for (const value of [...MALFORMED, ...INVALID, {}, []]) expect(messageFor({ [name]: value })).toMatch(expected);
  });

  test("shows the value that it rejects", () => {
    for (const value of MALFORMED) expect(messageFor({ [name]: value })).toContain(JSON.stringify(value));
    for (const value of INVALID) expect(messageFor({ [name]: value })).toContain(String(value));
  });
});

describe.each([
  ["ttl", [0, "19ms", "0s", "24.1h", 86_400_001, Infinity], ["20ms", 1000, "24h", 86_400_000]],
  ["wait", [-1, "-1ms"], [0, "0ms", 1, "1ms", 365 * 86_400_000, Infinity]],
  ["commandTimeout", [0, "0ms", "24.1h", Infinity], [1, "1ms", "24h"]],
  ["maxHold", [0, "0s", 29_999], ["20s", "30s", "1h", Infinity]],
  ["minHold", ["24.1h", Infinity, 1, 999, "120"], [0, "1ms", 1000, "24h"]],
  ["maxOutage", [0, "0s", 5, "5"], ["1ms", 1000, "1h", Infinity]],
  ["maxAttempts", [0, -1, 1.5, Number.NaN, "5", true], [1, 50, Infinity]],
])("%s", (name, outside, inside) => {
  test("accepts values within its range", () => {
    for (const value of inside) expectAccepted({ [name]: value });
  });

  test("rejects values outside its range", () => {
    for (const value of outside) expect(messageFor({ [name]: value })).toContain(`"${name}" must be `);
  });
});

test.each([1, 30, 250, 999])("a numeric ttl of %d is rejected with a hint to add a unit", (ttl) => {
  const message = messageFor({ ttl });

  expect(message).toContain(`got ${ttl}.`);
  expect(message).toContain(`"${ttl}s"`);
  expect(message).toContain(`"${ttl}ms"`);
});

test("a maxHold below the TTL is rejected", () => {
  expect(messageFor({ ttl: "1m", maxHold: "30s" })).toMatch(/"maxHold" .* at least 1m, but got ("30s"|30000)/);
});

test("a TTL above 15 minutes raises the default maxHold", () => {
  expectAccepted({ ttl: "20m" });
});

test.each([
  ["min", [-1, Number.NaN, Infinity, 1e18, "soon"]],
  ["max", [-1, Number.NaN, Infinity, 1e18, "soon"]],
  ["factor", [-1, Number.NaN, Infinity, 1e18, "5", 0.5]],
  ["jitter", [-1, 1.1]],
])("an invalid retry.%s is rejected by name", (name, values) => {
  for (const value of values) {
    expect(messageFor({ retry: { [name]: value } })).toMatch(
      new RegExp(`^"retry\\.${name}" must be a (number|duration)`),
    );
  }
});

test.each([
  ["retry", [5, "fast", true], "must be "],
  ["renew", ["yes", 1, 0, {}], "a boolean"],
  ["fence", ["no", 1, 0], "a boolean"],
  ["owner", [5, {}, true, "x".repeat(257), "é".repeat(129), "\ud800"], "must be "],
  ["prefix", [5, {}, "\udc00"], "must be "],
  ["signal", [{}, "x", true, () => {}], "an AbortSignal"],
  ["waitUntil", [5, "x", {}, { waitUntil: 5 }, true], "a function, or an object"],
  ["onEvent", [5, "x", {}], "a function"],
])("%s of the wrong type is rejected with the expected type", async (name, values, expected) => {
  for (const value of values) {
    const call = async () => createLocks(memory(), { [name]: value }).tryAcquire("x");

    const { message } = await failsWith("OPTIONS", call());

    expect(message).toContain(name);
    expect(message).toContain(expected);
  }
});

describe("mode, limit and steal", () => {
  test.each([
    { mode: "exclusive", steal: false, fair: false },
    { mode: "shared", limit: 5 },
    { limit: Infinity },
    { limit: 1, steal: true },
    { limit: 1, weight: 1 },
    { limit: 100, weight: 100 },
  ])("accept %o", (options) => {
    expectAccepted(options);
  });

  test.each([
    [{ limit: 0 }, "limit"],
    [{ limit: 1.5 }, "limit"],
    [{ limit: "5" }, "limit"],
    [{ limit: -1 }, "limit"],
    [{ limit: 200, weight: 0 }, "weight"],
    [{ limit: 200, weight: 1.5 }, "weight"],
    [{ limit: 200, weight: 101 }, "weight"],
    [{ mode: "both" }, "mode"],
    [{ mode: "exclusive", limit: 2 }, 'mode: "exclusive" allows only one holder'],
    [{ steal: true, mode: "shared" }, "steal: true allows only one holder"],
  ])("reject %o", (options, expected) => {
    expect(messageFor(options)).toContain(expected);
  });
});

describe("an unknown option", () => {
  test("is rejected with a list of the valid options", () => {
    const words = messageFor({ timeout: 5 }).split(/\W+/);

    expect(words).toEqual(expect.arrayContaining(["timeout", ...CALL_OPTIONS, "prefix", "clock", "onEvent"]));
  });

  test("in retry is rejected with a list of its valid options", () => {
    expect(messageFor({ retry: { base: 5 } })).toMatch(/"retry\.base".*min.*max.*factor.*jitter/);
  });
});

describe("ifAvailable, an option of request,", () => {
  test("is rejected by createLocks", () => {
    expect(messageFor({ ifAvailable: true })).toContain('"ifAvailable"');
  });

  test("is rejected by acquire", async () => {
    const { locks, network } = virtualLocks();

    await failsWith("OPTIONS", locks.acquire("x", { ifAvailable: true } as object));

    expect(network.calls).toEqual([]);
  });
});

describe.each<[string, object]>([
  ["prefix", { prefix: "x:" }],
  ["clock", { clock: virtualClock() }],
  ["onEvent", { onEvent: () => {} }],
])("%s, an option of createLocks,", (name, options) => {
  test("is rejected by acquire, tryAcquire and request", async () => {
    const { locks, network } = virtualLocks();

    const calls = [locks.acquire("x", options), locks.tryAcquire("x", options), locks.request("x", options, () => {})];
    const errors = await Promise.all(calls.map(rejection));

    for (const error of errors)
      expect(error).toMatchObject({ code: "OPTIONS", message: expect.stringContaining(name) });
    expect(network.calls).toEqual([]);
  });

  test("is rejected by withOptions and wrap", () => {
    const { locks, network } = virtualLocks();

    expect(() => locks.withOptions(options)).toThrow(`"${name}"`);
    expect(() => locks.wrap(() => {}, { name: "x", ...options })).toThrow(`"${name}"`);
    expect(network.calls).toEqual([]);
  });
});

test.each([5, "30s", null])("%o is rejected in place of a call's options", async (options) => {
  const { locks, network } = virtualLocks();

  await failsWith("OPTIONS", locks.acquire("x", options as never));

  expect(network.calls).toEqual([]);
});

test("an error shows only the start of a long value", () => {
  expect(messageFor({ owner: "x".repeat(100_000) }).length).toBeLessThan(200);
});

test("a BigInt is not shown as the valid number that it resembles", () => {
  expect(messageFor({ limit: 3n })).toContain("BigInt");
});

// An option is applied or refused, and never ignored.

const work = (): Response => new Response("done");
const IF_AVAILABLE = { ifAvailable: true };

describe("with ifAvailable, a callback without a parameter", () => {
  test.each<[string, (locks: Locks) => Promise<unknown>, string]>([
    ["request", (locks) => locks.request("x", IF_AVAILABLE, work), "skipIfHeld"],
    ["traced locks", (locks) => instrument().traced(locks).request("x", IF_AVAILABLE, work), "skipIfHeld"],
    ["respond", (locks) => respond(locks, "x", IF_AVAILABLE, work), "409"],
  ])("is refused by %s, even if the lock is free", async (_, call, advice) => {
    const { locks, network } = virtualLocks();

    const { message } = await failsWith("OPTIONS", call(locks));

    expect(message).toContain(advice);
    expect(network.calls).toEqual([]);
  });

  test("is accepted by wrap, which skips it", async () => {
    const { locks, rival } = virtualLocks();
    await rival.acquire("x");

    expect(await locks.wrap(work, { name: "x", ...IF_AVAILABLE })()).toBeUndefined();
  });
});

describe("an inherited option", () => {
  const inheriting = <Own extends object>(own: Own): Own => Object.assign(Object.create({ ttl: "10m" }), own);

  test.each<[string, (locks: Locks) => unknown]>([
    ["createLocks", () => createLocks(memory(), inheriting({}))],
    ["request", (locks) => locks.request("x", inheriting({}), work)],
    ["acquire", (locks) => locks.acquire("x", inheriting({}))],
    ["withOptions", (locks) => locks.withOptions(inheriting({}))],
    ["wrap", (locks) => locks.wrap(work, inheriting({ name: "x" }))],
    ["restore", (locks) => locks.restore({ name: "x", token: "t".repeat(23) }, inheriting({}))],
    ["singleFlight", (locks) => singleFlight(locks, "x", inheriting({ keep: 0 }), work)],
    ["deleteResult", (locks) => deleteResult(locks, "x", inheriting({}))],
    ["respond", (locks) => respond(locks, "x", inheriting({}), work)],
    ["lead", (locks) => lead(locks, "x", inheriting({}), work)],
    ["@locked", (locks) => locked(inheriting({ name: "x", locks: () => locks }))],
    ["mockLocks", () => mockLocks(memory, inheriting({}))],
  ])("is refused by %s", async (_, call) => {
    const { message } = await failsWith("OPTIONS", Promise.resolve(virtualLocks().locks).then(call));

    expect(message).toContain('"ttl" is inherited');
  });

  test("is not confused with the other members of a class", async () => {
    class JobOptions {
      owner = "job-7";
      describe(): void {}
    }

    expect((await virtualLocks().locks.acquire("x", new JobOptions())).owner).toBe("job-7");
  });
});

test("tryAcquire refuses a call's positive wait, but not an instance's", async () => {
  const { locks } = virtualLocks({ wait: "5s" });

  await failsWith("OPTIONS", locks.tryAcquire("x", { wait: "2s" }));

  expect(await locks.tryAcquire("x", { wait: 0 })).not.toBeNull();
  expect(await locks.tryAcquire("y")).not.toBeNull();
});

test("restore accepts the last milliseconds of a minHold", async () => {
  const { clock, locks } = virtualLocks();
  const lease = await locks.acquire("x", { minHold: "5s" });
  await clock.advance(4900);

  await locks.restore(lease.handOver()).release();

  expect(await locks.query("x")).toMatchObject({ kept: true, remaining: 100 });
});

test("wrap refuses an invalid list of names immediately", () => {
  expect(() => virtualLocks().locks.wrap(work, { name: [] })).toThrow("empty");
});

describe("retry", () => {
  /** Resolves to the first delay of a caller that polls. */
  async function measureDelay(instance: RetryOptions, derived: RetryOptions, call: RetryOptions): Promise<number> {
    const { clock, locks, rival } = virtualLocks({ fair: false, retry: { jitter: 0, ...instance } });
    await rival.acquire("x", { ttl: "1h" });

    const waiting = locks.withOptions({ retry: derived }).acquire("x", { wait: "1m", maxAttempts: 2, retry: call });
    return (await clock.runUntilSettled(failsWith("TIMEOUT", waiting))).waited;
  }

  test.each<[string, RetryOptions, RetryOptions, RetryOptions, number]>([
    ["accepts durations", {}, {}, { min: "2s", max: "2s" }, 2000],
    ["keeps the instance's other fields", { min: 2000 }, { factor: 2 }, { jitter: 0 }, 2000],
    ["raises an inherited max to a given min", { max: 200 }, {}, { min: 3000 }, 3000],
    ["lowers an inherited min to a given max", { min: 2000 }, { max: 500 }, {}, 500],
    ["accepts a short max with a unit", {}, {}, { max: "30ms" }, 30],
    ["accepts a short max above an inherited min", { min: 10 }, {}, { max: 50 }, 10],
  ])("%s", async (_, instance, derived, call, expected) => {
    expect(await measureDelay(instance, derived, call)).toBe(expected);
  });

  test.each([{ max: 3 }, { min: "2s", max: "1s" }])("refuses %j", async (retry) => {
    const { locks } = virtualLocks({ retry: { min: 2000 } });

    await failsWith("OPTIONS", locks.acquire("x", { retry }));
  });
});

const HUGE = "x".repeat(100_000);
const memoryLocks = () => createLocks(memory());
const echoingBackend = (): Transport => ({
  set: memory().set,
  eval: () => Promise.reject(new Error(`WRONGTYPE ${HUGE}`)),
});

test.each<[string, () => unknown]>([
  ["name", () => memoryLocks().acquire(HUGE)],
  ["name in a list", () => memoryLocks().acquire(["a", HUGE])],
  ["owner", () => memoryLocks().acquire("a", { owner: HUGE })],
  ["prefix", () => createLocks(memory(), { prefix: HUGE })],
  ["option name", () => memoryLocks().acquire("a", { [HUGE]: 1 })],
  ["TTL", () => memoryLocks().acquire("a", { ttl: `${"0".repeat(100_000)}5` as never })],
  ["table name", () => database({ query() {} }, { table: HUGE })],
  ["Web Locks mode", () => lockManager(memoryLocks()).request("a", { mode: HUGE as never }, () => {})],
  ["error from a server", () => createLocks(echoingBackend()).acquire("a")],
  ["error from a quorum", () => createLocks(quorum([echoingBackend()])).acquire("a")],
])("a message shows only the start and the size of a huge %s", async (_, call) => {
  const { message } = (await rejection((async () => call())())) as Error;

  expect(message.length).toBeLessThan(2000);
  expect(message).toMatch(/\(1000\d\d characters\)/);
});

test("a huge name is rejected without being encoded", async () => {
  const encode = vi.spyOn(TextEncoder.prototype, "encode");
  onTestFinished(() => encode.mockRestore());

  await rejection(memoryLocks().acquire(HUGE));

  expect(encode.mock.calls.filter(([text]) => text === HUGE)).toHaveLength(0);
});
