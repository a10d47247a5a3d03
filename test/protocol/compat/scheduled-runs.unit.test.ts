import { describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { lastRun, runScheduled, type ScheduledOptions, type ScheduleOptions } from "../../../src/cron.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";
import { virtualObject } from "../../support/virtual/object.ts";
import recorded from "./released/history-1.json" with { type: "json" };
import { PAIRS, type Version } from "./versions.ts";

const HOUR = 3_600_000;
const KEY = "result.qdb:lock:report";
const [FINISHED, INTERRUPTED] = [new Date(1793487600000), new Date(1793491200000)];

async function openRecordedHistory() {
  const clock = virtualClock();
  await clock.advance(INTERRUPTED.getTime() + 1000 - clock.now());
  const store = memory({ clock });
  await store.set(KEY, recorded.value, { nx: true, px: 60_000 });
  return { clock, store, locks: createLocks(store, { clock, owner: "web-2" }) };
}

test("a recorded history of format 1 is read whole", async () => {
  const { locks } = await openRecordedHistory();
  const job = vi.fn();

  expect(await lastRun(locks, "report")).toEqual({
    at: INTERRUPTED,
    startedAt: new Date(1793491200030),
    owner: "web-1",
  });
  expect(await runScheduled(locks, "report", { at: FINISHED, repeatable: true }, job)).toBe(false);
  expect(await runScheduled(locks, "report", { at: INTERRUPTED }, job)).toBe(false);
  expect(job).not.toHaveBeenCalled();
});

test("a history is still written in format 1", async () => {
  const { store, locks } = await openRecordedHistory();

  await runScheduled(locks, "report", { at: INTERRUPTED, repeatable: true }, () => {});

  const runs = [
    [1793487600000, 1793487600020000, 1793487600021, 1793487604500],
    [1793491200000, expect.any(Number), 1793491201000, 1793491201000],
  ];
  const [, fence, text = ""] = /^(\d+) =(.*)$/.exec(store.entries().find(({ key }) => key === KEY)?.value ?? "") ?? [];
  expect(JSON.parse(text)).toEqual({ cron: 1, owner: "web-2", runs });
  expect(JSON.parse(text).runs[1][1]).toBe(Number(fence));
});

describe.each(PAIRS)("a run of $holder", ({ ours, theirs }) => {
  /** Both versions share a Durable Object, a minute after the scheduled time. */
  async function setUp() {
    const { clock, connect } = virtualObject();
    const at = new Date(clock.now() + HOUR - (clock.now() % HOUR));
    await clock.advance(at.getTime() + 60_000 - clock.now());

    function openInstance(version: Version) {
      const locks = version.createLocks(connect({}, version).transport, { clock });
      return (options: ScheduledOptions, job = () => {}) =>
        clock.runUntilSettled(version.runScheduled(locks, "report", options, job));
    }
    return { clock, at, runOurs: openInstance(ours), runTheirs: openInstance(theirs) };
  }

  test("with `at` counts for the other version, which runs the next one", async () => {
    const { clock, at, runOurs, runTheirs } = await setUp();

    expect([await runOurs({ at }), await runTheirs({ at })]).toEqual([true, false]);

    await clock.advance(HOUR);
    const next = { at: new Date(at.getTime() + HOUR) };
    expect([await runTheirs(next), await runOurs(next)]).toEqual([true, false]);
  });

  test("that fails is finished by the other version if it is repeatable", async () => {
    const { at, runOurs, runTheirs } = await setUp();
    const options = { at, repeatable: true };
    function fail(): never {
      throw new Error("no report");
    }

    await expect(runOurs(options, fail)).rejects.toThrow("no report");

    expect([await runTheirs(options), await runOurs(options)]).toEqual([true, false]);
  });
});

describe.each(PAIRS)("a schedule of $holder", ({ ours, theirs }) => {
  function setUp(options: ScheduleOptions, fails: (starts: number) => boolean) {
    const { clock, connect } = virtualObject();
    const midnight = clock.now();
    const hours: number[] = [];

    function startInstance(version: Version): Locks {
      const locks = version.createLocks(connect({}, version).transport, { clock });
      onTestFinished(() => clock.runUntilSettled(locks.close()));
      void version.schedule(locks, "report", { ...options, onError() {} }, ({ at }) => {
        if (fails(hours.push((at.getTime() - midnight) / HOUR))) throw new Error("no report");
      });
      return locks;
    }
    return { clock, hours, startInstance };
  }

  test("shares a job with the other version, and only a failed run is repeated", async () => {
    const { clock, hours, startInstance } = setUp({ cron: "0 * * * *", repeatable: true }, (starts) => starts === 2);
    for (const version of [ours, theirs]) startInstance(version);

    await clock.advance(3.5 * HOUR);

    expect(hours).toEqual([1, 2, 2, 3]);
  });

  test("leaves a history from which the other version makes up for a run", async () => {
    const { clock, hours, startInstance } = setUp({ cron: "0 * * * *", repeatable: true }, () => false);
    const old = startInstance(ours);
    await clock.advance(1.5 * HOUR);
    await clock.runUntilSettled(old.close());
    await clock.advance(HOUR);

    startInstance(theirs);
    await clock.advance(0.2 * HOUR);

    expect(hours).toEqual([1, 2]);
  });
});
