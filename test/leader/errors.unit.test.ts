import { once } from "node:events";
import { describe, expect, test, vi } from "vitest";
import { createLocks, type Lease } from "../../src/index.ts";
import { type LeaderOptions, lead } from "../../src/leader.ts";
import { outcome, rejection } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";

const FAILURE = new Error("the work failed");
const OTHER_FAILURE = new Error("something else failed");
const fail = () => Promise.reject(FAILURE);

type Work = (lease: Lease) => unknown;

describe.each([
  ["the callback", (work: Work) => work],
  ["start", (work: Work) => ({ start: work, stop() {} })],
])("if %s fails", (_, taskOf) => {
  test("onError receives the error, and a lone process leads again", async () => {
    const { locks, clock } = virtualLocks();
    const work = vi.fn<Work>().mockImplementationOnce(fail);
    const onError = vi.fn();

    void lead(locks, "x", { onError }, taskOf(work));
    await clock.advance(5100);

    expect(onError.mock.calls).toEqual([[FAILURE]]);
    expect(work.mock.calls.map(([lease]) => lease.signal.aborted)).toEqual([true, false]);
  });

  test("ten broken processes make way for a healthy one", async () => {
    // With pub/sub, they take turns. If all of them polled, chance would choose each leader.
    const { store, clock } = virtualLocks();
    const join = () => createLocks(store, { clock });
    const broken = taskOf(() => sleep(clock, 1000).then(fail));
    const healthy = vi.fn<Work>();
    for (let count = 0; count < 10; count++) void lead(join(), "x", { onError() {} }, broken);
    await clock.advance(1);

    void lead(join(), "x", healthy);
    await clock.advance("11s");

    expect(healthy.mock.calls.map(([lease]) => lease.held)).toEqual([true]);
  });

  test("an onError that hangs does not block the handover", async () => {
    const { locks, clock, store } = virtualLocks();
    const work = vi.fn(fail);

    void lead(locks, "x", { onError: () => new Promise(() => {}) }, taskOf(work));
    await clock.advance("1s");
    expect(lockKeys(store)).toEqual([]);

    await clock.advance("1m");
    expect(work).toHaveBeenCalledTimes(1);
  });

  test.each(
    Object.entries({
      throws() {
        throw OTHER_FAILURE;
      },
      rejects: () => Promise.reject(OTHER_FAILURE),
    }),
  )("an onError that %s ends the election", async (_, onError) => {
    const { locks, clock, store } = virtualLocks();

    const error = await rejection(lead(locks, "x", { onError }, taskOf(fail)));

    expect([error, lockKeys(store), clock.pending.count]).toEqual([OTHER_FAILURE, [], 0]);
  });

  test("onError can await close()", async () => {
    const { locks, clock, store } = virtualLocks();
    const onError = () => locks.close({ grace: Infinity });

    await clock.runUntilSettled(lead(locks, "x", { onError }, taskOf(fail)));

    expect(lockKeys(store)).toEqual([]);
  });

  test("onError does not receive a cancellation", async () => {
    const { locks, clock } = virtualLocks();
    const onError = vi.fn();
    const task = taskOf(({ signal }) => once(signal, "abort").then(() => signal.throwIfAborted()));
    const ended = lead(locks, "x", { onError }, task);
    await clock.advance(1);

    await clock.runUntilSettled(Promise.all([locks.close({ grace: "10s" }), ended]));

    expect(onError).not.toHaveBeenCalled();
  });
});

describe("an error of start that stop has caused", () => {
  async function closeDuringStart(options: LeaderOptions) {
    const { locks, clock } = virtualLocks();
    const connection = new AbortController();
    const start = () => once(connection.signal, "abort").then(fail);
    const ended = outcome(lead(locks, "x", options, { start, stop: () => connection.abort() }));
    await clock.advance(1);

    await clock.runUntilSettled(locks.close({ grace: "10s" }));
    return ended;
  }

  test("does not make lead reject", async () => {
    expect(await closeDuringStart({})).toEqual({ value: undefined });
  });

  test("goes to onError", async () => {
    const onError = vi.fn();

    await closeDuringStart({ onError });

    expect(onError.mock.calls).toEqual([[FAILURE]]);
  });
});

test("a blocking start that fails and releases its lease makes lead reject", async () => {
  const { locks, clock } = virtualLocks();
  const run = (lease: Lease) => sleep(clock, 1000).then(fail).finally(lease.release);
  const stop = vi.fn();
  const onRejected = vi.fn();

  // Each async function between the release and `lead` delays the error.
  const traced = async (lease: Lease) => await run(lease);
  lead(locks, "x", { start: async (lease) => await traced(lease), stop }).catch(onRejected);
  await clock.advance(1100);

  expect([onRejected.mock.calls, stop.mock.calls.length]).toEqual([[[FAILURE]], 1]);
});

test("a failed stop makes lead reject even with onError", async () => {
  const { locks } = virtualLocks();
  const onError = vi.fn();

  const ended = lead(locks, "x", { onError }, { start: fail, stop: () => Promise.reject(OTHER_FAILURE) });

  expect(await rejection(ended)).toBe(OTHER_FAILURE);
  expect(onError.mock.calls).toEqual([[FAILURE]]);
});

test("a failed stop makes lead reject while onError hangs", async () => {
  const { locks, clock } = virtualLocks();
  const onError = () => new Promise(() => {});

  const ended = lead(locks, "x", { onError }, { start: fail, stop: () => Promise.reject(OTHER_FAILURE) });

  expect(await rejection(clock.runUntilSettled(ended))).toBe(OTHER_FAILURE);
});

// An application may exit as soon as `close` has resolved.
test.each([
  ["resolves", () => {}, undefined],
  ["rejects", fail, FAILURE],
])("a callback's lead %s before close resolves", async (_, lastSave, result) => {
  const { locks, clock } = virtualLocks();
  const order: unknown[] = [];
  const record = (value: unknown) => order.push(value);
  lead(locks, "x", () => sleep(clock, 1000).then(lastSave)).then(record, record);
  await clock.advance(100);

  await clock.runUntilSettled(locks.close({ grace: "10s" }).then(() => record("closed")));

  expect(order).toEqual([result, "closed"]);
});

test("a failed last stop makes lead reject although an earlier one succeeded", async () => {
  const { locks, clock } = virtualLocks();
  const stop = vi.fn().mockResolvedValueOnce(undefined).mockRejectedValue(FAILURE);
  const error = rejection(lead(locks, "x", { start: () => sleep(clock, 500), stop }));
  await clock.advance(1);

  await clock.runUntilSettled(locks.close({ grace: "10s" }));

  expect(await error).toBe(FAILURE);
});

test("onError receives the error of a stop that has ended a blocking start", async () => {
  const { locks, clock } = virtualLocks();
  const work = new AbortController();
  const stop = vi.fn().mockImplementationOnce(() => {
    work.abort();
    return fail();
  });
  const onError = vi.fn();
  const ended = lead(locks, "x", { onError }, { start: () => once(work.signal, "abort"), stop });
  await clock.advance(1);

  await clock.runUntilSettled(Promise.all([locks.close(), ended]));

  expect(onError.mock.calls).toEqual([[FAILURE]]);
});

test("onError does not receive the error of that stop after the loss of the lock", async () => {
  const { locks, rival, clock } = virtualLocks();
  const stop = vi.fn().mockImplementationOnce(() => sleep(clock, 200).then(fail));
  const start = ({ signal }: Lease) => once(signal, "abort").then(() => sleep(clock, 100));
  const onError = vi.fn();
  void lead(locks, "x", { onError }, { start, stop });
  await clock.advance(1);

  await rival.forceRelease("x");
  await clock.advance(11_000);

  expect([stop.mock.calls.length, onError.mock.calls]).toEqual([2, []]);
});

test("onError does not receive the error of a stop that came too early", async () => {
  const { locks, clock } = virtualLocks();
  const stop = vi.fn().mockImplementationOnce(fail);
  const onError = vi.fn();
  const ended = lead(locks, "x", { onError }, { start: () => sleep(clock, 500), stop });
  await clock.advance(1);

  await clock.runUntilSettled(Promise.all([locks.close(), ended]));

  expect(onError).not.toHaveBeenCalled();
});

test("a failed stop makes lead reject although start fails during the release", async () => {
  const { locks, clock, network } = virtualLocks({ ttl: "10s" });
  const start = () => sleep(clock, 10_500).then(() => Promise.reject(OTHER_FAILURE));
  const leave = new AbortController();
  const error = rejection(lead(locks, "x", { onError() {}, signal: leave.signal }, { start, stop: fail }));
  await clock.advance(1);

  network.treat = () => ({ responseDelay: 1000 });
  leave.abort();

  expect(await clock.runUntilSettled(error)).toBe(FAILURE);
});

test("a stop that is canceled halfway makes lead reject", async () => {
  const { locks, clock } = virtualLocks();
  const error = rejection(lead(locks, "x", { start() {}, stop: () => locks.request("checkpoint", () => {}) }));
  await clock.advance(1);

  await clock.runUntilSettled(locks.close());

  expect(await error).toMatchObject({ code: "CLOSED" });
});
