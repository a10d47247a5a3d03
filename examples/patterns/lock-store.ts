import { isLockError, type Locks } from "holdfast";

/** Nothing renews these locks, and `ms` can be at most 30 days. */
export interface LockStore {
  /** Resolves to the lock's token, or to `null` if someone else holds it. */
  acquire(name: string, ms: number): Promise<string | null>;
  extend(name: string, token: string, ms: number): Promise<boolean>;
  /** During an outage, this rejects after one `commandTimeout`. */
  release(name: string, token: string): Promise<boolean>;
}

/** The store keeps no state, so any process can make any of the calls. */
export function lockStore(locks: Locks): LockStore {
  return {
    async acquire(name, ms) {
      const lease = await locks.tryAcquire(name, { ttl: `${ms}ms` });
      return lease?.handOver().token ?? null;
    },

    async extend(name, token, ms) {
      const lease = locks.restore({ name, token });
      try {
        await lease.extend(`${ms}ms`);
        lease.handOver(); // Again, because extend made this process the holder.
        return true;
      } catch (error) {
        if (isLockError(error, "LOST")) return false;
        throw error;
      }
    },

    async release(name, token) {
      return locks.restore({ name, token }).release();
    },
  };
}
