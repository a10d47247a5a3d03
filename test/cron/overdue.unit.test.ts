import { describe, expect, test } from "vitest";
import { isOverdue, runScheduled } from "../../src/cron.ts";
import { failsWith } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { setTreatments, virtualQuorum } from "../support/virtual/quorum.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";
import { Fleet } from "./fleet.ts";
import { DAY, fail, HOUR, type Job, MINUTE, MONDAY, startClockAt } from "./support.ts";

const HOURLY = { cron: "0 * * * *" };
const WEEKDAYS = { cron: "0 9 * * MON-FRI" };

function setUp(schedule: { cron: string; timeZone?: string } = WEEKDAYS) {
  const fleet = new Fleet(schedule);
  async function isOverdueAt(ms: number, grace?: string): Promise<boolean> {
    await fleet.advanceTo(ms);
    return isOverdue(fleet.rival, "x", { ...schedule, grace });
  }
  return { fleet, isOverdueAt };
}

test("a job is never overdue in a healthy week", async () => {
  const { fleet, isOverdueAt } = setUp({ ...WEEKDAYS, timeZone: "Europe/Berlin" });
  fleet.add(() => sleep(fleet.clock, 10 * MINUTE));

  for (let ms = 9 * HOUR; ms < 8 * DAY; ms += 55 * MINUTE) expect(await isOverdueAt(ms)).toBe(false);
});

test("a failed run is overdue after five minutes, until a later one has finished", async () => {
  const { fleet, isOverdueAt } = setUp();
  fleet.add(() => (fleet.starts.length === 2 ? fail() : sleep(fleet.clock, 10 * MINUTE)));
  const endsAt = DAY + 9 * HOUR + 5 * MINUTE;

  expect([await isOverdueAt(endsAt - 1), await isOverdueAt(endsAt)]).toEqual([false, true]);
  expect([await isOverdueAt(endsAt + DAY), await isOverdueAt(endsAt + DAY + 6 * MINUTE)]).toEqual([true, false]);
});

describe.for([
  { cron: "0 * * * *", dueAt: 120, margin: 30 },
  { cron: "*/8 * * * *", dueAt: 128, margin: 5 },
  { cron: "0 */3 * * *", dueAt: 360, margin: 60 },
])("the margin of $cron is $margin minutes", ({ cron, dueAt, margin }) => {
  const endsAt = (dueAt + margin) * MINUTE;

  test("for a run that has not started", async () => {
    const { fleet, isOverdueAt } = setUp({ cron });
    const instance = fleet.add();
    await fleet.advanceTo((dueAt - 1) * MINUTE);
    await fleet.stop(instance);
    await fleet.rival.acquire("x", { ttl: "1d" });

    expect([await isOverdueAt(endsAt - 1), await isOverdueAt(endsAt)]).toEqual([false, true]);
  });

  test("for a repeatable run that fails, although the monitor does not know that", async () => {
    const { fleet, isOverdueAt } = setUp({ cron });
    fleet.add(() => fleet.starts.includes(dueAt) && fail(), { repeatable: true });

    expect([await isOverdueAt(endsAt - 1), await isOverdueAt(endsAt)]).toEqual([false, true]);
  });
});

describe("after a finished run of an hourly job", () => {
  async function setUpHourly() {
    const { fleet, isOverdueAt } = setUp(HOURLY);
    await runScheduled(fleet.rival, "x", HOURLY, () => {});

    async function runByHand(minute: number, options: { at: number; repeatable?: boolean }, job: Job): Promise<void> {
      await fleet.advanceTo(minute * MINUTE);
      const at = new Date(MONDAY + options.at * MINUTE);
      runScheduled(fleet.rival, "x", { ...options, at }, job).catch(() => {});
    }
    return { fleet, isOverdueAt, runByHand };
  }

  test("a run in progress has an hour, but an explicit grace stays", async () => {
    const { fleet, isOverdueAt } = await setUpHourly();
    fleet.add(fleet.workFor(3 * HOUR), { maxHold: "4h" });

    expect([await isOverdueAt(1.9 * HOUR), await isOverdueAt(1.9 * HOUR, "30m")]).toEqual([false, true]);
    expect(await isOverdueAt(2 * HOUR)).toBe(true);
  });

  test("an explicit grace tolerates a failure", async () => {
    const { fleet, isOverdueAt } = await setUpHourly();
    fleet.add(fail);

    expect([await isOverdueAt(1.5 * HOUR), await isOverdueAt(1.5 * HOUR, "40m")]).toEqual([true, false]);
  });

  test("a crash counts as a failure, also while another caller holds the lock", async () => {
    const { fleet, isOverdueAt } = await setUpHourly();
    const { network } = fleet.add(fleet.workFor(10 * MINUTE));
    await fleet.advanceTo(61 * MINUTE);
    network.treat = () => BLACK_HOLE;
    await fleet.advanceTo(63 * MINUTE);
    await fleet.rival.acquire("x", { ttl: "1h" });

    expect(await isOverdueAt(65 * MINUTE)).toBe(true);
  });

  test("a run that starts after the margin is overdue until it finishes", async () => {
    const { fleet, isOverdueAt, runByHand } = await setUpHourly();
    await runByHand(95, { at: 60 }, fleet.workFor(10 * MINUTE));

    expect([await isOverdueAt(100 * MINUTE), await isOverdueAt(106 * MINUTE)]).toEqual([true, false]);
  });

  test("a failed run by hand does not count against the next run", async () => {
    const { fleet, isOverdueAt, runByHand } = await setUpHourly();
    await runByHand(20, { at: 20 }, fail);
    fleet.add(fleet.workFor(14 * MINUTE));

    expect([await isOverdueAt(59 * MINUTE), await isOverdueAt(73 * MINUTE)]).toEqual([false, false]);
  });

  test.for([60, 70])("a repeatable repair for minute %i only ends the alert by finishing", async (at) => {
    const { fleet, isOverdueAt, runByHand } = await setUpHourly();
    fleet.add(fail);
    await runByHand(70, { at, repeatable: true }, fleet.workFor(5 * MINUTE));

    expect([await isOverdueAt(71 * MINUTE), await isOverdueAt(76 * MINUTE)]).toEqual([true, false]);
  });

  test("a run by hand does not change whether the next one counts as repeatable", async () => {
    const { fleet, isOverdueAt, runByHand } = await setUpHourly();
    await runByHand(20, { at: 20, repeatable: true }, () => {});
    fleet.add(fail);

    expect(await isOverdueAt(65 * MINUTE)).toBe(true);
  });

  test("a run that finishes between two requests is not overdue", async () => {
    const { fleet } = await setUpHourly();
    fleet.add(fleet.workFor(45 * MINUTE), { maxHold: "1h" });
    const monitor = fleet.add(undefined, { signal: AbortSignal.abort() }, () => ({ responseDelay: 1000 }));
    await fleet.advanceTo(1.75 * HOUR - 500);

    expect(await fleet.clock.runUntilSettled(isOverdue(monitor.locks, "x", HOURLY))).toBe(false);
  });

  test("the lock is only queried for a run in progress, and without a grace", async () => {
    const { fleet } = await setUpHourly();
    fleet.add(fleet.workFor(10 * MINUTE));
    const { locks, network } = fleet.add(undefined, { signal: AbortSignal.abort() });
    async function countRequests(minute: number, grace?: string): Promise<number> {
      await fleet.advanceTo(minute * MINUTE);
      await isOverdue(locks, "x", { ...HOURLY, grace });
      return network.calls.splice(0).length;
    }

    expect([await countRequests(65, "1h"), await countRequests(65), await countRequests(75)]).toEqual([1, 2, 1]);
  });
});

test.for([
  { run: "is in progress", fails: false },
  { run: "has failed", fails: true },
])("a quarterly job whose first run $run is overdue: $fails", async ({ fails }) => {
  const quarterly = { cron: "0 0 1 */3 *" };
  const fleet = new Fleet(quarterly, Date.UTC(2027, 2, 31, 23));
  fleet.add(fails ? fail : fleet.workFor(14 * MINUTE));

  await fleet.advanceTo(70 * MINUTE);

  expect(await isOverdue(fleet.rival, "x", quarterly)).toBe(fails);
});

test("a run is in progress although a quorum's servers disagree about its fencing token", async () => {
  const all = virtualQuorum();
  const advanceTo = startClockAt(all.clock);
  await all.clock.runUntilSettled(runScheduled(all.rival, "x", HOURLY, () => {}));
  await advanceTo(HOUR);
  const run = runScheduled(all.rival, "x", HOURLY, () => sleep(all.clock, 10 * MINUTE));
  await advanceTo(66 * MINUTE);
  setTreatments(all, BLACK_HOLE, {}, {});

  expect(await all.clock.runUntilSettled(all.locks.query("x"))).toMatchObject({ holders: [{ fence: undefined }] });
  expect(await all.clock.runUntilSettled(isOverdue(all.locks, "x", HOURLY))).toBe(false);
  await all.clock.runUntilSettled(run);
});

test("a job that outlasts its interval is not overdue until its next trigger", async () => {
  const { fleet, isOverdueAt } = setUp({ cron: "* * * * *" });
  void runScheduled(fleet.rival, "x", { cron: "* * * * *" }, fleet.workFor(8.1 * MINUTE));

  expect([await isOverdueAt(8.5 * MINUTE), await isOverdueAt(14 * MINUTE)]).toEqual([false, true]);
});

test("a job without a history is overdue, unless it was last due over 32 days ago", async () => {
  const { isOverdueAt } = setUp({ cron: "0 0 4 1 *" });

  expect([await isOverdueAt(32 * DAY), await isOverdueAt(32 * DAY + 1)]).toEqual([true, false]);
});

test("a run on a clock that was ahead does not hide a missing one", async () => {
  const { fleet, isOverdueAt } = setUp();
  const instance = fleet.add();
  fleet.clock.jumpWall(30 * DAY);
  await fleet.clock.advance(5 * MINUTE);
  await fleet.stop(instance);

  fleet.clock.jumpWall(-30 * DAY);

  expect([fleet.starts.length, await isOverdueAt(11 * HOUR)]).toEqual([1, true]);
});

test.for<[unknown, RegExp]>([
  [{}, /"cron" must be/],
  [{ ...WEEKDAYS, grace: 3600 }, /looks like seconds/],
  [{ ...WEEKDAYS, grace: "32d" }, /"grace" must be .* to 31d/],
])("%o is refused", async ([options, message]) => {
  const error = await failsWith("OPTIONS", isOverdue(virtualLocks().locks, "x", options as never));

  expect(error.message).toMatch(message);
});

test("the options of schedule are accepted, and change nothing", async () => {
  const options = { ...WEEKDAYS, repeatable: true, wait: "6h", maxHold: "2h", onError() {} };
  const fleet = new Fleet(options);
  fleet.add(() => fleet.starts.length > 1 && fail());

  await fleet.advanceTo(11 * HOUR);
  expect(await isOverdue(fleet.rival, "x", options)).toBe(false);

  await fleet.advanceTo(DAY + 11 * HOUR);
  expect(await isOverdue(fleet.rival, "x", options)).toBe(true);
});
