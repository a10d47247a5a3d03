// `onEvent` is told about each step in the life of a lock, and cannot affect it.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Lease, type LockEvent, type Locks } from "../../src/index.ts";
import { lead } from "../../src/leader.ts";
import { instrument } from "../../src/otel.ts";
import { respond } from "../../src/respond.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { virtualClock } from "../../src/testing.ts";
import { lockManager } from "../../src/web-locks.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { UNPRINTABLE_VALUES } from "../support/thrown-values.ts";
import { LOADING, sleep } from "../support/virtual/faults-and-timing.ts";
import { eventsOf, listFirst } from "../support/virtual/inspect.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";

const DENIED = { refuses: new Error("NOAUTH") };

test("a lock emits waiting, acquired, renewed and released", async () => {
  const { clock, locks, rival, events } = virtualLocks({ ttl: "9s", owner: "me" });
  const held = await rival.acquire("x");

  const waiting = locks.acquire("x", { renew: true, retry: () => 1000 });
  await clock.advance(2500);
  await held.release();
  const lease = await clock.runUntilSettled(waiting);
  await clock.advance(7000);
  await lease.release();
  await clock.advance(60_000);

  expect(events).toEqual([
    { type: "waiting", name: "x", ms: 0, attempts: 1, owner: "me" },
    { type: "acquired", name: "x", ms: 3000, attempts: 4, owner: "me" },
    { type: "renewed", name: "x", ms: 3000, attempts: 1, owner: "me" },
    { type: "renewed", name: "x", ms: 6000, attempts: 2, owner: "me" },
    { type: "released", name: "x", ms: 7000, attempts: 1, owner: "me" },
  ]);
});

describe("a lost lock", () => {
  test("emits one lost event with the signal's error, and no released event", async () => {
    const { clock, locks, events } = virtualLocks({ owner: "me" });
    const lease = await locks.acquire("x", { renew: false });

    await clock.advance("1m");
    await lease.release();

    const error = lease.signal.reason;
    expect(events.slice(1)).toEqual([
      { type: "lost", name: "x", ms: expect.closeTo(29_673, 0), attempts: 1, owner: "me", reason: "expired", error },
    ]);
    expect(events[1]?.error).toBe(error);
  });

  test("emits lost before request rejects, if the release finds the loss", async () => {
    const { locks, rival, events } = virtualLocks();

    const error = await rejection(locks.request("x", () => rival.forceRelease("x")));

    expect(error).toMatchObject({ code: "LOST", reason: "taken", result: true });
    expect(events).toMatchObject([{ type: "acquired" }, { type: "lost", reason: "taken" }]);
  });

  test.each(["max-hold", "closed"])("still emits released after the reason %s", async (reason) => {
    const { locks, clock, events } = virtualLocks();
    const call = locks.request("x", { ttl: "5s", maxHold: "5s" }, () => sleep(clock, 6000));
    await clock.advance("4s");

    if (reason === "closed") void locks.close();
    const error = await clock.runUntilSettled(rejection(call));

    expect(error).toMatchObject({ code: "LOST", reason });
    expect(events.filter(({ type }) => type !== "renewed")).toMatchObject([
      { type: "acquired" },
      { type: "lost", reason },
      { type: "released" },
    ]);
  });
});

describe("a failed event describes", () => {
  const error = expect.objectContaining({ code: "BACKEND", lockName: "x" });
  const FAILURE = { name: "x", owner: "me", error };
  const finalFailuresIn = (events: LockEvent[]) => eventsOf(events, "failed").filter(({ retrying }) => !retrying);

  test("a failed acquire", async () => {
    const { clock, locks, network, events } = virtualLocks({ owner: "me" });
    network.treat = ({ nth }) => (nth < 3 ? LOADING : { ...DENIED, requestDelay: 700 });

    await clock.runUntilSettled(rejection(locks.acquire("x", { retry: () => 1000 })));

    expect(finalFailuresIn(events)).toMatchObject([{ ...FAILURE, during: "acquire", ms: 2700, attempts: 3 }]);
  });

  test("each failed renewal", async () => {
    const { clock, locks, network, events } = virtualLocks({ owner: "me" });
    const lease = await locks.acquire("x", { renew: true });
    network.treat = ({ command }) => (command === "extend" ? LOADING : undefined);

    await clock.advance("15s");
    await lease.release();

    expect(finalFailuresIn(events)).toMatchObject([
      { ...FAILURE, during: "renew", ms: 10_000, attempts: 1 },
      { ...FAILURE, during: "renew", ms: 15_000, attempts: 2 },
    ]);
  });

  test("a failed release", async () => {
    const { clock, locks, network, events } = virtualLocks({ owner: "me" });
    const lease = await locks.acquire("x", { renew: true });
    await clock.advance("25s");
    network.treat = () => DENIED;

    await rejection(lease.release());

    expect(finalFailuresIn(events)).toMatchObject([{ ...FAILURE, during: "release", ms: 25_000, attempts: 1 }]);
  });

  test("a failed cleanup", async () => {
    const { clock, locks, network, events } = virtualLocks({ owner: "me" });
    network.treat = () => BLACK_HOLE;

    await clock.runUntilSettled(rejection(locks.tryAcquire("x", { ttl: "30s", commandTimeout: "5s" })));
    await clock.advance("1m");

    expect(finalFailuresIn(events)).toMatchObject([
      { ...FAILURE, during: "acquire", ms: 5000, attempts: 1 },
      { ...FAILURE, during: "clean-up", ms: 30_000, attempts: 1 },
    ]);
  });
});

describe("events are emitted synchronously", () => {
  test("around the callback", async () => {
    const steps: string[] = [];
    const { locks } = virtualLocks({ onEvent: ({ type }) => void steps.push(type) });

    await locks.request("x", () => void steps.push("the callback"));
    steps.push("the result");

    expect(steps).toEqual(["acquired", "the callback", "released", "the result"]);
  });

  test("when reading held finds a loss", async () => {
    const { clock, locks, events } = virtualLocks();
    const lease = await locks.acquire("x");

    clock.block("1m");

    expect(lease.held).toBe(false);
    expect(events.at(-1)).toMatchObject({ type: "lost" });
  });
});

describe("no event is emitted", () => {
  test.each<[string, (lease: Lease, locks: Locks) => Promise<unknown>]>([
    ["extend", (lease) => lease.extend("1m")],
    ["verify", (lease) => lease.verify()],
    ["query", (_, locks) => locks.query("x")],
    ["list", (_, locks) => listFirst(locks)],
    ["forceRelease", (_, locks) => locks.forceRelease("free")],
  ])("by %s, whether it succeeds or fails", async (_, call) => {
    const { locks, network, events } = virtualLocks();
    const lease = await locks.acquire("x");

    await call(lease, locks);
    network.treat = () => DENIED;
    await failsWith("BACKEND", call(lease, locks));

    // A failed `forceRelease` cleans up in the background, where only an event can report a failure.
    expect(events.filter(({ during }) => during !== "clean-up")).toMatchObject([{ type: "acquired" }]);
  });

  test.each([
    ["between attempts", 500],
    ["during an attempt", 1500],
  ])("for an abort %s", async (_, abortsAfter) => {
    const { clock, locks, rival, network, events } = virtualLocks();
    await rival.acquire("x");
    network.treat = ({ nth }) => (nth > 1 ? { requestDelay: 1000 } : undefined);
    const controller = new AbortController();
    const waiting = rejection(locks.acquire("x", { signal: controller.signal, retry: () => 1000 }));
    await clock.advance(abortsAfter);

    controller.abort();
    await clock.runUntilSettled(waiting);
    await clock.advance("1m");

    expect(events).toMatchObject([{ type: "waiting" }]);
  });

  test("for an attempt that close ends", async () => {
    const { clock, locks, network, events } = virtualLocks();
    network.treat = () => ({ requestDelay: 1000 });
    const waiting = rejection(locks.acquire("x"));
    await clock.advance(100);

    await clock.runUntilSettled(Promise.all([waiting, locks.close()]));
    await clock.advance("1m");

    expect(events).toEqual([]);
  });
});

function throwError(): never {
  throw new Error("in the handler");
}

describe.each<[string, () => unknown]>([
  ["throws", throwError],
  ["rejects", async () => throwError()],
  ["never settles", () => new Promise(() => {})],
  // biome-ignore lint/suspicious/noThenProperty: the test needs a thenable
  ["returns a thenable that throws", () => ({ then: throwError })],
])("an onEvent handler that %s", (_, onEvent) => {
  function watchUnhandledRejections(): unknown[] {
    const reasons: unknown[] = [];
    const record = (reason: unknown) => reasons.push(reason);
    process.on("unhandledRejection", record);
    onTestFinished(() => void process.off("unhandledRejection", record));
    return reasons;
  }

  test("does not affect waiting, renewing or releasing", async () => {
    const unhandled = watchUnhandledRejections();
    const { clock, locks, rival } = virtualLocks({ onEvent });
    const holder = await rival.acquire("x");
    clock.timer(1000, () => void holder.release());

    const lease = await clock.runUntilSettled(locks.acquire("x", { renew: true }));
    await clock.advance("1m");
    const released = await lease.release();
    await clock.advance(0);

    expect(released).toBe(true);
    expect(unhandled).toEqual([]);
  });

  test("does not affect a loss", async () => {
    const unhandled = watchUnhandledRejections();
    const { clock, locks } = virtualLocks({ onEvent });
    const lease = await locks.acquire("x", { renew: false });

    await clock.advance("1m");

    expect(lease.held).toBe(false);
    expect(unhandled).toEqual([]);
  });
});

// JavaScript can throw any value, including some that cannot be converted to a string.

const CALLS: Record<string, (locks: Locks, work: () => Promise<never>) => Promise<unknown>> = {
  request: (locks, work) => locks.request("x", work),
  "a multi-key request": (locks, work) => locks.request(["x", "y"], work),
  singleFlight: (locks, work) => singleFlight(locks, "x", { keep: "1m" }, work),
  respond: (locks, work) => respond(locks, "x", work),
  lead: (locks, work) => lead(locks, "x", work),
  "a leader's stop": (locks, stop) => lead(locks, "x", { start: (lease) => lease.release(), stop }),
  lockManager: (locks, work) => lockManager(locks).request("x", work),
};

describe.for(Object.entries(UNPRINTABLE_VALUES))("%s", ([, thrown]) => {
  test.for(Object.entries(CALLS))("is passed on by %s with tracing", async ([, call], { onTestFinished }) => {
    const locks = instrument().traced(createLocks(memory()));
    onTestFinished(() => locks.close());

    const error = await rejection(call(locks, () => Promise.reject(thrown)));

    expect(error === thrown).toBe(true);
  });

  test("is passed on as the reason of an aborted wait", async () => {
    const locks = instrument().traced(createLocks(memory()));

    const error = await rejection(locks.request("x", { signal: AbortSignal.abort(thrown) }, vi.fn()));

    expect(error === thrown).toBe(true);
  });

  test("becomes a BACKEND error if an adapter throws it", async () => {
    const fail = () => Promise.reject(thrown);
    const locks = instrument().traced(createLocks({ set: fail, eval: fail }, { clock: virtualClock() }));

    await failsWith("BACKEND", locks.tryAcquire("x"));
  });
});
