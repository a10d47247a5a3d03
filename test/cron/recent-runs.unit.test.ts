import { expect, test } from "vitest";
import { type OverdueOptions, recentRuns, runScheduled } from "../../src/cron.ts";
import { failsWith } from "../support/outcome.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";
import { createFleetWithHistory, Fleet } from "./fleet.ts";
import { DAY, fail, HOUR, MINUTE, MONDAY } from "./support.ts";

const HOURLY = { cron: "0 * * * *" };

/** Returns each row's scheduled time in minutes, and its state. */
async function listAt(fleet: Fleet, ms: number, options: OverdueOptions = HOURLY): Promise<string[]> {
  await fleet.advanceTo(ms);
  const runs = await recentRuns(fleet.rival, "x", options);
  return runs.map(({ at, state }) => `${(+at - MONDAY) / MINUTE} ${state}`);
}

test("runs and missed due times are listed with the latest first", async () => {
  const fleet = await createFleetWithHistory();
  await fleet.advanceTo(2.5 * HOUR);
  fleet.add((lease) => (fleet.starts.at(-1) === 180 ? fail() : fleet.workFor(10 * MINUTE)(lease)));

  expect(await listAt(fleet, 245 * MINUTE)).toEqual(["240 running", "180 failed", "120 missed", "60 finished"]);
});

test("the last start has its owner and the time of its failure", async () => {
  const fleet = await createFleetWithHistory({ owner: "web-1" });
  fleet.add(fail, { owner: "web-2" });
  await fleet.advanceTo(121 * MINUTE);
  const [first, second] = [new Date(MONDAY + HOUR), new Date(MONDAY + 2 * HOUR)];

  expect(await recentRuns(fleet.rival, "x", HOURLY)).toEqual([
    { at: second, state: "failed", startedAt: second, failedAt: second, owner: "web-2" },
    { at: first, state: "finished", startedAt: first, finishedAt: first },
  ]);
});

test("a run has failed once its crashed process has lost the lock", async () => {
  const fleet = new Fleet(HOURLY);
  const { network } = fleet.add(fleet.workFor(10 * MINUTE));
  expect(await listAt(fleet, 61 * MINUTE)).toEqual(["60 running"]);

  network.treat = () => BLACK_HOLE;

  expect(await listAt(fleet, 62 * MINUTE)).toEqual(["60 failed"]);
});

test.for([
  { grace: undefined, appearsAt: 150 },
  { grace: "2m", appearsAt: 122 },
  { grace: "3h", appearsAt: 150 },
])("a due time appears after its margin or a shorter grace of $grace", async ({ grace, appearsAt }) => {
  const fleet = await createFleetWithHistory();

  expect(await listAt(fleet, appearsAt * MINUTE - 1, { ...HOURLY, grace })).toEqual(["60 finished"]);
  expect(await listAt(fleet, appearsAt * MINUTE, { ...HOURLY, grace })).toEqual(["120 missed", "60 finished"]);
});

test("a due time is unknown unless an earlier run matches the expression", async () => {
  const fleet = await createFleetWithHistory();
  const moved = { cron: "20 * * * *" };
  await fleet.advanceTo(140 * MINUTE);
  await runScheduled(fleet.rival, "x", moved, () => {});

  expect(await listAt(fleet, 4 * HOUR, moved)).toEqual(["200 missed", "140 finished", "80 unknown", "60 finished"]);
});

test("a job without a history only has its latest due time", async () => {
  expect(await listAt(new Fleet(HOURLY), 130 * MINUTE)).toEqual(["60 unknown"]);
});

test("a job that has stopped long ago has 20 rows, which include its last run", async () => {
  const rows = await listAt(await createFleetWithHistory(), 30 * DAY, { cron: "* * * * * *" });

  expect([rows.length, rows[0], rows.at(-1)]).toEqual([20, `${30 * 1440 - 5} missed`, "60 finished"]);
});

test("the schedule is required", async () => {
  await failsWith("OPTIONS", recentRuns(new Fleet(HOURLY).rival, "x", {} as never));
});
