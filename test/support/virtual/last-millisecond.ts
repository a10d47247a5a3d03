import { onTestFinished, vi } from "vitest";
import type { Locks } from "../../../src/index.ts";
import type { VirtualClock } from "../../../src/testing.ts";
import { outcome } from "../outcome.ts";

/** Covers every point in a script at which the backend's clock can advance. */
export const READS_BEFORE_EXPIRY: number[] = [0, 1, 2, 3, 4];

/**
 * Extends a restored lease in its lock's last millisecond, which ends after the backend has read `Date.now` this many
 * times. A second caller then tries the lock. Resolves to the number of callers that hold it.
 */
export async function countHoldersAfterLateExtension(
  reads: number,
  { locks, clock }: { locks: Locks; clock: VirtualClock },
): Promise<number> {
  let now = clock.now();
  let readsLeft = Infinity;
  const spy = vi.spyOn(Date, "now").mockImplementation(() => (readsLeft-- > 0 ? now : now + 1));
  onTestFinished(() => spy.mockRestore());
  const lease = await clock.runUntilSettled(locks.acquire("x", { ttl: "10s" }));
  const restored = locks.restore(lease.handOver());

  now += 10_000;
  readsLeft = reads;
  await clock.runUntilSettled(outcome(restored.extend("1m")));

  readsLeft = 0;
  const rival = await clock.runUntilSettled(locks.tryAcquire("x"));
  return [restored, rival].filter((each) => each?.held).length;
}
