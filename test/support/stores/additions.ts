import { expect } from "vitest";
import { lastRun } from "../../../src/cron.ts";
import type { Locks } from "../../../src/index.ts";
import type { Additions } from "./record-additions.ts";

/** Checks that the additions of a sample still mean the same, and releases their locks. */
export async function expectRecordedAdditions(locks: Locks, { heavy, list, run }: Additions): Promise<void> {
  expect((await locks.query("weighted")).holders).toMatchObject([{ owner: "recorder", weight: 3 }]);
  expect(await locks.tryAcquire("weighted", { limit: 5, weight: 3 })).toBeNull();
  expect(await locks.restore(heavy).release()).toBe(true);

  for (const name of ["seat 1", "seat 2"]) expect(await locks.tryAcquire(name), name).toBeNull();
  expect(await locks.restore(list).release()).toBe(true);

  expect(await lastRun(locks, "report")).toMatchObject({
    startedAt: new Date(run.startedAt),
    finishedAt: new Date(run.finishedAt),
    owner: "recorder",
  });
}
