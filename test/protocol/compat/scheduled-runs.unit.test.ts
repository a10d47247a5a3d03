import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { lastRun, runScheduled } from "../../../src/cron.ts";
import { createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";
import { failsWith } from "../../support/outcome.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { virtualObject } from "../../support/virtual/object.ts";
import recorded from "./released/history-1.json" with { type: "json" };
import { released, today } from "./versions.ts";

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

  expect(await lastRun(locks, "report")).toEqual({ startedAt: new Date(1793491200030), owner: "web-1" });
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

test("an older Durable Object refuses before any job runs, and the lock is freed", async () => {
  const { clock, connect } = virtualObject(released);
  const locks = createLocks(connect({}, today).transport, { clock, onEvent() {} });
  const job = vi.fn();

  const error = await clock.runUntilSettled(failsWith("BACKEND", runScheduled(locks, "x", { every: "1h" }, job)));

  expect(error.message).toMatch(/older version of holdfast.*Deploy the Worker that exports LocksObject/);
  expect(job).not.toHaveBeenCalled();
  await clock.advance(100);
  expect(await clock.runUntilSettled(locks.query("x"))).toMatchObject({ held: false });
});

test("both deploys of the upgrade from the claim of 0.2.0 run each time once", async () => {
  const { clock, connect } = virtualObject(today);
  const ours = createLocks(connect({}, today).transport, { clock });
  const theirs = released.createLocks(connect({}, released).transport, { clock });
  const job = vi.fn(() => sleep(clock, 1000));

  const claimOptions = { skipIfHeld: true, minHold: "24h", maxOutage: "20s" } as const;
  const claim = (locks: typeof theirs, at: Date) => locks.request(`cron:${at.toISOString()}`, claimOptions, () => true);
  const before = async (at: Date) => (await claim(theirs, at)) && theirs.request("report", { wait: "1m" }, job);
  const after = (at: Date) => runScheduled(ours, "report", { at }, job);
  const between = async (at: Date) => (await claim(ours, at)) && after(at);

  const rollout = [
    [before, between],
    [between, before],
    [between, after],
    [after, between],
  ];
  for (const [index, instances] of rollout.entries()) {
    await clock.advance(3_600_000 - (clock.now() % 3_600_000));
    const at = new Date(clock.now());

    for (const instance of instances) await clock.runUntilSettled<unknown>(instance(at));
    expect(job).toHaveBeenCalledTimes(index + 1);
  }
});
