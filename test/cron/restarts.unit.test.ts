// What a new process makes up for, and what it reports.
import { describe, expect, test } from "vitest";
import { isOverdue, runScheduled, type ScheduleOptions } from "../../src/cron.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { createFleetWithHistory, Fleet } from "./fleet.ts";
import { DAY, fail, HOUR, MINUTE, MONDAY, SECOND } from "./support.ts";

const HOURLY = { cron: "0 * * * *" };
const AT_EIGHT = { cron: "0 8 * * *", repeatable: true };
const AT_NINE = { cron: "0 9 * * *", repeatable: true };

/** Runs one instance from one time to another. */
async function serve(fleet: Fleet, from: number, to: number, options?: Partial<ScheduleOptions>): Promise<void> {
  await fleet.advanceTo(from);
  const instance = fleet.add(undefined, options);
  await fleet.advanceTo(to);
  await fleet.stop(instance);
}

describe("ten instances that start together", () => {
  test.for([false, true])("run nothing without a history, with repeatable: %s", async (repeatable) => {
    const fleet = new Fleet({ ...HOURLY, repeatable });

    fleet.addMany(10);
    await fleet.advanceTo(59 * MINUTE);

    expect([fleet.starts, fleet.errors, fleet.events]).toEqual([[], [], []]);
  });

  test.for([
    { late: 5 * MINUTE, repeatable: false },
    { late: 50 * MINUTE, repeatable: false, wait: "55m" },
    { late: 50 * MINUTE, repeatable: true },
  ])("make up for a run after $late ms, with repeatable: $repeatable", async ({ late, ...options }) => {
    const fleet = await createFleetWithHistory(options);
    await fleet.advanceTo(3 * HOUR + late);

    fleet.addMany(10);
    await fleet.advanceTo(4 * HOUR - 1);

    expect([fleet.starts, fleet.errors]).toEqual([[60, 180], []]);
  });

  test.for([
    { late: 5 * MINUTE + 1, repeatable: false },
    { late: 2 * MINUTE, repeatable: false, wait: "1m" },
    { late: 50 * MINUTE, repeatable: true, wait: "10m" },
    { late: HOUR - 10 * SECOND, repeatable: true },
  ])("only report a missed run after $late ms, with repeatable: $repeatable", async ({ late, ...options }) => {
    const fleet = await createFleetWithHistory(options);
    await fleet.advanceTo(3 * HOUR + late);

    const instances = fleet.addMany(10);
    await fleet.advanceTo(4 * HOUR - 1);

    expect([fleet.starts, fleet.errors]).toEqual([[60], Array(10).fill("TIMEOUT")]);
    expect(instances[0]?.network.calls).toMatchObject([{ command: "flight-query" }]);
  });

  test.for([false, true])(
    "leave a finished run alone, however late they are, with repeatable: %s",
    async (repeatable) => {
      const fleet = await createFleetWithHistory({ repeatable });
      await fleet.advanceTo(1.9 * HOUR);

      fleet.addMany(10);
      await fleet.clock.advance(MINUTE);

      expect([fleet.starts, fleet.errors]).toEqual([[60], []]);
    },
  );

  test("only report a due time that is over 32 days old", async () => {
    const fleet = await createFleetWithHistory({ repeatable: true });
    await fleet.advanceTo(34 * DAY);

    fleet.addMany(10, undefined, { cron: "0 0 5 1 *" });
    await fleet.clock.advance(MINUTE);

    expect([fleet.starts, fleet.errors]).toEqual([[60], Array(10).fill("TIMEOUT")]);
  });
});

test("a missed run is reported although the previous one is still running", async () => {
  const fleet = new Fleet({ ...HOURLY, maxHold: "2h" });
  fleet.add(() => fleet.starts.length === 1 && sleep(fleet.clock, 1.5 * HOUR));

  await serve(fleet, 2.2 * HOUR, 2.3 * HOUR);
  await fleet.advanceTo(2.9 * HOUR);

  expect(fleet.errors).toEqual(["TIMEOUT"]);
});

describe("after an edit", () => {
  test.for([true, false])("a due time that had passed is left alone, with repeatable: %s", async (repeatable) => {
    const fleet = new Fleet({ ...AT_EIGHT, repeatable });

    await serve(fleet, 0, 14 * HOUR);
    await serve(fleet, 14 * HOUR, 2 * DAY, { cron: AT_NINE.cron });

    expect([fleet.starts, fleet.errors]).toEqual([[8 * 60, 33 * 60], []]);
  });

  test("that moves the due time past a failed run, that run is left alone, and is overdue", async () => {
    const fleet = new Fleet(AT_EIGHT);
    const old = fleet.add(fail);
    await fleet.advanceTo(8 * HOUR + SECOND);
    await fleet.stop(old);

    await serve(fleet, 14 * HOUR, DAY, AT_NINE);

    expect([fleet.starts, await isOverdue(fleet.rival, "x", AT_NINE)]).toEqual([[8 * 60], true]);
  });

  test("a due time is made up for once the old schedule would have been due", async () => {
    const fleet = new Fleet(AT_EIGHT);

    await serve(fleet, 0, 14 * HOUR);
    await serve(fleet, 38 * HOUR, 39 * HOUR, AT_NINE);

    expect(fleet.starts).toEqual([8 * 60, 33 * 60]);
  });

  test("to an earlier time, an interrupted run is finished under its own time", async () => {
    const fleet = new Fleet(AT_EIGHT);
    const old = fleet.add(fleet.workFor(10 * MINUTE));
    await fleet.advanceTo(8.1 * HOUR);
    await fleet.stop(old);

    await serve(fleet, 8.1 * HOUR, 9 * HOUR, { cron: "0 7 * * *" });

    expect([fleet.starts, await fleet.isFinished()]).toEqual([[8 * 60, 8 * 60], true]);
  });
});

describe("a run with `at` does not say when the job is next due", () => {
  async function createFleetAfterTrigger(): Promise<Fleet> {
    const fleet = new Fleet(AT_EIGHT);
    await serve(fleet, 0, 9 * HOUR);
    await fleet.advanceTo(32 * HOUR);
    await runScheduled(fleet.rival, "x", { at: new Date(MONDAY + 32 * HOUR) }, () => {});
    return fleet;
  }

  test("so an expression that has its time makes up for a run", async () => {
    const fleet = await createFleetAfterTrigger();

    await serve(fleet, 60 * HOUR, 61 * HOUR);

    expect(fleet.starts).toEqual([8 * 60, 56 * 60]);
  });

  test("so another expression makes up for nothing", async () => {
    const fleet = await createFleetAfterTrigger();

    await serve(fleet, 38 * HOUR, 39 * HOUR, AT_NINE);

    expect([fleet.starts, fleet.errors]).toEqual([[8 * 60], []]);
  });
});

test("a quarterly job keeps its history until its next run", async () => {
  const [january, april] = [Date.UTC(2027, 0, 1), Date.UTC(2027, 3, 1)];
  const fleet = new Fleet({ cron: "0 0 1 */3 *" }, january - MINUTE);

  await serve(fleet, 0, HOUR);
  await serve(fleet, april - january + 2 * MINUTE, april - january + HOUR);

  expect(fleet.starts).toEqual([1, 1 + (april - january) / MINUTE]);
});

describe("a run by hand", () => {
  const runNow = (fleet: Fleet) => runScheduled(fleet.rival, "x", { at: new Date(fleet.clock.now()) }, () => {});

  test.for([
    { after: "a finished run", day: 0 },
    { after: "a missed run", day: 1 },
  ])("after $after does not make a restart skip the next one", async ({ day }) => {
    const fleet = new Fleet(AT_EIGHT);
    await serve(fleet, 0, 9 * HOUR);
    await fleet.advanceTo(day * DAY + 10 * HOUR);
    await runNow(fleet);

    await serve(fleet, day * DAY + 33 * HOUR, day * DAY + 34 * HOUR);

    expect(fleet.starts).toEqual([8 * 60, (day * 24 + 32) * 60]);
  });

  test("keeps the history of a quarterly job until its next run", async () => {
    const fleet = new Fleet({ cron: "0 8 4 */3 *", repeatable: true });
    await serve(fleet, 0, 9 * HOUR);
    await runNow(fleet);

    await serve(fleet, 90 * DAY + 9 * HOUR, 90 * DAY + 10 * HOUR);

    expect(fleet.starts).toEqual([8 * 60, (90 * 24 + 8) * 60]);
  });

  test("does not make an edited job run at a time that was never due", async () => {
    const fleet = new Fleet(AT_EIGHT);
    await serve(fleet, 0, 8.5 * HOUR);
    await runNow(fleet);

    await serve(fleet, 14 * HOUR, 15 * HOUR, AT_NINE);

    expect(fleet.starts).toEqual([8 * 60]);
  });
});
