import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { lastRun, schedule } from "../../../src/cron.ts";
import { createLocks } from "../../../src/index.ts";
import { decodeHistory } from "../../../src/protocol/history.ts";
import { virtualClock } from "../../../src/testing.ts";
import second from "./released/history-2.json" with { type: "json" };
import third from "./released/history-3.json" with { type: "json" };
import fourth from "./released/history-4.json" with { type: "json" };

const KEY = "result.qdb:lock:report";

test.for([
  { version: "0.4.0", recorded: second, interrupted: new Date(1793494800000) },
  { version: "0.5.0", recorded: third, interrupted: new Date(1793498400000) },
  { version: "0.6.0", recorded: fourth, interrupted: new Date(1793502000000), failedAt: expect.any(Date) },
])("a new process finishes a run that $version has started twice", async ({ recorded, interrupted, failedAt }) => {
  const clock = virtualClock();
  await clock.advance(interrupted.getTime() + 60_000 - clock.now());
  const store = memory({ clock });
  await store.set(KEY, recorded.value, { nx: true, px: 60_000 });
  const locks = createLocks(store, { clock });
  expect(await lastRun(locks, "report")).toEqual({
    at: interrupted,
    startedAt: expect.any(Date),
    failedAt,
    owner: "web-1",
  });

  const stop = new AbortController();
  const options = { cron: "0 * * * *", repeatable: true, signal: stop.signal };
  await clock.runUntilSettled(schedule(locks, "report", options, () => stop.abort()));

  expect(await lastRun(locks, "report")).toMatchObject({ at: interrupted, finishedAt: expect.any(Date) });
});

test("a recorded history keeps its next due time and its count of repeats", () => {
  const text = third.value.slice(third.value.indexOf("=") + 1);

  expect(decodeHistory(text)).toMatchObject({ next: 1793502000000, repeats: 1 });
});
