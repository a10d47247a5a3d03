// `close` and the signal, at each step of a run.
import { describe, expect, test, vi } from "vitest";
import { schedule } from "../../src/cron.ts";
import { DOWN, LOADING, sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { onlyForCommand, setTreatments, virtualQuorum } from "../support/virtual/quorum.ts";
import { LOST_REPLY } from "../support/virtual/wire.ts";
import { Fleet } from "./fleet.ts";
import { FAILURE, HOUR, MINUTE, Schedule, SECOND } from "./support.ts";

const HOURLY = { cron: "0 * * * *" };
const SLOW = { responseDelay: 20 };

function setUp() {
  const all = virtualLocks();
  return { ...all, schedule: new Schedule(all) };
}

function setUpSlowServer() {
  const all = setUp();
  all.network.treat = () => SLOW;
  return all;
}

function setUpSlowQuorum() {
  const all = virtualQuorum({ over: { maxTtl: "1m" } });
  setTreatments(all, SLOW, SLOW, SLOW);
  return { ...all, schedule: new Schedule(all) };
}

describe.for([
  { backend: "one server", setUp: setUpSlowServer },
  { backend: "a quorum", setUp: setUpSlowQuorum },
])("on $backend", ({ setUp }) => {
  const cases = ["close", "abort"].flatMap((stop) => [false, true].map((hasHistory) => ({ stop, hasHistory })));

  test.for(cases)("the job finishes once after $stop at any step, with a history: $hasHistory", async (each) => {
    const outcomes = new Set();

    for (let stopsAt = 10; stopsAt < 200; stopsAt += 20) {
      const { clock, locks, rival, schedule } = setUp();
      const controller = new AbortController();
      const work = vi.fn();
      if (each.hasHistory) await schedule.call(schedule.before(MINUTE), undefined, rival);
      await clock.advance(1);

      const stopped = sleep(clock, stopsAt).then(() => {
        return each.stop === "close" ? locks.close({ grace: "10s" }) : controller.abort(FAILURE);
      });
      outcomes.add(await schedule.call({ signal: controller.signal }, () => locks.request("shop", work)));
      await clock.runUntilSettled(stopped);
      await schedule.call({}, work, rival);

      expect(work, `stopped after ${stopsAt} ms`).toHaveBeenCalledOnce();
    }

    expect(outcomes).toEqual(new Set([each.stop === "close" ? "CLOSED" : FAILURE, true]));
  });
});

describe("a run that is used up", () => {
  const USED_UP = {
    type: "failed",
    error: expect.objectContaining({ message: expect.stringContaining("other instances may skip the run") }),
  };

  test("by close() without a grace is reported, frees the lock, and is left to a repeatable call", async () => {
    const { clock, locks, rival, network, store, events, schedule } = setUp();
    network.treat = onlyForCommand("flight-store", { responseDelay: 100 });
    clock.timer(50, () => void locks.close());

    expect(await schedule.call()).toBe("CLOSED");
    await clock.advance(SECOND);

    expect([schedule.starts, lockKeys(store), events]).toMatchObject([0, [], [USED_UP]]);
    expect(await schedule.call({}, undefined, rival)).toBe(false);
    expect(await schedule.call({ repeatable: true }, undefined, rival)).toBe(true);
  });

  test("by an abort in an outage is reported after one command timeout, and frees the lock", async () => {
    const { clock, network, store, events, schedule } = setUp();
    const controller = new AbortController();
    network.treat = onlyForCommand("flight-store", LOADING);
    const call = schedule.start({ signal: controller.signal });
    await clock.advance(SECOND);

    controller.abort(FAILURE);
    await clock.advance(5 * SECOND);

    expect([await call, schedule.starts, lockKeys(store)]).toEqual([{ error: FAILURE }, 0, []]);
    expect(events).toContainEqual(expect.objectContaining(USED_UP));
  });

  test.for([
    { repeatable: false, errors: ["BACKEND"] },
    { repeatable: true, errors: [] },
  ])("at the end of a grace goes to onError, with repeatable: $repeatable", async ({ repeatable, errors }) => {
    const fleet = new Fleet({ ...HOURLY, repeatable });
    const instance = fleet.add(undefined, {}, onlyForCommand("flight-store", LOST_REPLY));
    await fleet.advanceTo(HOUR + 100);

    await fleet.stop(instance, "2s");

    expect([fleet.starts, fleet.errors]).toEqual([[], errors]);
  });
});

describe("during a grace", () => {
  test("a waiting call and a new one reject immediately", async () => {
    const { clock, locks, rival, schedule } = setUp();
    const own = await locks.acquire("other");
    await rival.acquire("x", { ttl: "2s" });
    const waiting = schedule.start();
    await clock.advance(SECOND);

    const closed = locks.close({ grace: "1m" });

    expect([await waiting, await schedule.start()]).toMatchObject(Array(2).fill({ error: { code: "CLOSED" } }));
    await clock.runUntilSettled(Promise.all([own.release(), closed]));
  });

  test("a due time is left to another instance", async () => {
    const fleet = new Fleet(HOURLY);
    const job = vi.fn();
    const leaving = fleet.add(job);
    fleet.add();
    await fleet.advanceTo(59 * MINUTE);
    void leaving.locks.request("other", () => sleep(fleet.clock, 2 * MINUTE));
    await fleet.clock.advance(SECOND);

    await fleet.stop(leaving, "5m");

    expect([fleet.starts, fleet.errors, job.mock.calls]).toEqual([[60], [], []]);
  });

  test("a run that has ended does not keep close() waiting", async () => {
    const { clock, locks, network, schedule } = setUp();
    await schedule.call();
    network.treat = onlyForCommand("flight-store", DOWN);
    await schedule.call({ ...schedule.before(MINUTE), wait: "1s" });
    const began = clock.monotonic();

    await clock.runUntilSettled(locks.close({ grace: "1m" }));

    expect(clock.monotonic() - began).toBeLessThan(SECOND);
  });
});

describe.for(["close", "abort"])("schedule after %s", (how) => {
  function start(job?: Parameters<Fleet["add"]>[0]) {
    const fleet = new Fleet(HOURLY);
    const controller = new AbortController();
    const { locks, stopped } = fleet.add(job, { signal: controller.signal });
    const stop = () => (how === "close" ? void locks.close({ grace: "1h" }) : controller.abort());
    return { fleet, locks, controller, stopped, stop };
  }

  test.for(["sleeps", "waits"])("stops immediately while it %s", async (state) => {
    const { fleet, stopped, stop } = start();
    await fleet.rival.acquire("x", { ttl: "1d" });
    await fleet.advanceTo(state === "sleeps" ? 0.5 * HOUR : 1.5 * HOUR);

    stop();
    await stopped;
    await fleet.clock.advance(0);

    expect([fleet.errors, fleet.clock.pending.referenced]).toEqual([[], 0]);
  });

  test("resolves once its run has finished", async () => {
    const steps: string[] = [];
    const { fleet, stopped, stop } = start(async ({ signal }) => {
      await sleep(fleet.clock, 10 * MINUTE);
      steps.push(`aborted: ${signal.aborted}`);
    });
    await fleet.advanceTo(HOUR + MINUTE);

    stop();
    await fleet.clock.runUntilSettled(stopped.then(() => steps.push("stopped")));

    expect([steps, fleet.errors]).toEqual([["aborted: false", "stopped"], []]);
  });

  test("does not start", async () => {
    const { fleet, locks, controller, stop } = start();
    stop();

    await schedule(locks, "y", { ...HOURLY, signal: controller.signal }, vi.fn());
    await fleet.clock.advance(0);

    expect(fleet.clock.pending.referenced).toBe(0);
  });
});
