import { expect, test } from "vitest";
import { simulateScheduledRuns } from "./scheduled.ts";
import { simulateSeeds } from "./simulate.ts";

const SEEDS = 400;
const HISTORY_TTL = `${35 * 86_400_000}`;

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
  const expireSoon = (args: string[]) => args.map((arg) => (arg === HISTORY_TTL ? "300" : arg));

  const { failed } = await simulateSeeds(30, (seed) => simulateScheduledRuns(seed, expireSoon));

  expect(failed.join()).toContain("has started twice");
});
