import type { Lease } from "holdfast";
import { interruption } from "./signals.ts";

/** How long Redis may take to reply after a signal to end, in milliseconds. A user who types Ctrl-C twice loses nothing. */
const INTERRUPTED_TIMEOUT = 250;

/**
 * Releases a lease, even one that has expired by this process' clock. Resolves to whether the lease was held until then, or
 * to undefined if Redis did not reply. Tries for `limit` milliseconds, and after a signal to end only for a moment.
 */
export async function tryRelease(lease: Lease, limit: number): Promise<boolean | undefined> {
  // Verify first: a release cannot tell a key that somebody deleted from one that its own earlier copy deleted.
  const ask = () =>
    lease
      .verify()
      .catch(() => {})
      .then(() => lease.release());
  const { signal, ignore } = interruption();
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve) => {
      const giveUp = () => resolve(undefined);
      timer = setTimeout(giveUp, limit);
      signal.addEventListener("abort", () => {
        clearTimeout(timer);
        timer = setTimeout(giveUp, Math.min(limit, INTERRUPTED_TIMEOUT));
      });
      ask().then(resolve, giveUp);
    });
  } finally {
    clearTimeout(timer);
    ignore();
  }
}
