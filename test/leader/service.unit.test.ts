import { describe, expect, test, vi } from "vitest";
import type { Lease } from "../../src/index.ts";
import { lead } from "../../src/leader.ts";
import type { VirtualClock } from "../../src/testing/virtual-clock.ts";
import { latch } from "../support/network/fault-plan.ts";
import { rejection } from "../support/outcome.ts";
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
