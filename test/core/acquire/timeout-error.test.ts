// What a timeout says about its cause.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { HeldLock } from "../../../src/core/lease/held-lock.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import type { VirtualClock } from "../../../src/testing.ts";
import { failsWith, rejection } from "../../support/outcome.ts";
import { DOWN, LOADING } from "../../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import type { Treatment } from "../../support/virtual/wire.ts";

const LOADING_ERROR = { code: "BACKEND", message: expect.stringContaining("LOADING") };

describe("a timeout", () => {
  /** Waits for a held lock during an outage. The last quarter of the wait gets `finalTreatment`. */
  async function timeOutAfterOutage(finalTreatment: Treatment): Promise<Error> {
    const { clock, locks, network, rival } = virtualLocks({ wait: "10s" });
    await rival.acquire("x");
    const error = failsWith("TIMEOUT", locks.acquire("x"));
    for (const treatment of [DOWN, LOADING, finalTreatment]) {
      await clock.advance(2500);
      network.treat = () => treatment;
    }
    return clock.runUntilSettled(error);
  }

  test("has the last failure as its cause", async () => {
    const { cause } = await timeOutAfterOutage(LOADING);

    expect(cause).toMatchObject(LOADING_ERROR);
  });

  test("has no cause if the backend recovered", async () => {
    const { cause } = await timeOutAfterOutage({});

    expect(cause).toBeUndefined();
  });

  test("has a refusal in its last millisecond as its cause", async () => {
    const { clock, locks, network, rival } = virtualLocks({ wait: 1000 });
    await rival.acquire("x");
    const refusedAt = clock.monotonic() + 999.5;
    network.treat = ({ nth, at }) => (nth === 2 ? { ...LOADING, requestDelay: refusedAt - at } : undefined);

    const error = await clock.runUntilSettled(rejection(locks.acquire("x")));

    expect(error).toMatchObject({ code: "TIMEOUT", cause: LOADING_ERROR });
  });

  async function suggestsNestedCall(clock: VirtualClock, locks: Locks, name: string): Promise<boolean> {
    const { message } = await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire(name, { wait: 20 })));
    return message.includes("reentrant");
  }

  test("knows which of a hundred locks this process holds", async () => {
    const { clock, store } = virtualLocks();
    const locks = createLocks(store, { clock });
    const rival = createLocks(store, { clock });

    for (let device = 0; device < 100; device++) {
      const name = `device:${device}`;
      const lease = await locks.acquire(name);
      expect(await suggestsNestedCall(clock, locks, name)).toBe(true);
      if (device % 2) continue;

      await lease.release();
      await rival.acquire(name);
      expect(await suggestsNestedCall(clock, locks, name)).toBe(false);
    }
  });

  const DEVICES = Array.from({ length: 2000 }, (_, device) => `device:${device}`);

  test.each([
    ["thousands of leases", DEVICES],
    ["a lease of thousands of names", [DEVICES]],
  ])("does not scan %s", async (_, leases) => {
    const { clock, store, rival } = virtualLocks();
    const locks = createLocks(store, { clock });
    for (const names of leases) await locks.acquire(names);
    await rival.acquire("other");
    const visit = vi.spyOn(HeldLock.prototype, "keys", "get");
    onTestFinished(() => visit.mockRestore());

    await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire("other", { wait: "1s" })));

    expect(visit.mock.calls.length).toBeLessThan(DEVICES.length);
  });
});
