import { expect, test } from "vitest";
import { simulateScheduledRuns } from "./scheduled.ts";
import { simulateSeeds } from "./simulate.ts";

test("no caller gets a stale result in 10,000 runs", { timeout: 1_800_000 }, async () => {
  expect((await simulateSeeds(10_000)).failed).toEqual([]);
});

test("no scheduled run starts twice in 10,000 runs", { timeout: 1_800_000 }, async () => {
  expect((await simulateSeeds(10_000, simulateScheduledRuns)).failed).toEqual([]);
});
