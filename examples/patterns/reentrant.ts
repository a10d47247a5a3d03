import { AsyncLocalStorage } from "node:async_hooks";
import type { Lease, Locks } from "holdfast";

export type WithLock = <T>(
  name: string,
  work: (lease: Lease) => Promise<T>,
) => Promise<T>;

/**
 * Returns a function that locks like `locks.request`, except that a nested call
 * reuses the outer lease. Create it once and share it. Await every nested call,
 * because the lock is released when the outer one returns.
 */
export function reentrant(locks: Locks): WithLock {
  const leases = new AsyncLocalStorage<Map<string, Lease>>();

  return async (name, work) => {
    const outer = leases.getStore();
    const current = outer?.get(name);
    if (current?.held) return work(current);

    // After a loss, a new lease would let the caller write data that another
    // holder has since changed.
    current?.signal.throwIfAborted();

    return locks.request(name, { wait: "2m" }, (lease) =>
      leases.run(new Map(outer).set(name, lease), work, lease),
    );
  };
}
