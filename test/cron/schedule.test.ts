// When `schedule` starts a run, and what it reports.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { runScheduled, schedule } from "../../src/cron.ts";
import { DOWN, sleep } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { createFleetWithHistory, Fleet } from "./fleet.ts";
import { DAY, FAILURE, fail, HOUR, MINUTE } from "./support.ts";

const EVERY_MINUTE = { cron: "* * * * *" };
const HOURLY = { cron: "0 * * * *" };

const hang = () => new Promise(() => {});

test("one instance runs each due time, and an error does not end the schedule", async () => {
  const fleet = new Fleet(EVERY_MINUTE);
  fleet.addMany(3, () => fleet.starts.length === 2 && fail());

  await fleet.advanceTo(4.5 * MINUTE);

  expect([fleet.starts, fleet.errors]).toEqual([[1, 2, 3, 4], [FAILURE]]);
});

test("a run starts at its due time, and the timer keeps the process alive", async () => {
  const fleet = new Fleet({ cron: "0 0 1 3 *" });
  fleet.add();

  await fleet.advanceTo(56 * DAY - 1);
  expect([fleet.starts, fleet.clock.pending.referenced]).toEqual([[], 1]);

  await fleet.advanceTo(56 * DAY);
  expect(fleet.starts).toEqual([56 * 24 * 60]);
});

describe("behind a holder", () => {
  test("the due times of a slow run are dropped without errors", async () => {
    const fleet = new Fleet({ ...EVERY_MINUTE, maxHold: "2h" });
    fleet.addMany(3, () => fleet.starts.length === 1 && sleep(fleet.clock, 63.2 * MINUTE));

    await fleet.advanceTo(65.5 * MINUTE);

    expect([fleet.starts, fleet.errors]).toEqual([[1, 64, 65], []]);
  });

  test("a run that ends just before a due time is followed by that one", async () => {
    const fleet = new Fleet(EVERY_MINUTE);
    fleet.add(() => fleet.starts.length === 1 && sleep(fleet.clock, 2 * MINUTE - 100));

    await fleet.advanceTo(3.5 * MINUTE);

    expect(fleet.starts).toEqual([1, 3]);
  });

  test("a run waits for a request, and each one that it blocks is reported", async () => {
    const fleet = new Fleet(HOURLY);
    fleet.add();
    void fleet.rival.request("x", { maxHold: "1d" }, () => sleep(fleet.clock, 2.5 * HOUR));

    await fleet.advanceTo(2.9 * HOUR);

    expect([fleet.starts, fleet.errors]).toEqual([[120], ["TIMEOUT"]]);
  });

  test("a hung run that keeps its lock is reported, as is each run that it blocks", async () => {
    const fleet = new Fleet(HOURLY);
    fleet.add(hang);

    await fleet.advanceTo(4 * HOUR);

    expect([fleet.starts, fleet.errors]).toEqual([[60], ["LOST", "TIMEOUT", "TIMEOUT"]]);
  });

  test("the schedule continues after a hung run has lost its lock", async () => {
    const fleet = new Fleet({ ...HOURLY, maxHold: "1m" });
    fleet.add(() => fleet.starts.length === 1 && hang());

    await fleet.advanceTo(3.5 * HOUR);

    expect([fleet.starts, fleet.errors]).toEqual([[60, 120, 180], ["LOST"]]);
  });

  test.for([
    { rejectsWith: "the loss", job: (fleet: Fleet) => fleet.workFor(HOUR), expected: ["LOST"] },
    {
      rejectsWith: "its own error",
      job: (fleet: Fleet) => () => sleep(fleet.clock, 5 * MINUTE).then(fail),
      expected: ["LOST", FAILURE],
    },
  ])("a job that loses its lock and rejects with $rejectsWith reports each error once", async ({ job, expected }) => {
    const fleet = new Fleet({ ...HOURLY, maxHold: "1m" });
    fleet.add(job(fleet));

    await fleet.advanceTo(1.5 * HOUR);

    expect(fleet.errors).toEqual(expected);
  });
});

describe("wait", () => {
  test("counts from the due time", async () => {
    const fleet = await createFleetWithHistory({ wait: "4m" });
    await fleet.advanceTo(2 * HOUR + 3 * MINUTE);
    await fleet.rival.acquire("x", { ttl: "2m" });

    fleet.add();
    await fleet.advanceTo(2.5 * HOUR);

    expect([fleet.starts, fleet.errors]).toEqual([[60], ["TIMEOUT"]]);
  });

  test("that passes while the process is paused is reported", async () => {
    const fleet = new Fleet({ ...HOURLY, wait: "1m" });
    fleet.add();

    fleet.clock.block(1.5 * HOUR);
    await fleet.advanceTo(2.5 * HOUR);

    expect([fleet.starts, fleet.errors]).toEqual([[120], ["TIMEOUT"]]);
  });

  test("that passes while the process is paused is not reported if another has run the job", async () => {
    const fleet = new Fleet({ ...HOURLY, wait: "1m" });
    fleet.add();

    fleet.clock.block(1.5 * HOUR);
    await runScheduled(fleet.rival, "x", HOURLY, () => {});
    await fleet.advanceTo(1.9 * HOUR);

    expect([fleet.starts, fleet.errors]).toEqual([[], []]);
  });
});

describe("an outage", () => {
  test.for([
    { until: 1.5 * HOUR, starts: [60, 120], errors: [] },
    { until: 2.5 * HOUR, starts: [120], errors: ["BACKEND"] },
  ])(
    "from before a due time until $until ms only costs the runs that it outlasts",
    async ({ until, starts, errors }) => {
      const fleet = new Fleet(HOURLY);
      const { network } = fleet.add();
      await fleet.advanceTo(0.5 * HOUR);

      network.treat = () => DOWN;
      await fleet.advanceTo(until);
      network.treat = () => undefined;
      await fleet.advanceTo(2.9 * HOUR);

      expect([fleet.starts, fleet.errors]).toEqual([starts, errors]);
    },
  );

  test("at startup only delays the run that was missed", async () => {
    const fleet = await createFleetWithHistory();
    await fleet.advanceTo(2 * HOUR + MINUTE);

    const { network } = fleet.add(undefined, {}, () => DOWN);
    await fleet.clock.advance(20 * MINUTE);
    network.treat = () => undefined;
    await fleet.clock.advance(2 * MINUTE);

    expect([fleet.starts, fleet.errors]).toEqual([[60, 120], []]);
  });
});

describe("the clock", () => {
  test("jumps forward: only the current period runs, within five minutes", async () => {
    const fleet = new Fleet({ cron: "0 0 * * *" });
    fleet.add();
    await fleet.advanceTo(HOUR);

    fleet.clock.jumpWall(3 * DAY);
    await fleet.clock.advance(5 * MINUTE);

    expect(fleet.starts).toEqual([3 * 24 * 60]);
  });

  test("jumps back: no run repeats, and none starts between due times", async () => {
    const fleet = new Fleet(HOURLY);
    fleet.add();
    await fleet.advanceTo(2.5 * HOUR);

    fleet.clock.jumpWall(-2 * HOUR);
    await fleet.advanceTo(3.5 * HOUR);

    expect([fleet.starts, fleet.errors]).toEqual([[60, 120, 180], []]);
  });

  test("is corrected after it was a month ahead: the schedule continues at the next due time", async () => {
    const fleet = new Fleet(HOURLY);
    fleet.add();
    fleet.clock.jumpWall(30 * DAY);
    await fleet.clock.advance(10 * MINUTE);

    fleet.clock.jumpWall(-30 * DAY);
    await fleet.advanceTo(2.5 * HOUR);

    expect(fleet.starts).toEqual([30 * 24 * 60, 60, 120]);
  });

  describe.for([
    { timeZone: "Europe/Berlin", day: "2027-03-28", time: "30 2" },
    { timeZone: "Europe/Berlin", day: "2027-10-31", time: "30 2" },
    { timeZone: "America/New_York", day: "2027-03-14", time: "30 2" },
    { timeZone: "America/New_York", day: "2027-11-07", time: "30 1" },
    { timeZone: "Australia/Lord_Howe", day: "2027-10-03", time: "15 2" },
    { timeZone: "Australia/Lord_Howe", day: "2027-04-04", time: "45 1" },
  ])("changes on $day in $timeZone", ({ timeZone, day, time }) => {
    const midnight = Temporal.PlainDate.from(day).toZonedDateTime(timeZone);

    /** Returns the starts from the day before the change through the day after it. */
    async function collectStarts(cron: string): Promise<number[]> {
      const [start, end] = [-1, 2].map((days) => midnight.add({ days }).epochMilliseconds) as [number, number];
      const fleet = new Fleet({ cron, timeZone }, start);
      fleet.add();
      await fleet.advanceTo(end - start - 1);

      expect(fleet.errors).toEqual([]);
      return fleet.starts;
    }

    test("a time in the changed hour runs once on each day", async () => {
      expect(await collectStarts(`${time} * * *`)).toHaveLength(3);
      expect(await collectStarts(`${time},14 * * *`)).toHaveLength(6);
    });

    test("an interval keeps its length", async () => {
      const starts = await collectStarts("*/30 * * * *");

      expect(starts).toEqual(Array.from({ length: 95 + 2 * midnight.hoursInDay }, (_, index) => 30 * (index + 1)));
    });
  });
});

describe("errors", () => {
  test.for<[unknown, RegExp]>([
    [() => {}, /Options go before the job: schedule/],
    [{}, /"cron" must be a cron expression/],
    [{ ...HOURLY, at: new Date(0) }, /Unknown option "at"/],
    [{ ...HOURLY, onError: "log" }, /"onError" must be a function/],
    [{ ...HOURLY, ttl: 5 }, /"ttl" must be/],
  ])("in the options %o are thrown synchronously", ([options, message]) => {
    const { locks } = virtualLocks();

    expect(() => void schedule(locks, "x", options as never, vi.fn())).toThrow(message);
  });

  test.for([
    ["navigator", { userAgent: "Cloudflare-Workers" }],
    ["EdgeRuntime", "edge-runtime"],
  ] as const)("in a runtime with the global %s name runScheduled", ([name, value]) => {
    const { locks } = virtualLocks();
    vi.stubGlobal(name, value);
    onTestFinished(() => void vi.unstubAllGlobals());

    expect(() => void schedule(locks, "x", HOURLY, vi.fn())).toThrow("runScheduled()");
  });
});
