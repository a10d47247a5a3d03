import { once } from "node:events";
import { describe, expect, test, vi } from "vitest";
import { createLocks, type Lease } from "../../src/index.ts";
import { type LeaderOptions, lead } from "../../src/leader.ts";
import type { VirtualClock } from "../../src/testing/virtual-clock.ts";
import { latch } from "../support/network/fault-plan.ts";
import { outcome, rejection } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";

const FAILURE = new Error("the service failed");
const fail = () => Promise.reject(FAILURE);
const hang = () => new Promise(() => {});

/** Takes 2 seconds to stop, and ignores a `stop` while it connects. Its private fields need the right `this`. */
class Consumer {
  isRunning = false;
  leases: Lease[] = [];
  readonly #clock: VirtualClock;
  readonly #startup: number;
  readonly #blocks: boolean;
  #onStopped = () => {};

  constructor(clock: VirtualClock, startup: number, blocks: boolean) {
    this.#clock = clock;
    this.#startup = startup;
    this.#blocks = blocks;
  }

  async start(lease: Lease): Promise<void> {
    this.leases.push(lease);
    await sleep(this.#clock, this.#startup);
    this.isRunning = true;
    if (!this.#blocks) return;

    await new Promise<void>((resolve) => {
      this.#onStopped = resolve;
    });
  }

  async stop(): Promise<void> {
    if (!this.isRunning) return;

    await sleep(this.#clock, 2000);
    this.isRunning = false;
    this.#onStopped();
  }
}

describe.each([
  ["a slow start", false],
  ["a slow and blocking start", true],
])("%s", (_, blocks) => {
  async function election(startup: number) {
    const all = virtualLocks();
    const consumer = new Consumer(all.clock, startup, blocks);
    const leave = new AbortController();
    const ended = lead(all.locks, "x", { signal: leave.signal }, consumer);
    await all.clock.advance(1);

    const runningAtHandover: boolean[] = [];
    void lead(all.rival, "x", () => runningAtHandover.push(consumer.isRunning));
    await all.clock.advance(1000);
    return { ...all, consumer, leave, ended, runningAtHandover };
  }

  test.each<[string, (all: Awaited<ReturnType<typeof election>>) => unknown]>([
    ["close()", ({ locks }) => locks.close({ grace: "10s" })],
    ["close() without a grace", ({ locks }) => locks.close()],
    ["an abort", ({ leave }) => leave.abort()],
    ["a release", ({ consumer }) => consumer.leases[0]?.release()],
    ["the disposal of its lease", ({ consumer }) => consumer.leases[0]?.[Symbol.asyncDispose]()],
  ])("has stopped before the handover after %s", async (_, end) => {
    for (const startup of [1, 3500]) {
      const all = await election(startup);

      end(all);
      await all.clock.advance(startup + 900);
      expect(all.runningAtHandover).toEqual([]);
      await all.clock.advance(3000);

      expect([all.runningAtHandover, all.consumer.isRunning]).toEqual([[false], false]);
    }
  });

  test("is stopped after a loss during the start", async () => {
    const { clock, network, consumer } = await election(40_000);

    network.treat = () => BLACK_HOLE;
    await clock.advance(42_100);

    expect(consumer.isRunning).toBe(false);
  });

  test("stops in time when it is cut off, and starts again in a second term", async () => {
    const { clock, network, rival, consumer, runningAtHandover } = await election(1);
    network.treat = () => BLACK_HOLE;
    await clock.advance(40_000);
    expect(runningAtHandover).toEqual([false]);

    network.treat = () => undefined;
    await rival.close();
    await clock.advance(60_000);

    expect([consumer.isRunning, consumer.leases.map(({ held }) => held)]).toEqual([true, [false, true]]);
  });
});

test("stop is called once after a finished start, and never on a standby", async () => {
  const { locks, clock } = virtualLocks();
  const stops = [vi.fn(), vi.fn()];
  const ended = stops.map((stop) => lead(locks, "x", { start() {}, stop }));
  await clock.advance(1000);

  await clock.runUntilSettled(Promise.all([locks.close({ grace: "10s" }), ...ended]));

  expect([stops.map(({ mock }) => mock.calls.length), clock.pending.count]).toEqual([[1, 0], 0]);
});

test.each([
  ["slow", false],
  ["slow and blocking", true],
])("a stop that waits for the work is repeated if a %s start has missed it", async (_, blocks) => {
  const { locks, rival, clock } = virtualLocks();
  const work = latch();
  let isRunning = false;
  const ended = lead(locks, "x", {
    async start() {
      await sleep(clock, 5000);
      isRunning = true;
      if (blocks) await work.opened;
    },
    stop() {
      if (isRunning) work.open();
      isRunning = false;
      return work.opened;
    },
  });
  await clock.advance(100);

  void locks.close();
  await clock.runUntilSettled(rival.acquire("x", { wait: "1m" }));

  expect(isRunning).toBe(false);
  await clock.runUntilSettled(ended);
});

// After one TTL, the error of an early stop would make `lead` reject.
test.each([
  { duration: 10_000, grace: 0 },
  { duration: 40_000, grace: "1m" },
])("a stop of $duration ms keeps the lock although its repeat has failed", async ({ duration, grace }) => {
  const { locks, rival, clock } = virtualLocks();
  const work = latch();
  let state = "running";
  const ended = lead(locks, "x", {
    start: () => work.opened,
    async stop() {
      if (state === "stopped") return;
      if (state === "stopping") throw FAILURE;

      state = "stopping";
      work.open();
      await sleep(clock, duration);
      state = "stopped";
    },
  });
  await clock.advance(100);

  void locks.close({ grace });
  await clock.runUntilSettled(rival.acquire("x", { wait: "1m" }));

  expect(state).toBe("stopped");
  await clock.runUntilSettled(ended);
});

test("a failed start is stopped under the lock, and its error wins", async () => {
  const { locks, store } = virtualLocks();
  const keysAtStop: string[] = [];
  function stop(): never {
    keysAtStop.push(...lockKeys(store));
    throw new Error("not started");
  }

  expect(await rejection(lead(locks, "x", { start: fail, stop }))).toBe(FAILURE);
  expect([keysAtStop, lockKeys(store)]).toEqual([["lock:x"], []]);
});

test("a start that fails after a loss is tried again", async () => {
  const { locks, rival, clock } = virtualLocks();
  const start = vi.fn().mockImplementationOnce(() => sleep(clock, 15_000).then(fail));
  void lead(locks, "x", { start, stop() {} });
  await clock.advance(1);

  await rival.forceRelease("x");
  await clock.advance(30_000);

  expect(start).toHaveBeenCalledTimes(2);
});

test.each([
  ["has finished", () => {}],
  ["blocks", hang],
])("a failing stop rejects even after a loss, if start %s", async (_, start) => {
  const { locks, rival, clock } = virtualLocks();
  const error = rejection(lead(locks, "x", { start, stop: fail }));
  await clock.advance(1);

  await rival.forceRelease("x");
  await clock.advance(45_000);

  expect(await error).toBe(FAILURE);
});

test("a stop that only fails because it came too early is ignored", async () => {
  const { locks, clock } = virtualLocks();
  const stop = vi.fn().mockImplementationOnce(fail);
  const ended = lead(locks, "x", { start: () => sleep(clock, 500), stop });
  await clock.advance(1);

  await clock.runUntilSettled(Promise.all([locks.close({ grace: "10s" }), ended]));

  expect(stop).toHaveBeenCalledTimes(2);
});

test.each(["start", "stop"])("if %s hangs, close() ends after its grace, and the lock expires", async (method) => {
  const { locks, rival, clock } = virtualLocks();
  void lead(locks, "x", { start() {}, stop() {}, [method]: hang });
  await clock.advance(1);

  await clock.runUntilSettled(locks.close({ grace: "5s" }));
  expect([(await rival.query("x")).held, clock.pending.referenced]).toEqual([true, 0]);

  await clock.advance(30_000);
  expect((await rival.query("x")).held).toBe(false);
});

test("start can await its own release", async () => {
  const { locks, clock } = virtualLocks();
  const start = vi.fn((lease: Lease) => lease.release());

  void lead(locks, "x", { start, stop() {} });
  await clock.advance(6000);

  expect(start).toHaveBeenCalledTimes(2);
});

test("close never cancels the release of a service, however many microtasks its stop takes", async () => {
  for (let microtasks = 0; microtasks < 50; microtasks++) {
    const { clock, locks, network, events } = virtualLocks();
    const stop = async () => {
      for (let turn = 0; turn < microtasks; turn++) await undefined;
    };
    const ended = lead(locks, "x", { start() {}, stop });
    await clock.advance(1);
    network.treat = () => ({ requestDelay: 10 });

    await clock.runUntilSettled(Promise.all([locks.close(), ended]));

    expect(events.at(-1)?.type, `${microtasks} microtasks`).toBe("released");
  }
});

const OTHER_FAILURE = new Error("something else failed");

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
