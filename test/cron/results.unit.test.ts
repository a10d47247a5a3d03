// What a job may return, and what `singleFlight` does under its name.
import { describe, expect, test, vi } from "vitest";
import { lastRun } from "../../src/cron.ts";
import { createLocks, type Transport } from "../../src/index.ts";
import { deleteResult, singleFlight } from "../../src/single-flight.ts";
import { failsWith } from "../support/outcome.ts";
import { DOWN, sleep } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { setTreatments, virtualQuorum } from "../support/virtual/quorum.ts";
import type { Call } from "../support/virtual/wire.ts";
import { FAILURE, fail, Schedule, SECOND } from "./support.ts";

const OBSERVABLE = { subscribe() {}, pipe() {} };

describe.for([
  ["directly", (value: unknown) => () => value],
  ["from an async job", (value: unknown) => async () => value],
] as const)("a value that is returned %s", ([, returning]) => {
  test.for([
    ["a generator", () => (async function* () {})()],
    ["an Observable", () => OBSERVABLE],
    ["a 400", () => new Response(null, { status: 400 })],
  ] as const)("is refused if it is %s, and the run has not finished", async ([, create]) => {
    const schedule = new Schedule(virtualLocks());

    expect([await schedule.call({}, returning(create())), await schedule.isFinished()]).toEqual(["OPTIONS", false]);
  });

  test.for([{ status: 503 }, { headers: { "content-type": "text/event-stream" } }])(
    "is refused and canceled if it is a Response with %o",
    async (init) => {
      const schedule = new Schedule(virtualLocks());
      const cancel = vi.fn();

      const outcome = await schedule.call({}, returning(new Response(new ReadableStream({ cancel }), init)));

      expect([outcome, await schedule.isFinished(), cancel.mock.calls.length]).toEqual(["OPTIONS", false, 1]);
    },
  );

  test.for([
    ["a 304", new Response(null, { status: 304 })],
    ["a record with a status", { status: 500 }],
    ["an iterator", [1].values()],
    ["a connectable Observable", { ...OBSERVABLE, connect() {} }],
  ])("finishes the run if it is %s", async ([, value]) => {
    const schedule = new Schedule(virtualLocks());

    expect([await schedule.call({}, returning(value)), await schedule.isFinished()]).toEqual([true, true]);
  });
});

const FRESH = { fresh: true, keep: "10s", wait: "1m" } as const;

describe.for([
  ["one server", virtualLocks],
  ["a quorum", virtualQuorum],
] as const)("singleFlight on a job's name on %s", ([, create]) => {
  function setUp() {
    const all = create();
    const call = (options: object, compute: () => unknown) =>
      all.clock.runUntilSettled(singleFlight(all.locks, "x", { keep: "1h", ...options }, compute));
    return { ...all, call, schedule: new Schedule(all) };
  }

  test("is refused until deleteResult has freed the name", async () => {
    const { clock, locks, call, schedule } = setUp();
    await schedule.call();

    const error = await failsWith("OPTIONS", call({}, vi.fn()));
    await clock.runUntilSettled(deleteResult(locks, "x"));

    expect(error.message).toContain("belongs to a scheduled job");
    expect(await call({}, () => 1)).toBe(1);
  });

  test.for<{ options: object; compute(): unknown; expected: unknown }>([
    { options: {}, compute: () => 1, expected: 1 },
    { options: { keep: 0 }, compute: () => 1, expected: 1 },
    { options: { onFailure: "fail" }, compute: fail, expected: FAILURE },
  ])("runs with fresh and $options, and keeps the history", async ({ options, compute, expected }) => {
    const { call, schedule } = setUp();
    await schedule.call();

    expect(await call({ ...FRESH, ...options }, compute).catch((error) => error)).toBe(expected);

    expect(await schedule.call()).toBe(false);
  });

  test.for(["fresh", "deleteResult"])("%s is not served a history that is stored while it waits", async (kind) => {
    const { clock, locks, rival, schedule } = setUp();
    const lease = await clock.runUntilSettled(rival.acquire("x"));
    const slow = { wait: "1m", retry: () => 10 * SECOND };
    const call: Promise<unknown> =
      kind === "fresh" ? singleFlight(locks, "x", { ...FRESH, ...slow }, () => 1) : deleteResult(locks, "x", slow);
    await clock.advance(SECOND);

    await clock.runUntilSettled(lease.release());
    await schedule.call({}, () => sleep(clock, SECOND), rival);

    const outcome = [await clock.runUntilSettled(call), !!(await clock.runUntilSettled(lastRun(locks, "x")))];
    expect(outcome).toEqual(kind === "fresh" ? [1, true] : [undefined, false]);
  });

  test("still caches a result that only resembles a history", async () => {
    const { call } = setUp();
    await call({}, () => ({ cron: 1, runs: [[1]] }));

    await call(FRESH, () => ({ cron: 1, runs: [[2]] }));

    expect(await call({}, vi.fn())).toEqual({ cron: 1, runs: [[2]] });
  });
});

test("a start is recorded although a failure with its number has replaced the history that it knew", async () => {
  const { clock, store, locks } = virtualLocks();
  const schedule = new Schedule({ clock, locks });
  await schedule.call(schedule.before(60 * SECOND));
  let requests = 0;
  const overtaken: Transport = {
    set: (...args) => store.set(...args),
    async eval(...args) {
      if (++requests === 2) {
        await deleteResult(locks, "x");
        await singleFlight(locks, "x", FRESH, fail).catch(() => {});
      }
      return store.eval(...args);
    },
  };
  let onRecord: Date | undefined;

  await schedule.call({}, async () => (onRecord = (await lastRun(locks, "x"))?.at), createLocks(overtaken, { clock }));

  expect(onRecord).toEqual(schedule.at);
});

describe("a fresh call on a quorum keeps a history", () => {
  function setUp() {
    const all = virtualQuorum();
    const refresh = () => all.clock.runUntilSettled(singleFlight(all.locks, "x", FRESH, () => 1));
    return { ...all, all, refresh, schedule: new Schedule(all) };
  }

  test("of which it only reaches one copy", async () => {
    const { all, refresh, schedule } = setUp();
    setTreatments(all, undefined, undefined, DOWN);
    await schedule.call();

    setTreatments(all, DOWN, { responseDelay: 20 });
    await refresh();

    setTreatments(all);
    expect(await schedule.call()).toBe(false);
  });

  test("although it could not read the last fencing token", async () => {
    const { all, refresh, schedule } = setUp();
    await schedule.call();
    const noFence = (call: Call) => (call.command === "flight-query" && call.args[0] === "1" ? DOWN : undefined);

    setTreatments(all, noFence, noFence, noFence);
    await refresh();

    expect(await schedule.call()).toBe(false);
  });
});
