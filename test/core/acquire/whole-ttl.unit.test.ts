// However a caller gets its lock, it gets the whole TTL.
import { describe, expect, test } from "vitest";
import type { AcquireOptions, Lease } from "../../../src/index.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { type Mode, type Process, type VirtualQueue, virtualQueue } from "../../support/virtual/queue.ts";

/** How a caller acquires the lock "x": how it learns of a release, the previous holder, and what it requests. */
interface Acquisition {
  mode: Mode;
  previousHolder: "nobody" | "another process" | "the same process";
  names?: string[];
  options?: AcquireOptions;
}

const NOTIFIED: Acquisition = { mode: "shared subscription", previousHolder: "another process" };
const SINGLE_KEY: Record<string, Acquisition> = {
  "a free lock": { ...NOTIFIED, previousHolder: "nobody" },
  "queued, notified": NOTIFIED,
  "queued, notified on its own channel": { ...NOTIFIED, mode: "listening" },
  "queued, released by the same process": { ...NOTIFIED, previousHolder: "the same process" },
  polling: { ...NOTIFIED, mode: "polling" },
  "fair, notified": { ...NOTIFIED, options: { fair: true } },
  "fair, polling": { ...NOTIFIED, mode: "polling", options: { fair: true } },
  "a shared lock": { ...NOTIFIED, options: { mode: "shared" } },
};
const ACQUISITIONS: Record<string, Acquisition> = {
  ...SINGLE_KEY,
  "a multi-key lock": { ...NOTIFIED, names: ["a", "x"] },
};

/** Acquires a lock of 30 s in the given way, and runs `work` as soon as it has it. */
async function runWithLease<T>(
  { mode, previousHolder, names = ["x"], options }: Acquisition,
  work: (lease: Lease, queue: VirtualQueue, caller: Process) => Promise<T>,
): Promise<T> {
  const queue = await virtualQueue(mode, { fair: undefined, ttl: "30s" });
  const caller = queue.process();
  const { locks } = previousHolder === "the same process" ? caller : queue.process();
  const holder = previousHolder === "nobody" ? undefined : await locks.acquire("x");

  const call = caller.locks.acquire(names, { renew: true, minHold: "25s", ...options });
  const result = call.then((lease) => work(lease, queue, caller));
  // Release just before the waiter's next request, when its last response is oldest.
  await queue.clock.advance(2950);
  await holder?.release();

  return queue.clock.runUntilSettled(result);
}

describe.each(Object.entries(ACQUISITIONS))("%s: the lock lasts for its full TTL", (_, acquisition) => {
  test.each([2100, 5000, 29_000])("if its holder immediately blocks the event loop for %i ms", async (ms) => {
    const result = await runWithLease(acquisition, async (lease, { clock }) => {
      clock.block(ms);
      const heldAfterBlock = lease.held;
      await sleep(clock, 1000);
      return { heldAfterBlock, heldLater: lease.held, released: await lease.release() };
    });

    expect(result).toEqual({ heldAfterBlock: true, heldLater: true, released: true });
  });

  test("if its holder immediately crashes, so minHold is honored", async () => {
    const nextLease = await runWithLease(acquisition, async (_lease, { clock, process }, caller) => {
      caller.die();
      await sleep(clock, 24_900);
      return process().locks.tryAcquire("x");
    });

    expect(nextLease).toBeNull();
  });
});

// A multi-key lease cannot be handed over.
test.each(Object.entries(SINGLE_KEY))("%s: an immediate handover has the full TTL", async (_, acquisition) => {
  const result = await runWithLease(acquisition, async (lease, { clock, process }) => {
    const serialized = lease.handOver();
    await sleep(clock, 29_000);
    const restored = process().locks.restore(serialized);
    return { verified: await restored.verify(), released: await restored.release() };
  });

  expect(result).toEqual({ verified: true, released: true });
});

describe.each([
  ["a free lock", false],
  ["a lock from the wait queue", true],
])("%s survives a stall of almost two thirds of its TTL", (_, isContended) => {
  test.each([0, 5000, 9999, 10_000, 14_000, 19_999])("that starts after %i ms", async (stallsAfter) => {
    const { clock, process } = await virtualQueue("shared subscription", { fair: undefined, ttl: "30s" });
    const holder = isContended ? await process().locks.acquire("job") : undefined;
    const { locks, network } = process();
    const call = locks.acquire("job", { renew: true });
    await clock.advance(500);
    await holder?.release();
    const lease = await clock.runUntilSettled(call);
    network.treat = () => ({ requestDelay: 25, responseDelay: 25 });

    await clock.advance(stallsAfter);
    clock.block(19_600);
    await clock.advance(100);

    expect(lease.held).toBe(true);
  });
});
