// Which call of `runScheduled` is for which run, and what it refuses.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { lastRun, runScheduled } from "../../src/cron.ts";
import { deleteResult, singleFlight } from "../../src/single-flight.ts";
import { failsWith } from "../support/outcome.ts";
import { DOWN, sleep } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { onlyForCommand, virtualQuorum } from "../support/virtual/quorum.ts";
import { DAY, fail, HOUR, type Job, MINUTE, MONDAY, releaseEarly, Schedule, SECOND, startClockAt } from "./support.ts";

/** The clock starts on a Monday at midnight. */
function setUp(...options: Parameters<typeof virtualLocks>) {
  const all = virtualLocks(...options);
  const advanceTo = startClockAt(all.clock);
  return { ...all, advanceTo, schedule: new Schedule(all) };
}

const HOURLY = { cron: "0 * * * *" };
const DAILY = { cron: "0 0 * * *" };
const EVERY_MINUTE = { cron: "* * * * *" };

describe("with at", () => {
  test("one of ten simultaneous calls runs the job, and the others do not wait for it", async () => {
    const { clock, schedule } = setUp();
    const ended: unknown[] = [];

    const calls = Array.from({ length: 10 }, () => schedule.start({}, () => sleep(clock, 30 * SECOND)));
    for (const call of calls) void call.then(({ value }) => ended.push(value));
    await clock.advance(SECOND);
    expect(ended).toEqual(Array(9).fill(false));

    await clock.runUntilSettled(Promise.all(calls));
    expect([ended.at(-1), schedule.starts]).toEqual([true, 1]);
  });

  test("a duplicate is skipped for 32 days, after which it is refused", async () => {
    const { clock, schedule } = setUp();
    await schedule.call();

    await clock.advance(32 * DAY - SECOND);
    expect(await schedule.call()).toBe(false);
    await clock.advance(MINUTE);
    expect(await schedule.call()).toBe("OPTIONS");
  });

  test("runs can start out of order, and each starts once", async () => {
    const { schedule } = setUp();
    const outcomes = [];

    for (const age of [0, 2, 1, 2, 0, 1]) outcomes.push(await schedule.call(schedule.before(age * SECOND)));

    expect(outcomes).toEqual([true, true, true, false, false, false]);
  });

  test("a time that precedes a full history is refused, because it may have run", async () => {
    const { schedule } = setUp();
    for (let age = 21; age > 0; age--) await schedule.call(schedule.before(age * MINUTE));

    const { error } = await schedule.start(schedule.before(21 * MINUTE));

    expect(error).toMatchObject({ code: "OPTIONS", message: expect.stringContaining("precedes the 20 runs") });
    expect(await schedule.call(schedule.before(20 * MINUTE))).toBe(false);
    expect(await schedule.call(schedule.before(19.5 * MINUTE))).toBe(true);
  });

  test("a Date and the Temporal values of its time are one run", async () => {
    const { schedule } = setUp();
    const instant = Temporal.Instant.fromEpochMilliseconds(MONDAY);
    const outcomes = [];

    for (const at of [instant.toZonedDateTimeISO("Asia/Kathmandu"), instant, new Date(MONDAY)]) {
      outcomes.push(await schedule.call({ at }));
    }

    expect(outcomes).toEqual([true, false, false]);
  });

  test("the time of Cloudflare's controller is rounded down to the minute", async () => {
    const { schedule } = setUp();
    const deliver = (ms: number) => schedule.call({ at: { scheduledTime: schedule.at.getTime() + ms } });

    expect([await deliver(4321), await deliver(59_999), await deliver(60_000)]).toEqual([true, false, true]);
  });
});

describe("with cron", () => {
  test.for([
    { cron: "0 0 * * *", after: 61 * MINUTE, expected: false },
    { cron: "0 0 * * *", after: 61 * MINUTE + 1, expected: "OPTIONS" },
    { cron: "0 0 * * *", after: DAY - MINUTE - 1, expected: "OPTIONS" },
    { cron: "0 0 * * *", after: DAY - MINUTE, expected: true },
    { cron: "0 * * * *", after: 15 * MINUTE, expected: false },
    { cron: "0 * * * *", after: 15 * MINUTE + 1, expected: "OPTIONS" },
    { cron: "0 * * * *", after: 59 * MINUTE - 1, expected: "OPTIONS" },
    { cron: "0 * * * *", after: 59 * MINUTE, expected: true },
    { cron: "*/2 * * * *", after: 90 * SECOND - 1, expected: "OPTIONS" },
    { cron: "*/2 * * * *", after: 90 * SECOND, expected: true },
    { cron: "* * * * *", after: MINUTE - 251, expected: false },
    { cron: "* * * * *", after: MINUTE - 250, expected: true },
    { cron: "*/10 * * * * *", after: 10 * SECOND - 251, expected: false },
    { cron: "*/10 * * * * *", after: 10 * SECOND - 250, expected: true },
    { cron: "0 0 4 * *", after: 31 * DAY, expected: true },
  ])("a call $after ms after a run of $cron: $expected", async ({ cron, after, expected }) => {
    const { advanceTo, schedule } = setUp();
    await schedule.call({ cron });

    await advanceTo(after);

    expect(await schedule.call({ cron })).toBe(expected);
  });

  test.for([
    { calledAt: HOUR - 15 * SECOND - 1, due: 0 },
    { calledAt: HOUR - 15 * SECOND, due: HOUR },
  ])("a first call after $calledAt ms is for the run after $due ms", async ({ calledAt, due }) => {
    const { advanceTo, schedule } = setUp();
    const job = vi.fn();
    await advanceTo(calledAt);

    await schedule.call(HOURLY, ({ at }) => job(at));

    expect(job).toHaveBeenCalledWith(new Date(MONDAY + due));
  });

  test("a manual call at any hour leaves the next run alone", async () => {
    for (let hour = 0.5; hour < 24; hour++) {
      const { advanceTo, schedule } = setUp();
      await schedule.call(DAILY);
      await advanceTo(hour * HOUR);
      await schedule.call(DAILY);

      await advanceTo(DAY);

      expect([await schedule.call(DAILY), await schedule.call(DAILY), schedule.starts]).toEqual([true, false, 2]);
    }
  });

  test("every delivery runs the job, although they are up to 59 minutes late", async () => {
    const { clock, advanceTo, schedule } = setUp();

    for (let hour = 0; hour < 100; hour++) {
      await advanceTo(hour * HOUR + clock.random() * 59 * MINUTE);
      expect(await schedule.call(HOURLY)).toBe(true);
    }
  });

  test("a trigger that is up to five seconds early runs the job once", async () => {
    const { clock, advanceTo, schedule } = setUp();
    const options = { cron: "*/5 * * * *" };
    await schedule.call(options);

    for (let due = 5 * MINUTE; due < 3 * HOUR; due += 5 * MINUTE) {
      await advanceTo(due - clock.random() * 5 * SECOND);
      expect(await schedule.call(options)).toBe(true);
      await advanceTo(due + SECOND);
      expect(await schedule.call(options)).toBe(false);
    }
  });

  test("the error for a trigger that is more frequent names the run and the option", async () => {
    const { advanceTo, schedule } = setUp();
    await schedule.call(DAILY);
    await advanceTo(2 * HOUR);

    const { error } = await schedule.start(DAILY);

    expect(`${error}`).toMatch(/at 2027-01-04T00:00:00.000Z has already happened.* "cron" and "timeZone" match/);
  });

  test("a late repeat finishes the interrupted run under its recorded time", async () => {
    const { advanceTo, schedule } = setUp();
    const at = new Date(MONDAY + 17 * MINUTE);
    const job = vi.fn();
    await advanceTo(17 * MINUTE);
    await schedule.call({ at }, fail);

    await advanceTo(5 * HOUR);
    await schedule.call({ ...DAILY, repeatable: true }, (lease) => job(lease.at));

    expect(job.mock.calls).toEqual([[at]]);
    expect(await schedule.call({ at, repeatable: true })).toBe(false);
  });

  test("the default time zone is not the host's", async () => {
    vi.stubEnv("TZ", "Asia/Tokyo");
    onTestFinished(() => void vi.unstubAllEnvs());
    const { schedule } = setUp();
    const job = vi.fn();

    await schedule.call(DAILY, ({ at }) => job(at));

    expect(job).toHaveBeenCalledWith(new Date(MONDAY));
  });

  /** Calls at each of the first ticks, without waiting for the earlier calls, and resolves to their outcomes. */
  async function tick(
    { clock, schedule }: ReturnType<typeof setUp>,
    options: object,
    job: Job,
    ticks: number,
    ms: number,
  ) {
    const calls = [];
    for (let index = 0; index < ticks; index++) {
      calls.push(schedule.start(options, job));
      await clock.advance(ms);
    }
    const outcomes = await clock.runUntilSettled(Promise.all(calls));
    return outcomes.map(({ value, error }) => value ?? Object(error).code);
  }

  test("the calls behind a slow run start in order, or not at all", async () => {
    const all = setUp();
    const times: number[] = [];
    const job: Job = ({ at }) => sleep(all.clock, times.push(+at) === 1 ? 55 * SECOND : 200);

    const outcomes = await tick(all, { cron: "*/2 * * * * *" }, job, 60, 2 * SECOND);

    expect(new Set(outcomes)).toEqual(new Set([true, false]));
    expect(times).toEqual(times.toSorted((a, b) => a - b));
  });

  test.for([
    { behind: "a slow run", options: { maxHold: "1h" }, expected: false },
    { behind: "a slow run, with a short wait", options: { maxHold: "1h", wait: "30s" }, expected: "TIMEOUT" },
    { behind: "a hung run", options: {}, expected: "TIMEOUT" },
  ])("a call that times out behind $behind: $expected", async ({ options, expected }) => {
    const { clock, advanceTo, schedule } = setUp();
    const first = schedule.start({ ...EVERY_MINUTE, ...options }, () => sleep(clock, 30 * MINUTE));
    await advanceTo(20 * MINUTE);

    expect(await schedule.call({ ...EVERY_MINUTE, ...options })).toBe(expected);
    await clock.runUntilSettled(first);
  });

  test("of two calls whose last attempts follow a slow run, the loser does not reject", async () => {
    const { clock, advanceTo, rival, network, schedule } = setUp();
    void schedule.start(EVERY_MINUTE, () => sleep(clock, 2 * MINUTE - 100), rival);
    await advanceTo(MINUTE);
    network.treat = () => ({ responseDelay: 20 });

    const outcomes = await clock.runUntilSettled(Promise.all([1, 2].map(() => schedule.start(EVERY_MINUTE))));

    expect(outcomes).toEqual(expect.arrayContaining([{ value: true }, { value: false }]));
  });

  test("a call that times out behind a request rejects", async () => {
    const { advanceTo, rival, schedule } = setUp();
    await schedule.call(EVERY_MINUTE);
    await advanceTo(MINUTE);
    await rival.acquire("x", { ttl: "1h" });

    expect(await schedule.call(EVERY_MINUTE)).toBe("TIMEOUT");
  });

  test.for([{ fence: true }, { fence: false }, { limit: 2 }])(
    "a failed run does not hide a request with %o that stays",
    async (options) => {
      const { clock, advanceTo, rival, schedule } = setUp();
      await clock.runUntilSettled(schedule.start(EVERY_MINUTE, () => Promise.reject(new Error("failed"))));
      await rival.acquire("x", { ttl: "1h", ...options });
      await advanceTo(MINUTE);

      expect(await schedule.call(EVERY_MINUTE)).toBe("TIMEOUT");
    },
  );

  test("a failed run does not hide requests that take turns", async () => {
    const { clock, advanceTo, rival, schedule } = setUp();
    await schedule.call(EVERY_MINUTE, fail);
    const holdInTurn = () => rival.request("x", { fair: true, wait: "5m" }, () => sleep(clock, 35 * SECOND));
    const requests = Array.from({ length: 4 }, holdInTurn);
    await advanceTo(MINUTE);

    expect(await schedule.call(EVERY_MINUTE)).toBe("TIMEOUT");
    await clock.runUntilSettled(Promise.all(requests));
  });

  test("a call that cannot tell who holds the lock rejects", async () => {
    const { advanceTo, rival, network, schedule } = setUp();
    await schedule.call(EVERY_MINUTE, fail);
    await rival.acquire("x", { ttl: "1h" });
    await advanceTo(MINUTE);
    network.treat = onlyForCommand("query", DOWN);

    expect(await schedule.call(EVERY_MINUTE)).toBe("TIMEOUT");
  });

  test("a call does not reject if the slow run hands over to the next period just after its last attempt", async () => {
    const { clock, advanceTo, rival, network, schedule } = setUp();
    void schedule.start(EVERY_MINUTE, () => sleep(clock, 2 * MINUTE + 100), rival);
    clock.timer(2 * MINUTE + 200, () => void schedule.start(EVERY_MINUTE, () => sleep(clock, SECOND), rival));
    await advanceTo(MINUTE);
    network.treat = onlyForCommand("query", { requestDelay: 500 });

    expect(await schedule.call(EVERY_MINUTE)).toBe(false);
    await clock.advance(MINUTE);
  });

  test.for([0, 1, 2])("on a quorum whose server %i is down, a call behind a slow run does not reject", async (down) => {
    const { clock, locks, wires } = virtualQuorum();
    const advanceTo = startClockAt(clock);
    const schedule = new Schedule({ clock, locks });
    // The servers then issue different fencing tokens.
    for (const [index, network] of wires.entries()) network.treat = () => ({ requestDelay: 1 + index });
    const slow = schedule.start(EVERY_MINUTE, () => sleep(clock, 3 * MINUTE));
    await advanceTo(MINUTE);
    for (const [index, network] of wires.entries()) network.treat = () => (index === down ? DOWN : undefined);

    expect(await schedule.call(EVERY_MINUTE)).toBe(false);
    await clock.runUntilSettled(slow);
  });

  test("a call that times out behind a request after its own unconfirmed start rejects", async () => {
    const { clock, rival, network, schedule } = setUp();
    // The lock is free again by the time that a query could arrive.
    network.treat = ({ command }) => {
      if (command === "query") return { requestDelay: 100 };
      return command === "flight-store" ? { throws: new Error("read ECONNRESET") } : undefined;
    };
    clock.timer(10, () => void rival.acquire("x", { ttl: "1m", steal: true }));

    expect(await schedule.call(EVERY_MINUTE)).toBe("TIMEOUT");
  });

  test("a call that times out in an outage behind a slow run rejects", async () => {
    const { clock, advanceTo, rival, network, schedule } = setUp();
    const first = schedule.start(EVERY_MINUTE, () => sleep(clock, 5 * MINUTE), rival);
    await advanceTo(MINUTE);
    clock.timer(SECOND, () => (network.treat = ({ command }) => (command === "query" ? undefined : DOWN)));

    expect(await schedule.call(EVERY_MINUTE)).toBe("TIMEOUT");
    await clock.runUntilSettled(first);
  });

  test.for([
    { runs: 19, expected: /^true$/ },
    { runs: 20, expected: /lie in the future.* deleteResult/ },
  ])("after $runs runs on a clock that was ahead: $expected", async ({ runs, expected }) => {
    const all = setUp();
    all.clock.jumpWall(30 * DAY);
    await tick(all, EVERY_MINUTE, () => {}, runs, MINUTE);
    all.clock.jumpWall(-30 * DAY);

    const { value, error } = await all.schedule.start(EVERY_MINUTE);

    expect(`${value ?? error}`).toMatch(expected);
  });
});

describe("options", () => {
  const now = () => virtualLocks().clock.now();
  const second = Math.floor(now() / SECOND) * SECOND;

  test.for<[unknown, RegExp]>([
    [undefined, /"options" must be an object/],
    [() => {}, /Options go before the job/],
    [{}, /exactly one of "at".* and "cron"/],
    [{ at: new Date(second), ...HOURLY }, /exactly one of/],
    [{ at: new Date(second), timeZone: "UTC" }, /"timeZone" only applies to "cron"/],
    [{ at: Temporal.PlainDateTime.from("2026-11-01T00:00") }, /"at" must be a valid Date/],
    [{ at: second }, /"at" must be a valid Date/],
    [{ at: new Date(Number.NaN) }, /"at" must be a valid Date/],
    [{ at: { scheduledTime: Infinity } }, /"at" must be a valid Date/],
    [{ at: new Date(second + 1) }, /has milliseconds/],
    [{ at: new Date(second + 62 * SECOND) }, /over a minute ahead/],
    [{ at: new Date(second - 33 * DAY) }, /over 32 days ago/],
    [{ at: { scheduledAt: "2026-11-01" } }, /"at" must be a valid Date/],
    [{ at: { scheduledAt: "2026-11-01T00:00:00" } }, /"at" must be a valid Date/],
    [{ cron: "CRON_TZ=Europe/Berlin 0 8 * * *" }, /"cron" must be .* "timeZone"/],
    [{ cron: "TZ=UTC 0 8 * * *" }, /"cron" must be .* "timeZone"/],
    [{ cron: 5 }, /"cron" must be a cron expression/],
    [{ cron: "0 8 * *" }, /"cron" must be a cron expression with five fields/],
    [{ cron: "61 * * * *" }, /invalid value for minute/],
    [{ cron: "0 22-6 * * *" }, /valid cron expression \(from value is larger than to value\)/],
    [{ cron: "*/90 * * * *" }, /valid cron expression \(steps cannot be greater than maximum/],
    [{ cron: "0 8 * * ? *" }, /without AWS's year/],
    [{ cron: "0 8 ? * MON-FRI 2027" }, /without AWS's year/],
    [{ ...HOURLY, timeZone: "BST" }, /"timeZone" must be an IANA time zone/],
    [{ ...HOURLY, timeZone: "ist" }, /"timeZone" must be an IANA time zone/],
    [{ cron: "0 0 0 1 1 * 2030" }, /"cron" must be a cron expression/],
    [{ cron: "2030-01-01T00:00:00" }, /"cron" must be a cron expression/],
    [{ cron: "0 0 30 2 *" }, /"cron" must be an expression for a date that exists/],
    [{ cron: "0 0 1 6 *" }, /last due at 2026-06-01.* over 32 days ago/],
    [{ ...HOURLY, timeZone: "Europe/Nowhere" }, /"timeZone" must be an IANA time zone/],
    [{ ...HOURLY, timeZone: "" }, /"timeZone" must be an IANA time zone/],
    [{ ...HOURLY, wait: 0 }, /"wait" must be .* at least 1s/],
    [{ ...HOURLY, repeatable: "yes" }, /"repeatable" must be a boolean/],
    [{ ...HOURLY, skipIfHeld: true }, /Unknown option "skipIfHeld"/],
  ])("%o is refused before any request", async ([options, message]) => {
    const { locks, network } = virtualLocks();

    const error = await failsWith("OPTIONS", runScheduled(locks, "x", options as never, vi.fn()));

    expect(error.message).toMatch(message);
    expect(network.calls).toEqual([]);
  });

  test("a missing job is refused before its start is recorded", async () => {
    const { locks, network } = virtualLocks();

    await failsWith("OPTIONS", runScheduled(locks, "x", HOURLY, undefined as never));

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
    const { clock, rival, schedule } = setUp(defaults);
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
      const { clock, rival, network, schedule } = setUp({}, seed);
      const lease = await rival.acquire("x", { maxHold: "1h" });

      const { error } = await clock.runUntilSettled(schedule.start({ repeatable }));

      expect(error).toMatchObject({ code: "TIMEOUT", waited: expect.closeTo(waited, -2) });
      expect(network.calls.length).toBeLessThan(50);
      await lease.release();
    }
  });

  test.for([
    { options: { maxHold: "1h" }, waited: 61 * MINUTE },
    { options: { maxHold: "1m" }, waited: 16 * MINUTE },
    { options: { maxHold: "6h", ...HOURLY }, waited: HOUR },
    { options: { maxHold: "6h", ...EVERY_MINUTE }, waited: 16 * MINUTE },
  ])("a repeatable call with $options waits for $waited ms", async ({ options, waited }) => {
    const { clock, rival, schedule } = setUp();
    await rival.acquire("x", { ttl: "1d" });

    const { error } = await clock.runUntilSettled(schedule.start({ ...options, repeatable: true }));

    expect(error).toMatchObject({ code: "TIMEOUT", waited: expect.closeTo(waited, -2) });
  });
});

describe.for([
  ["one server", virtualLocks],
  ["a quorum", virtualQuorum],
] as const)("the history on %s", ([, create]) => {
  test("lastRun describes the run with the latest scheduled time", async () => {
    const all = create();
    const { clock, locks } = all;
    const schedule = new Schedule(all);
    const read = () => clock.runUntilSettled(lastRun(locks, "x"));
    expect(await read()).toBeUndefined();
    await schedule.call({ ...schedule.before(HOUR), owner: "first" });
    await clock.advance(SECOND);

    const startedAt = new Date(clock.now());
    const call = schedule.start({ owner: "second" }, () => sleep(clock, 5 * SECOND));
    await clock.advance(SECOND);
    expect(await read()).toEqual({ at: schedule.at, startedAt, finishedAt: undefined, owner: "second" });

    await clock.runUntilSettled(call);
    expect(await read()).toMatchObject({ startedAt, finishedAt: new Date(+startedAt + 5 * SECOND), owner: "second" });
    await schedule.call({ ...schedule.before(DAY), owner: "third" });
    expect(await read()).toMatchObject({ at: schedule.at, startedAt, owner: undefined });
    await clock.advance(35 * DAY + SECOND);
    expect(await read()).toBeUndefined();
  });

  test("deleteResult forgets it, and a run in the same millisecond is recorded", async () => {
    const all = create();
    const schedule = new Schedule(all);
    await schedule.call();

    await all.clock.runUntilSettled(deleteResult(all.locks, "x"));

    expect([await schedule.call({}, releaseEarly), await schedule.call()]).toEqual([true, false]);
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
