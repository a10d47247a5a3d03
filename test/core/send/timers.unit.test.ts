// Only a call that the application awaits keeps its process alive.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { type Clock, createLocks, type Timer } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { failsWith, outcome, rejection } from "../../support/outcome.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import { BLACK_HOLE } from "../../support/virtual/wire.ts";

describe("a wait", () => {
  test("keeps the process alive between attempts", async () => {
    const { clock, locks, rival } = virtualLocks();
    await rival.acquire("x");

    void outcome(locks.acquire("x", { retry: () => 1000 }));
    await clock.advance(500);

    expect(clock.pending.referenced).toBe(1);
  });

  test("keeps the process alive during an attempt", async () => {
    const { clock, locks, rival, network } = virtualLocks();
    await rival.acquire("x");
    network.treat = ({ nth }) => (nth === 2 ? BLACK_HOLE : undefined);

    void outcome(locks.acquire("x", { retry: () => 1000 }));
    await clock.advance(1500);

    expect(clock.pending.referenced).toBe(1);
  });

  test("lets the process exit once it has ended", async () => {
    const { clock, locks, rival, network } = virtualLocks();
    await rival.acquire("x");
    network.treat = ({ nth }) => (nth === 2 ? BLACK_HOLE : undefined);

    await clock.runUntilSettled(rejection(locks.acquire("x", { retry: () => 1000 })));
    await clock.advance(0);

    expect(clock.pending.referenced).toBe(0);
  });
});

test("an awaited release keeps the process alive until it settles", async () => {
  const { clock, locks, network } = virtualLocks();
  const lease = await locks.acquire("x");
  network.treat = () => BLACK_HOLE;

  const releasing = rejection(lease.release());
  await clock.advance(0);
  expect(clock.pending.referenced).toBe(1);

  await clock.runUntilSettled(releasing);
  expect(clock.pending.count).toBe(0);
});

test("a background cleanup does not keep the process alive", async () => {
  const { clock, locks, network } = virtualLocks();
  network.treat = () => BLACK_HOLE;

  await clock.runUntilSettled(failsWith("BACKEND", locks.tryAcquire("x")));
  await clock.advance(0);

  expect(clock.pending.referenced).toBe(0);
});

test("a call works while setTimeout is a stub that returns nothing", async () => {
  const stub = vi.spyOn(globalThis, "setTimeout").mockImplementation(() => undefined as never);
  onTestFinished(() => stub.mockRestore());

  expect(await createLocks(memory()).query("x")).toMatchObject({ held: false });
});

test("a clock may be a class with private fields", async () => {
  class Delegate implements Clock {
    readonly #clock = virtualClock();
    now = () => this.#clock.now();
    monotonic(): number {
      return this.#clock.monotonic();
    }
    timer(ms: number, callback: () => void): Timer {
      return this.#clock.timer(ms, callback);
    }
    random(): number {
      return this.#clock.random();
    }
    randomBytes(length: number): Uint8Array {
      return this.#clock.randomBytes(length);
    }
    settled<T>(promise: Promise<T>): Promise<T> {
      return this.#clock.runUntilSettled(promise);
    }
  }

  const clock = new Delegate();
  const locks = createLocks(memory({ clock }), { clock });

  await locks.acquire("x", { renew: true, ttl: "1h" });
  const error = await clock.settled(rejection(locks.acquire("x", { wait: "1s" })));

  expect(error).toMatchObject({ code: "TIMEOUT" });

  await clock.settled(locks.close());
});
