import type { Lease, Locks } from "holdfast";

/**
 * With `fair`, callers queue in order even without pub/sub. Every caller of the
 * lock needs it.
 */
const OPTIONS = { fair: true, wait: "1m" };

/**
 * Returns a signal that aborts when someone is queued for the lock, or when the
 * lock is lost. Needs `AbortSignal.any`, which the Edge runtimes of Vercel and
 * Next.js lack.
 */
export async function interruptSignal(
  locks: Locks,
  lease: Lease,
): Promise<AbortSignal> {
  const interrupt = new AbortController();

  async function poll(): Promise<void> {
    if (!lease.held) return;
    const lock = await locks.query(lease.name).catch(() => undefined);
    if (lock?.waiting && lease.held) interrupt.abort();
    else setTimeout(poll, 500);
  }

  await poll();
  return AbortSignal.any([interrupt.signal, lease.signal]);
}

/**
 * Runs `work` until it finishes or another caller queues for the lock. The lock
 * is held until `work` returns, so it can still save its progress, without
 * passing the aborted signal. Rejects if that save fails or the lock is lost.
 */
export async function runUntilInterrupted(
  locks: Locks,
  name: string,
  work: (options: { signal: AbortSignal }) => Promise<unknown>,
): Promise<"finished" | "stopped" | "skipped"> {
  return locks.request(name, OPTIONS, async (lease) => {
    const signal = await interruptSignal(locks, lease);
    if (signal.aborted) return "skipped"; // A newer request is waiting.

    await work({ signal }).catch((error) => {
      const isAbort = signal.aborted && error.name === "AbortError";
      if (!isAbort) throw error;
    });
    return signal.aborted ? "stopped" : "finished";
  });
}

/**
 * Works in any process, and resolves once the holder has released. Times out if
 * its work ignores the signal.
 */
export async function stopHolder(locks: Locks, name: string): Promise<void> {
  await locks.request(name, OPTIONS, () => {});
}
