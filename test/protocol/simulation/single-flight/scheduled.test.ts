import { expect, test } from "vitest";
import { simulateScheduledRuns } from "./scheduled.ts";
import { simulateSeeds } from "./simulate.ts";

const SEEDS = 400;

test("no scheduled run starts twice, overlaps another or is skipped silently", async () => {
  const { failed, tally } = await simulateSeeds(SEEDS, simulateScheduledRuns);

  expect(failed).toEqual([]);
  for (const what of [
    "ran",
    "skipped",
    "repeat",
    "fault: crash",
    "fault: unanswered",
    "fault: twice",
    "fault: reset",
  ]) {
    expect(tally.get(what), what).toBeGreaterThan(SEEDS / 20);
  }
});

test("the simulation detects a start that is forgotten", async () => {
  const expireSoon = (args: string[]) => (args.length === 3 && args[2]?.includes("cron") ? args.with(1, "300") : args);

  const { failed } = await simulateSeeds(30, (seed) => simulateScheduledRuns(seed, expireSoon));

  expect(failed.join()).toContain("has started twice");
});
