import type { Lease, Locks } from "holdfast";

/**
 * Runs `work` under the lock, or resolves to `undefined` without waiting if
 * `maxWaiters` callers are already waiting. Every caller must pass the same
 * `maxWaiters`. Needs `AbortSignal.any`.
 */
export async function withWaiterLimit<T>(
  locks: Locks,
  name: string,
  maxWaiters: number,
  work: (options: Pick<Lease, "signal" | "fence">) => Promise<T>,
): Promise<T | undefined> {
  // One permit for each waiter, and one for the holder.
  const admission = { limit: maxWaiters + 1, skipIfHeld: true };

  return locks.request(`admitted:${name}`, admission, (permit) =>
    locks.request(name, { wait: "2m", signal: permit.signal }, (lease) => {
      const signal = AbortSignal.any([permit.signal, lease.signal]);
      return work({ signal, fence: lease.fence });
    }),
  );
}
