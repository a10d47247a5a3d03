// A receiver that shuts down either does the work, or leaves the lock for whoever gets the message next.
import { describe, expect, test } from "vitest";
import type { Lease, Locks, SerializedLease } from "../../../src/index.ts";
import type { VirtualClock } from "../../../src/testing.ts";
import { failsWith } from "../../support/outcome.ts";
import { DOWN, sleep } from "../../support/virtual/faults-and-timing.ts";
import { startStopwatch } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";

/** The manual's receiver, whose work needs another lock. */
async function receive(clock: VirtualClock, locks: Locks, message: SerializedLease): Promise<boolean> {
  await using restored = locks.restore(message, { renew: true });
  if (!(await restored.verify())) return false;

  await sleep(clock, 1000);
  await locks.request("nested", () => {});
  return !restored.signal.aborted;
}

describe.each([{ names: "x" }, { names: ["x", "y"] }])("during the first verify of $names", ({ names }) => {
  async function handOver() {
    const all = virtualLocks();
    const message = (await all.rival.acquire(names, { ttl: "5m" })).handOver();
    all.network.treat = ({ keys }) => ({ requestDelay: keys[0] === "lock:y" ? 300 : 100 });
    return { ...all, message };
  }

  test("close with a grace lets the work run", async () => {
    const { clock, locks, store, message } = await handOver();
    const receiving = receive(clock, locks, message);
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close({ grace: "10s" }));

    expect(await clock.runUntilSettled(receiving)).toBe(true);
    expect(lockKeys(store)).toEqual([]);
    expect(elapsed()).toBeLessThan(3000);
  });

  test.each([0, 50])("close with a grace of %i ms leaves the lock for the next receiver", async (grace) => {
    const { clock, locks, rival, message, events } = await handOver();
    const receiving = failsWith("CLOSED", receive(clock, locks, message));
    // One name of the list is then confirmed.
    if (Array.isArray(names)) await clock.advance(150);

    await clock.runUntilSettled(Promise.all([locks.close({ grace }), receiving]));

    expect([events, clock.pending.count]).toEqual([[], 0]);
    expect(await clock.runUntilSettled(receive(clock, rival, message))).toBe(true);
  });
});

test.each<[string, (lease: Lease) => Promise<unknown>]>([
  ["verify", (lease) => lease.verify()],
  ["extend", (lease) => lease.extend()],
])("after close, the first %s rejects, and its release leaves the lock", async (_, confirm) => {
  const { locks, rival, store } = virtualLocks();
  const lease = locks.restore((await rival.acquire("x")).handOver(), { renew: true });
  await locks.close();

  await failsWith("CLOSED", confirm(lease));

  expect([lease.held, await lease.release(), lockKeys(store)]).toEqual([false, false, ["lock:x"]]);
});

test("a lease that close has left for the next receiver does not claim that its key is gone", async () => {
  const { locks, rival } = virtualLocks();
  const lease = locks.restore((await rival.acquire("x")).handOver());
  await locks.close();
  await failsWith("CLOSED", lease.verify());

  expect(await failsWith("LOST", lease.extend())).toMatchObject({ reason: "closed" });
});

test("close takes no blame for a lease that its holder has handed over", async () => {
  const { locks } = virtualLocks();
  const lease = await locks.acquire("x");
  lease.handOver();
  await locks.close();

  await expect(lease.extend()).rejects.toThrow("it was already handed over");
});

test("a first verify that has failed does not use up the grace", async () => {
  const { clock, locks, rival, network } = virtualLocks();
  const lease = locks.restore((await rival.acquire("x")).handOver());
  network.treat = () => DOWN;
  const verifying = lease.verify().catch(() => {});
  const elapsed = startStopwatch(clock);

  await clock.runUntilSettled(Promise.all([locks.close({ grace: "1m" }), verifying]));

  expect(elapsed()).toBeLessThan(6000);
});
