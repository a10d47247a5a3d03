import type { Lease, Locks } from "holdfast";

const WAIT = "1m";

/** The short TTL limits how long a caller that has crashed interrupts others. */
const STOP_OPTIONS = { fair: true, ttl: "5s", renew: true, wait: WAIT };

const stopName = (name: string) => `stop:${name}`;

/**
 * Like `request`, but asks the holder to stop, by holding a second lock until it
 * has the first. That lock is fair, so the newest caller runs last.
 */
async function interruptAndRequest<Result>(
  locks: Locks,
  name: string,
  callback: (lease: Lease) => Promise<Result>,
): Promise<Result> {
  await using stop = await locks.acquire(stopName(name), STOP_OPTIONS);

  return await locks.request(name, { wait: WAIT }, async (lease) => {
    await stop.release(); // Otherwise, this caller would interrupt itself.
    return callback(lease);
  });
}

/**
 * Returns a signal that aborts when `stopHolder` or `runUntilInterrupted` is
 * called for this lock, or when the lease's signal aborts. Needs
 * `AbortSignal.any`, which the Edge runtimes of Vercel and Next.js lack.
 */
export async function interruptSignal(
  locks: Locks,
  lease: Lease,
): Promise<AbortSignal> {
  const interrupt = new AbortController();

  async function poll(): Promise<void> {
    if (!lease.held) return;
    const stop = await locks.query(stopName(lease.name)).catch(() => undefined);
    // Between two callers, the lock can be free while the second is queued.
    const isAsked = stop?.held || stop?.waiting;
    if (isAsked && lease.held) interrupt.abort();
    else setTimeout(poll, 500);
  }

  await poll();
  return AbortSignal.any([interrupt.signal, lease.signal]);
}

/**
 * Runs `work` until it finishes or another caller interrupts it. The lock
 * is held until `work` returns, so it can still save its progress, without
 * passing the aborted signal. Rejects if that save fails or the lock is lost.
 */
export async function runUntilInterrupted(
  locks: Locks,
  name: string,
  work: (options: { signal: AbortSignal }) => Promise<unknown>,
): Promise<"finished" | "stopped" | "skipped"> {
  return interruptAndRequest(locks, name, async (lease) => {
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
  await interruptAndRequest(locks, name, async () => {});
}
