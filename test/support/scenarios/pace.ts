import { startStopwatch } from "../../../src/conformance/time.ts";
import type { Lease } from "../../../src/index.ts";
import { isLockError } from "../../../src/index.ts";

/** The factors for the durations of a timed test, one for each run. */
const PACES = [1, 3, 9];

/** The machine was too slow to set up a scenario, so the run proved nothing. */
class TooSlowError extends Error {}

/** Runs a test, and repeats it with longer durations only if it was too slow. Any other failure is final. */
export async function atEachPace(run: (ms: (normal: number) => number) => Promise<void>): Promise<void> {
  const reasons: string[] = [];
  for (const pace of PACES) {
    try {
      return await run((normal) => normal * pace);
    } catch (error) {
      if (!(error instanceof TooSlowError)) throw error;
      reasons.push(`at ${pace}x: ${error.message}`);
    }
  }
  throw new Error(`ran out of time at every pace (${reasons.join("; ")})`);
}

/** Abandons the run unless the scenario was set up in time. Never use it for a safety property. */
export function assumeInTime(condition: unknown, message: string): asserts condition {
  if (!condition) throw new TooSlowError(message);
}

/** Runs steps that can only be expected to succeed for the next `limit` ms. A failure before then is final. */
export function unlessSlowerThan<T>(limit: number, steps: () => T | Promise<T>): Promise<T> {
  const elapsed = startStopwatch();
  // Timers can fire slightly early, and a backend rounds times to milliseconds.
  return abandonIfTooSlow(() => elapsed() >= limit - 5, steps);
}

/**
 * Runs steps that can only be expected to succeed until the lease's deadline. A failure before then is final, and so is
 * one after the backend has dropped the lock early.
 */
export function beforeExpiry<T>(lease: Lease, steps: () => T | Promise<T>): Promise<T> {
  return abandonIfTooSlow(
    () => (lease.signal.aborted ? isExpiry(lease.signal.reason) : Date.now() >= lease.expiresAt),
    steps,
  );
}

/** Abandons the run if `request` rejects because its lease reached the deadline. */
export function unlessExpired<T>(request: Promise<T>): Promise<T> {
  return abandonIfTooSlow(isExpiry, () => request);
}

/** Releases a lease with a short `ttl`. That is also its command timeout, which a quorum shortens further. */
export function releaseInTime(lease: Lease, ttl: number): Promise<boolean> {
  return unlessSlowerThan(ttl / 2, () => lease.release());
}

async function abandonIfTooSlow<T>(wasTooSlow: (error: unknown) => boolean, steps: () => T | Promise<T>): Promise<T> {
  try {
    return await steps();
  } catch (error) {
    if (!wasTooSlow(error)) throw error;
    throw new TooSlowError(error instanceof Error ? error.message : String(error));
  }
}

function isExpiry(error: unknown): boolean {
  return isLockError(error, "LOST") && (error.reason === "expired" || error.reason === "unreachable");
}
