import type { Lease } from "holdfast";
import type { Turn } from "./run/scheduled.ts";
import type { Session } from "./session.ts";
import { INTERRUPTED_TIMEOUT, listenForInterrupt } from "./signals.ts";

/**
 * Releases a lease, even if it has expired by the local clock. Resolves to whether the lease was still held, or to
 * undefined if Redis did not respond. Waits up to `timeout` milliseconds, or only briefly after a termination signal.
 */
export async function tryRelease(
  lease: Lease,
  timeout: number,
  beforeRelease?: () => unknown,
): Promise<boolean | undefined> {
  // Verify first, because a release cannot detect a deleted lock if the backend refuses its receipt.
  const verifyAndRelease = () =>
    lease
      .verify()
      .catch(() => {})
      .then(beforeRelease)
      .then(() => lease.release());

  const { signal, stopListening } = listenForInterrupt();
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve) => {
      const giveUp = () => resolve(undefined);
      timer = setTimeout(giveUp, timeout);
      signal.addEventListener("abort", () => {
        clearTimeout(timer);
        timer = setTimeout(giveUp, Math.min(timeout, INTERRUPTED_TIMEOUT));
      });
      verifyAndRelease().then(resolve, giveUp);
    });
  } finally {
    clearTimeout(timer);
    stopListening();
  }
}

/** Releases a lease that will not be used, and tells the user if that fails. Resolves to whether it succeeded. */
export async function releaseUnused({ lease, end }: Turn, { timeout, reportUnreleased }: Session): Promise<boolean> {
  const hasResponded = (await tryRelease(lease, timeout, () => end?.("failed"))) !== undefined;
  if (!hasResponded) reportUnreleased(lease.name);
  return hasResponded;
}
