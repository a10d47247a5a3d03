import type { Lease, Locks } from "holdfast";

const WAIT = "1m";

/**
 * How often the holder checks for a stop, in milliseconds. Each check is a
 * subrequest, so a free Worker on Upstash must raise it for work that takes
 * over 35 seconds.
 */
const POLL_INTERVAL = 1000;

/** The short TTL limits how long a caller that has crashed interrupts others. */
const STOP_OPTIONS = { fair: true, ttl: "5s", renew: true, wait: WAIT };

const stopName = (name: string) => `stop:${name}`;

/**
 * Asks every holder of this lock to stop, until you release the returned lease.
 * Do that as soon as you have the lock, or you interrupt yourself. The lease is
 * that of a second lock, which is fair, so the newest caller runs last.
 */
export function askToStop(locks: Locks, name: string): Promise<Lease> {
  return locks.acquire(stopName(name), STOP_OPTIONS);
}

/** Like `request`, but asks the holder to stop. */
async function interruptAndRequest<Result>(
  locks: Locks,
  name: string,
  callback: (lease: Lease) => Promise<Result>,
): Promise<Result> {
  await using stop = await askToStop(locks, name);

  return await locks.request(name, { wait: WAIT }, async (lease) => {
    await stop.release();
    return callback(lease);
  });
}

/**
 * Returns a signal that aborts when another caller asks this lock's holder to
 * stop, or when the lease's signal aborts. Needs `AbortSignal.any`, which the
 * Edge runtimes of Vercel and Next.js lack.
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
    else setTimeout(poll, POLL_INTERVAL);
  }

  await poll();
  return AbortSignal.any([interrupt.signal, lease.signal]);
}

/**
 * Runs `work` until it finishes or another caller interrupts it. The lock
 * is held until `work` returns, so it can still save its progress, without
 * passing the aborted signal. Rejects if that save fails or the lock is lost.
 * For work beyond 15 minutes, pass `locks.withOptions({ maxHold: "6h" })`.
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
