import { expect, test } from "vitest";
import { simulateScheduledRuns } from "./scheduled.ts";
import { simulateSchedules } from "./schedules.ts";
import { simulateFlights, simulateSeeds } from "./simulate.ts";
import type { Tamper } from "./world.ts";

const SEEDS = 300;

test("no caller gets a stale result, and no finished call still holds the lock", async () => {
  const { failed, tally } = await simulateSeeds(SEEDS);
  expect(failed).toEqual([]);
  for (const what of [
    "fresh: done",
    "fresh: FAILED",
    "accept: done",
    "plain: done",
    "delete: done",
    "fault: crash",
    "fault: unanswered",
    "fault: refused",
    "fault: reset",
  ])
    expect(tally.get(what), what).toBeGreaterThan(SEEDS / 20);
});

/** Changes the last argument of the single-flight acquire script: the fencing token that a result must exceed. */
const changed = (how: (after: string) => string) => (args: string[]) =>
  args.length === 6 ? [...args.slice(0, 5), how(args[5] as string)] : args;

test.each<[string, Tamper, RegExp]>([
  [
    "accepts a stored result before it knows the last fencing token",
    changed((after) => after || "0"),
    /fresh: got version/,
  ],
  [
    "accepts the result of a computation that started before its call",
    changed((after) => `${Number(after || 1) - 1}`),
    /fresh: got version/,
  ],
])("the simulation detects a caller that %s", async (_, tamper, broken) => {
  // Stop at the first seed that shows it, because a broken caller can spin for seconds in later ones.
  let violation = "";
  for (let seed = 1; seed <= 30 && !broken.test(violation); seed++) {
    [violation = ""] = (await simulateFlights(seed, tamper)).violations;
  }
  expect(violation).toMatch(broken);
});

const SCHEDULED_SEEDS = 400;
const SCHEDULE_SEEDS = 150;
const HISTORY_TTL = `${35 * 86_400_000}`;

test("no scheduled run starts twice, overlaps another or is skipped silently", async () => {
  const { failed, tally } = await simulateSeeds(SCHEDULED_SEEDS, simulateScheduledRuns);

  expect(failed).toEqual([]);
  for (const what of [
    "ran",
    "skipped",
    "refused",
    "repeat",
    "fault: crash",
    "fault: unanswered",
    "fault: twice",
    "fault: reset",
  ]) {
    expect(tally.get(what), what).toBeGreaterThan(SCHEDULED_SEEDS / 20);
  }
});

test("instances that come and go start each due time once, in order, and miss none silently", async () => {
  const { failed, tally } = await simulateSeeds(SCHEDULE_SEEDS, simulateSchedules);

  expect(failed).toEqual([]);
  for (const what of ["start", "repeat", "deploy", "fault: crash", "fault: unanswered", "fault: reset"]) {
    expect(tally.get(what), what).toBeGreaterThan(SCHEDULE_SEEDS / 20);
  }
});

test("the simulation detects a start that is forgotten", async () => {
  const expireSoon = (args: string[]) => args.map((arg) => (arg === HISTORY_TTL ? "300" : arg));

  const { failed } = await simulateSeeds(30, (seed) => simulateScheduledRuns(seed, expireSoon));

  expect(failed.join()).toContain("has started twice");
});

test("the simulation detects a failure that is not recorded", async () => {
  const dropFailure = (args: string[]) => args.map((arg) => arg.replace(/"failedAt":\d+,/, ""));

  const { failed } = await simulateSeeds(150, (seed) => simulateScheduledRuns(seed, dropFailure));

  expect(failed.join()).toContain("succeeded for a failed run");
});
