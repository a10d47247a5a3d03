// How `schedule` starts an unfinished repeatable run again.
import { expect, test } from "vitest";
import { runScheduled } from "../../src/cron.ts";
import { deleteResult } from "../../src/single-flight.ts";
import { DOWN, sleep } from "../support/virtual/faults-and-timing.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";
import { createFleetWithHistory, Fleet } from "./fleet.ts";
import { DAY, FAILURE, fail, HOUR, MINUTE, SECOND } from "./support.ts";

const HOURLY = { cron: "0 * * * *", repeatable: true };
const DAILY = { cron: "0 1 * * *", repeatable: true };

/** The whole seconds from each start to the next. */
const pausesOf = ({ delays }: Fleet) => delays.slice(1).map((delay, index) => Math.floor(delay - delays[index]!));

test("a run finishes once through three rolling deploys", async () => {
  const fleet = new Fleet({ cron: "0 3 * * *", repeatable: true });
  let finishes = 0;
  const work = fleet.workFor(10 * MINUTE);
  const addInstance = () =>
    fleet.add(async (lease) => {
      await work(lease);
      finishes++;
    });
  const instances = [addInstance(), addInstance()];
  await fleet.advanceTo(3 * HOUR);

  for (let replaced = 0; replaced < 6; replaced++) {
    await fleet.clock.advance(replaced % 2 ? 10 * SECOND : 3 * MINUTE);
    instances.push(addInstance());
    await fleet.stop(instances.shift()!, "10s");
  }
  await fleet.advanceTo(DAY);

  expect([finishes, new Set(fleet.starts)]).toEqual([1, new Set([180])]);
  expect(new Set(fleet.errors)).toEqual(new Set(["LOST"]));
});

test("a run is taken over after a crash", async () => {
  const fleet = new Fleet(HOURLY);
  const { network } = fleet.add(fleet.workFor(10 * MINUTE));
  await fleet.advanceTo(HOUR + MINUTE);
  fleet.add();

  network.treat = () => BLACK_HOLE;
  await fleet.advanceTo(HOUR + 5 * MINUTE);

  expect([fleet.starts, await fleet.isFinished()]).toEqual([[60, 60], true]);
});

test("the pause between two starts triples, whichever instance makes them", async () => {
  const fleet = new Fleet(HOURLY);
  fleet.addMany(10, fail);

  await fleet.advanceTo(2 * HOUR + 20 * SECOND);

  expect(fleet.delays).toEqual([0, 10, 40, 130, 400, 1210, 0, 10]);
});

test.for([
  { cron: "0 1 * * *", until: DAY, hours: 6 },
  { cron: "0 1,4 * * *", until: 3.9 * HOUR, hours: 1 },
])("the pauses of $cron grow up to $hours hours", async ({ cron, until, hours }) => {
  const fleet = new Fleet({ cron, repeatable: true });
  fleet.addMany(3, fail);

  await fleet.advanceTo(until);

  expect(Math.max(...pausesOf(fleet))).toBeCloseTo(hours * 3600, -1);
});

test("a lone instance repeats its own run until it has finished", async () => {
  const fleet = new Fleet(HOURLY);
  fleet.add(() => fleet.starts.length < 3 && fail());

  await fleet.advanceTo(1.9 * HOUR);

  expect([pausesOf(fleet), await fleet.isFinished()]).toEqual([[11, 31], true]);
});

test.for([0, 90, 840])("an instance whose job has failed after %i seconds lets another go first", async (seconds) => {
  const fleet = new Fleet(HOURLY);
  fleet.add(() => sleep(fleet.clock, seconds * SECOND).then(fail));
  fleet.add(undefined, {}, () => ({ requestDelay: 100 }));

  await fleet.advanceTo(1.9 * HOUR);

  expect([fleet.starts, await fleet.isFinished()]).toEqual([[60, 60], true]);
});

test("an instance that has lost its lock repeats the run only once its job has returned", async () => {
  const fleet = new Fleet(HOURLY);
  const { network } = fleet.add(() => fleet.starts.length === 1 && sleep(fleet.clock, 7 * MINUTE));
  await fleet.advanceTo(HOUR + SECOND);

  network.treat = () => DOWN;
  await fleet.clock.advance(MINUTE);
  network.treat = () => undefined;
  await fleet.advanceTo(1.9 * HOUR);

  expect(fleet.delays).toEqual([0, 7 * 60 + 46]);
});

test("no repeat starts after `wait`", async () => {
  const fleet = new Fleet({ ...HOURLY, wait: "1m" });
  fleet.addMany(3, fail);

  await fleet.advanceTo(1.9 * HOUR);

  expect([fleet.delays, fleet.errors.length]).toEqual([[0, 10, 40], 3]);
});

test("`wait` ends silently behind another instance that is still running the job", async () => {
  const fleet = new Fleet({ ...HOURLY, wait: "10m" });
  fleet.addMany(3, fleet.workFor(12 * MINUTE));

  await fleet.advanceTo(1.9 * HOUR);

  expect([fleet.starts, fleet.errors]).toEqual([[60], []]);
});

test("`wait` ends with a timeout behind the previous run", async () => {
  const fleet = new Fleet({ ...HOURLY, wait: "10m", maxHold: "2h" });
  fleet.addMany(2, fleet.workFor(75 * MINUTE));

  await fleet.advanceTo(2.2 * HOUR);

  expect([fleet.starts, fleet.errors]).toEqual([[60], ["TIMEOUT"]]);
});

test("`wait` ends with a timeout if another caller keeps a failed run from starting again", async () => {
  const fleet = new Fleet({ ...HOURLY, wait: "10m" });
  fleet.add(fail);
  await fleet.advanceTo(HOUR + SECOND);

  void fleet.rival.request("x", () => sleep(fleet.clock, 14 * MINUTE));
  await fleet.advanceTo(1.5 * HOUR);

  expect(fleet.errors).toEqual([FAILURE, "TIMEOUT"]);
});

test("an instance still pauses if the history is lost after each start", async () => {
  const fleet = new Fleet(HOURLY);
  fleet.add(() => {
    void deleteResult(fleet.rival, "x");
    return fail();
  });

  await fleet.advanceTo(HOUR + 30 * SECOND);

  expect(fleet.delays).toEqual([0, 11, 22]);
});

test("a start that has to be recorded again counts once, and needs no pause", async () => {
  const fleet = await createFleetWithHistory(HOURLY);
  fleet.add(fail, {}, ({ command, nth }) =>
    command === "flight-store" && nth === 1 ? { throws: new Error("reset") } : undefined,
  );

  await fleet.advanceTo(2 * HOUR + 20 * SECOND);

  expect(fleet.delays.slice(1).map(Math.floor)).toEqual([0, 11]);
});

test("a run that crashes each new process gets their shorter pause for only twelve starts", async () => {
  const fleet = await createFleetWithHistory(DAILY);
  await fleet.advanceTo(DAY + HOUR + MINUTE);

  for (let restart = 0; restart < 130; restart++) {
    const instance = fleet.add(fail);
    await fleet.clock.advance(SECOND);
    await fleet.stop(instance);
    await fleet.clock.advance(10 * MINUTE - SECOND);
  }

  expect(pausesOf(fleet).slice(1)).toEqual([
    ...[600, 600, 600, 600, 1200, 3000],
    ...Array(5).fill(3600),
    21_600,
    21_600,
  ]);
});

test("a new process waits for an hour after the last start at most, but only once", async () => {
  const fleet = new Fleet(DAILY);
  fleet.add(fail);
  await fleet.advanceTo(10.5 * HOUR);

  fleet.add(fail);
  await fleet.advanceTo(DAY);

  expect(pausesOf(fleet).slice(7)).toEqual([21_601, 3600, 21_601, 21_601]);
});

test("a new process that has failed takes the whole pause after another's start", async () => {
  const fleet = new Fleet(DAILY);
  const old = fleet.add(fail);
  await fleet.advanceTo(1.5 * HOUR);
  await fleet.stop(old);

  fleet.addMany(2, fail);
  await fleet.advanceTo(DAY);

  expect(pausesOf(fleet).slice(5)).toEqual([2430, 3600, 21_601, 21_601, 21_601]);
});

test("runScheduled repeats a run without a pause", async () => {
  const fleet = new Fleet(HOURLY);
  fleet.add(fail);
  await fleet.advanceTo(HOUR + SECOND);

  expect(await runScheduled(fleet.rival, "x", HOURLY, () => {})).toBe(true);

  await fleet.advanceTo(1.9 * HOUR);
  expect(fleet.starts).toEqual([60]);
});
