// Which call of `runScheduled` is for which run, and what it refuses.
import { describe, expect, test, vi } from "vitest";
import { lastRun, runScheduled } from "../../src/cron.ts";
import { deleteResult, singleFlight } from "../../src/single-flight.ts";
import { failsWith } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { virtualQuorum } from "../support/virtual/quorum.ts";
import { DAY, HOUR, MINUTE, Schedule, SECOND } from "./support.ts";

/** The clock starts at a whole minute. */
async function setUp(...options: Parameters<typeof virtualLocks>) {
  const all = virtualLocks(...options);
  await all.clock.advance(MINUTE - (all.clock.now() % MINUTE));
  return { ...all, schedule: new Schedule(all) };
}

describe("with at", () => {
  test("one of ten simultaneous calls runs the job, and the others do not wait for it", async () => {
    const { clock, schedule } = await setUp();
    const ended: unknown[] = [];

    const calls = Array.from({ length: 10 }, () => schedule.start({}, () => sleep(clock, 30 * SECOND)));
    for (const call of calls) void call.then(({ value }) => ended.push(value));
    await clock.advance(SECOND);
    expect(ended).toEqual(Array(9).fill(false));

    await clock.runUntilSettled(Promise.all(calls));
    expect([ended.at(-1), schedule.starts]).toEqual([true, 1]);
  });

  test("a duplicate is skipped for 32 days, after which it is refused", async () => {
    const { clock, schedule } = await setUp();
    await schedule.call();

    await clock.advance(32 * DAY - SECOND);
    expect(await schedule.call()).toBe(false);
    await clock.advance(MINUTE);
    expect(await schedule.call()).toBe("OPTIONS");
  });

  test("runs can start out of order, and each starts once", async () => {
    const { schedule } = await setUp();
    const outcomes = [];

    for (const age of [0, 2, 1, 2, 0, 1]) outcomes.push(await schedule.call(schedule.before(age * SECOND)));

    expect(outcomes).toEqual([true, true, true, false, false, false]);
  });

  test("a time that precedes a full history is refused, because it may have run", async () => {
    const { schedule } = await setUp();
    for (let age = 21; age > 0; age--) await schedule.call(schedule.before(age * MINUTE));

    const { error } = await schedule.start(schedule.before(21 * MINUTE));

    expect(error).toMatchObject({ code: "OPTIONS", message: expect.stringContaining("precedes the 20 runs") });
    expect(await schedule.call(schedule.before(20 * MINUTE))).toBe(false);
    expect(await schedule.call(schedule.before(19.5 * MINUTE))).toBe(true);
  });

  test("the time of Cloudflare's controller is rounded down to the minute", async () => {
    const { schedule } = await setUp();
    const deliver = (ms: number) => schedule.call({ at: { scheduledTime: schedule.at.getTime() + ms } });

    expect([await deliver(4321), await deliver(59_999), await deliver(60_000)]).toEqual([true, false, true]);
  });
});

describe("with every", () => {
  test.for([
    { every: "1d", after: 59 * MINUTE, expected: false },
    { every: "1d", after: HOUR, expected: "OPTIONS" },
    { every: "1d", after: 12 * HOUR - SECOND, expected: "OPTIONS" },
    { every: "1d", after: 12 * HOUR, expected: true },
    // The day on which summer time begins.
    { every: "1d", after: 23 * HOUR, expected: true },
    { every: "1h", after: 15 * MINUTE - SECOND, expected: false },
    { every: "1h", after: 15 * MINUTE, expected: "OPTIONS" },
    { every: "1m", after: 59 * SECOND, expected: false },
    { every: "1m", after: MINUTE - 251, expected: false },
    { every: "1m", after: MINUTE - 250, expected: true },
    { every: "10s", after: 9 * SECOND, expected: false },
    { every: "10s", after: 10 * SECOND, expected: true },
    { every: "31d", after: 31 * DAY, expected: true },
  ])("a call $after ms after a run of every $every: $expected", async ({ every, after, expected }) => {
    const { clock, schedule } = await setUp();
    await schedule.call({ every });

    await clock.advance(after);

    expect(await schedule.call({ every })).toBe(expected);
  });

  test("a call is compared with the nearest run, and not with the last", async () => {
    const { schedule } = await setUp();
    await schedule.call(schedule.before(MINUTE));
    await schedule.call(schedule.before(HOUR));

    expect(await schedule.call({ every: "1h" })).toBe(false);
  });

  test("the error for a wrong interval names both", async () => {
    const { clock, schedule } = await setUp();
    await schedule.call({ every: "1d" });
    await clock.advance(2 * HOUR);

    const { error } = await schedule.start({ every: "1d" });

    expect(`${error}`).toMatch(/2h away .* "every" is 24h\. Set "every" to the shortest interval/);
  });

  test("a late repeat finishes the interrupted run, and does not add one", async () => {
    const { clock, schedule } = await setUp();
    const options = { every: "1h", repeatable: true };
    await schedule.call(options, () => Promise.reject(new Error("failed")));

    await clock.advance(10 * MINUTE);

    expect([await schedule.call(options), await schedule.call({ repeatable: true })]).toEqual([true, false]);
  });
});

describe("options", () => {
  const now = () => virtualLocks().clock.now();
  const second = Math.floor(now() / SECOND) * SECOND;

  test.for<[unknown, RegExp]>([
    [undefined, /"options" must be an object/],
    [() => {}, /Options go before the job/],
    [{}, /exactly one of "at".* and "every"/],
    [{ at: new Date(second), every: "1h" }, /exactly one of/],
    [{ at: second }, /"at" must be a valid Date/],
    [{ at: new Date(Number.NaN) }, /"at" must be a valid Date/],
    [{ at: { scheduledTime: Infinity } }, /"at" must be a valid Date/],
    [{ at: new Date(second + 1) }, /has milliseconds/],
    [{ at: new Date(second + 62 * SECOND) }, /over a minute ahead/],
    [{ at: new Date(second - 33 * DAY) }, /over 32 days ago/],
    [{ every: 3600 }, /looks like seconds/],
    [{ every: "999ms" }, /"every" must be .* from 1s to 31d/],
    [{ every: "32d" }, /"every" must be .* from 1s to 31d/],
    [{ every: "1h", wait: 0 }, /"wait" must be .* at least 1s/],
    [{ every: "1h", repeatable: "yes" }, /"repeatable" must be a boolean/],
    [{ every: "1h", skipIfHeld: true }, /Unknown option "skipIfHeld"/],
  ])("%o is refused before any request", async ([options, message]) => {
    const { locks, network } = virtualLocks();

    const error = await failsWith("OPTIONS", runScheduled(locks, "x", options as never, vi.fn()));

    expect(error.message).toMatch(message);
    expect(network.calls).toEqual([]);
  });

  test("a missing job is refused before its start is recorded", async () => {
    const { locks, network } = virtualLocks();

    await failsWith("OPTIONS", runScheduled(locks, "x", { every: "1h" }, undefined as never));

    expect(network.calls).toEqual([]);
  });

  test.for([
    { wait: 0 },
    { maxAttempts: 1 },
    { minHold: "1h" },
    { renew: false },
    { fence: false },
    { fair: true },
    { steal: true },
    { mode: "shared" },
    { limit: 5, weight: 2 },
    { retry: () => HOUR },
  ] as const)("the instance's default %o does not apply", async (defaults) => {
    const { clock, rival, schedule } = await setUp(defaults);
    const previous = rival.request("x", async ({ signal }) => {
      await sleep(clock, 5 * SECOND);
      return signal.aborted;
    });
    const began = clock.monotonic();

    const outcome = await schedule.call({}, async ({ mode }) => {
      expect([mode, clock.monotonic() - began < 15 * SECOND]).toEqual(["exclusive", true]);
      await sleep(clock, MINUTE);
    });

    expect([await previous, outcome]).toEqual([false, true]);
    expect(await rival.query("x")).toMatchObject({ remaining: 0 });
  });

  test.for([
    { repeatable: false, waited: MINUTE },
    { repeatable: true, waited: 16 * MINUTE },
  ])("the default wait is $waited ms, and takes under 50 requests", async ({ repeatable, waited }) => {
    for (let seed = 1; seed <= 20; seed++) {
      const { clock, rival, network, schedule } = await setUp({}, seed);
      const lease = await rival.acquire("x", { maxHold: "1h" });

      const { error } = await clock.runUntilSettled(schedule.start({ repeatable }));

      expect(error).toMatchObject({ code: "TIMEOUT", waited: expect.closeTo(waited, -2) });
      expect(network.calls.length).toBeLessThan(50);
      await lease.release();
    }
  });
});

describe.for([
  ["one server", virtualLocks],
  ["a quorum", virtualQuorum],
] as const)("the history on %s", ([, create]) => {
  test("lastRun describes the run that started last", async () => {
    const all = create();
    const { clock, locks } = all;
    const schedule = new Schedule(all);
    const read = () => clock.runUntilSettled(lastRun(locks, "x"));
    expect(await read()).toBeUndefined();
    await schedule.call({ owner: "first" });
    await clock.advance(SECOND);

    const startedAt = new Date(clock.now());
    const call = schedule.start({ ...schedule.before(HOUR), owner: "second" }, () => sleep(clock, 5 * SECOND));
    await clock.advance(SECOND);
    expect(await read()).toEqual({ startedAt, finishedAt: undefined, owner: "second" });

    await clock.runUntilSettled(call);
    expect(await read()).toEqual({ startedAt, finishedAt: new Date(+startedAt + 5 * SECOND), owner: "second" });
    await clock.advance(35 * DAY + SECOND);
    expect(await read()).toBeUndefined();
  });

  test("deleteResult forgets it, and a run in the same millisecond is recorded", async () => {
    const all = create();
    const schedule = new Schedule(all);
    const failure = new Error("failed");
    await schedule.call();

    await all.clock.runUntilSettled(deleteResult(all.locks, "x"));

    expect([await schedule.call({}, () => Promise.reject(failure)), await schedule.call()]).toEqual([failure, false]);
  });

  test.for(["rates", { cron: 1, runs: "none" }, { cron: 1, runs: [[1]] }, { cron: 1, owner: 1, runs: [] }])(
    "the single-flight result %j is refused, and kept",
    async (value) => {
      const all = create();
      const { clock, locks } = all;
      const cache = (result: unknown) => clock.runUntilSettled(singleFlight(locks, "x", { keep: "1h" }, () => result));
      await cache(value);

      expect(await new Schedule(all).call()).toBe("OPTIONS");
      await failsWith("OPTIONS", clock.runUntilSettled(lastRun(locks, "x")));
      expect(await cache("another")).toEqual(value);
    },
  );
});
