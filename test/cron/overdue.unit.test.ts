import { expect, test } from "vitest";
import { isOverdue, runScheduled } from "../../src/cron.ts";
import { failsWith } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { Fleet } from "./fleet.ts";
import { DAY, fail, HOUR, MINUTE } from "./support.ts";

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

test("a failed run is overdue after the grace, until a later one has finished", async () => {
  const { fleet, isOverdueAt } = setUp();
  fleet.add(() => fleet.starts.length === 2 && fail());

  expect(await isOverdueAt(DAY + 9 * HOUR + 5 * MINUTE, "5m")).toBe(true);
  expect([await isOverdueAt(DAY + 10 * HOUR - 1), await isOverdueAt(DAY + 10 * HOUR)]).toEqual([false, true]);
  expect(await isOverdueAt(2 * DAY + 9 * HOUR + MINUTE)).toBe(false);
});

test.for([
  { cron: "0 * * * *", failsAt: 120, grace: 30 },
  { cron: "*/8 * * * *", failsAt: 128, grace: 5 },
  { cron: "0 */3 * * *", failsAt: 360, grace: 60 },
])("the default grace of $cron is $grace minutes", async ({ cron, failsAt, grace }) => {
  const { fleet, isOverdueAt } = setUp({ cron });
  fleet.add(() => fleet.starts.at(-1) === failsAt && fail());

  const endsAt = (failsAt + grace) * MINUTE;

  expect([await isOverdueAt(endsAt - 1), await isOverdueAt(endsAt)]).toEqual([false, true]);
});

test("the default grace is an hour while the lock is held, but an explicit one stays", async () => {
  const { fleet, isOverdueAt } = setUp({ cron: "0 * * * *" });
  fleet.add(fleet.workFor(3 * HOUR), { maxHold: "4h" });
  await runScheduled(fleet.rival, "x", { cron: "0 * * * *" }, () => {});

  expect([await isOverdueAt(1.9 * HOUR), await isOverdueAt(1.9 * HOUR, "30m")]).toEqual([false, true]);
  expect(await isOverdueAt(2 * HOUR)).toBe(true);
});

test("a run that finishes between the two requests is not overdue", async () => {
  const { fleet } = setUp({ cron: "0 * * * *" });
  await runScheduled(fleet.rival, "x", { cron: "0 * * * *" }, () => {});
  fleet.add(fleet.workFor(45 * MINUTE), { maxHold: "1h" });
  const monitor = fleet.add(undefined, { signal: AbortSignal.abort() }, () => ({ responseDelay: 1000 }));
  await fleet.advanceTo(1.75 * HOUR - 500);

  expect(await fleet.clock.runUntilSettled(isOverdue(monitor.locks, "x", { cron: "0 * * * *" }))).toBe(false);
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
