// A run that ends without finishing is recorded as failed.
import { describe, expect, test } from "vitest";
import { lastRun } from "../../src/cron.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { virtualQuorum } from "../support/virtual/quorum.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";
import { Fleet } from "./fleet.ts";
import { FAILURE, fail, HOUR, type Job, MINUTE, Schedule, untilAborted } from "./support.ts";

describe.for([
  { backend: "one server", create: () => virtualLocks() },
  { backend: "a quorum", create: () => virtualQuorum({ over: { maxTtl: "1m" } }) },
])("on $backend", ({ create }) => {
  function setUp() {
    const all = create();
    const readLastRun = () => all.clock.runUntilSettled(lastRun(all.rival, "x"));
    return { ...all, schedule: new Schedule(all), readLastRun };
  }

  const eventStream = () => new Response("", { headers: { "content-type": "text/event-stream" } });

  test.for<[string, Job]>([
    ["throws", fail],
    ["throws a response, which leaves its signal alone", () => Promise.reject(new Response("down", { status: 503 }))],
    ["returns a failed response", () => new Response("down", { status: 503 })],
    ["returns an event stream", eventStream],
    ["returns after maxHold", untilAborted],
  ])("a trigger rejects after a job that %s", async ([, job]) => {
    const { clock, rival, schedule, readLastRun } = setUp();
    await schedule.call({ maxHold: "1m" }, job);

    const { error } = await clock.runUntilSettled(schedule.start({}, undefined, rival));

    expect(error).toMatchObject({ code: "OPTIONS", message: expect.stringMatching(/has failed.*"repeatable"/) });
    expect(await readLastRun()).toMatchObject({ failedAt: expect.any(Date), finishedAt: undefined });
    expect(schedule.starts).toBe(1);
  });

  test("a repeat replaces the failure from its start on", async () => {
    const { schedule, readLastRun, locks } = setUp();
    await schedule.call({}, fail);
    let duringRepeat: unknown;

    await schedule.call({ repeatable: true }, async () => (duringRepeat = await lastRun(locks, "x")));

    expect(duringRepeat).toMatchObject({ failedAt: undefined, finishedAt: undefined });
    expect(await readLastRun()).toMatchObject({ failedAt: undefined, finishedAt: expect.any(Date) });
    expect(await schedule.call()).toBe(false);
  });

  test("the failure of a backfill is not blamed on a later run", async () => {
    const { schedule, readLastRun } = setUp();
    await schedule.call();

    await schedule.call(schedule.before(HOUR), fail);

    expect([await schedule.call(schedule.before(HOUR)), await schedule.call()]).toEqual(["OPTIONS", false]);
    expect(await readLastRun()).toMatchObject({ failedAt: undefined });
  });

  test("a job that has handed its lease over records nothing", async () => {
    const { schedule, readLastRun } = setUp();

    const outcome = await schedule.call({}, (lease) => {
      lease.handOver();
      throw FAILURE;
    });

    expect([outcome, (await readLastRun())?.failedAt]).toEqual([FAILURE, undefined]);
  });

  test("a job that fails after it has lost its lock leaves its repeat's finish alone", async () => {
    const { clock, rival, schedule, readLastRun } = setUp();
    const stale = Promise.withResolvers();
    const first = schedule.start({}, () => stale.promise);
    await clock.advance(1000);
    await clock.runUntilSettled(rival.forceRelease("x"));
    await schedule.call({ repeatable: true }, undefined, rival);

    stale.reject(FAILURE);
    await clock.runUntilSettled(first);

    expect(await readLastRun()).toMatchObject({ failedAt: undefined, finishedAt: expect.any(Date) });
  });
});

test("a free lock without a finish is no failure, because the release may only be late", async () => {
  const all = virtualLocks();
  const schedule = new Schedule(all);

  await schedule.call({}, () => (all.network.treat = () => BLACK_HOLE));
  await all.clock.advance(2 * MINUTE);

  expect(await schedule.call({}, undefined, all.rival)).toBe(false);
});

test("only the instance whose job has failed reports that, although the others find it on record", async () => {
  const fleet = new Fleet({ cron: "0 * * * *" });
  fleet.add(fail);
  fleet.add(fail, {}, () => ({ requestDelay: 500 }));

  await fleet.advanceTo(HOUR + MINUTE);
  fleet.add();
  await fleet.advanceTo(1.5 * HOUR);

  expect([fleet.starts, fleet.errors]).toEqual([[60], [FAILURE]]);
});
