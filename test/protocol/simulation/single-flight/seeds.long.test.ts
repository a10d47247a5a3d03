import { expect, test } from "vitest";
import { simulateScheduledRuns } from "./scheduled.ts";
import { simulateSchedules } from "./schedules.ts";
import { simulateSeeds } from "./simulate.ts";

test("no caller gets a stale result in 10,000 runs", { timeout: 1_800_000 }, async () => {
  expect((await simulateSeeds(10_000)).failed).toEqual([]);
});

test("no scheduled run starts twice in 10,000 runs", { timeout: 1_800_000 }, async () => {
  expect((await simulateSeeds(10_000, simulateScheduledRuns)).failed).toEqual([]);
});

test("no schedule misses or repeats a run in 5,000 runs", { timeout: 1_800_000 }, async () => {
  expect((await simulateSeeds(5000, simulateSchedules)).failed).toEqual([]);
});
