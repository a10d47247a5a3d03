import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { lastRun, schedule } from "../../../src/cron.ts";
import { createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";
import recorded from "./released/history-2.json" with { type: "json" };

const KEY = "result.qdb:lock:report";
const INTERRUPTED = new Date(1793494800000);

test("a new process finishes a recorded run that has already been resumed", async () => {
  const clock = virtualClock();
  await clock.advance(INTERRUPTED.getTime() + 60_000 - clock.now());
  const store = memory({ clock });
  await store.set(KEY, recorded.value, { nx: true, px: 60_000 });
  const locks = createLocks(store, { clock });
  expect(await lastRun(locks, "report")).toEqual({ at: INTERRUPTED, startedAt: expect.any(Date), owner: "web-1" });

  const stop = new AbortController();
  const options = { cron: "0 * * * *", repeatable: true, signal: stop.signal };
  await clock.runUntilSettled(schedule(locks, "report", options, () => stop.abort()));

  expect(await lastRun(locks, "report")).toMatchObject({ at: INTERRUPTED, finishedAt: expect.any(Date) });
});
