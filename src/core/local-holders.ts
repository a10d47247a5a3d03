import type { LeaseDeadline } from "./deadline.ts";
import type { Settings } from "./settings.ts";

/** How often one caller polls a name that its own instance holds, in milliseconds. */
const CHECK_INTERVAL = 1000;

/** A lock that has a lease. */
interface LocalHolder {
  readonly keys: { readonly lock: string };
  readonly settings: Settings;
  readonly wasQueued: boolean;
  readonly deadline: Pick<LeaseDeadline, "left">;
}

/**
 * The names that the leases of one instance hold, so that its other callers need not poll them. See "Polling behind a
 * local holder" in docs/internals/protocol.md.
 */
export class LocalHolders {
  /** A later grant replaces an earlier one, which has then lost its lock without knowing it. */
  readonly #holderByLock = new Map<string, LocalHolder>();
  /** When a caller last checked that each holder still has its lock, on the monotonic clock. */
  readonly #checkedAt = new WeakMap<LocalHolder, number>();

  get size(): number {
    return this.#holderByLock.size;
  }

  add(holder: LocalHolder): void {
    const { keys, settings, wasQueued } = holder;
    // Such a lock may pass from waiter to waiter, and a caller only learns from its polls that it has to join the queue.
    const mayBeRelayed = settings.fair || settings.isShared || wasQueued;
    if (mayBeRelayed) this.#holderByLock.delete(keys.lock);
    else this.#holderByLock.set(keys.lock, holder);
  }

  delete(holder: LocalHolder): void {
    const { lock } = holder.keys;
    if (this.#holderByLock.get(lock) === holder) this.#holderByLock.delete(lock);
  }

  /**
   * Returns whether a poll that is due now has to be sent. Behind a local holder, that is only the first one in each
   * interval, which notices if the lock was deleted or forced.
   */
  claimPoll(lock: string, now: number): boolean {
    const holder = this.#holderByLock.get(lock);
    // Unlike the lease's own checks, this aborts no signal, which in a Worker may belong to another request.
    if (!holder || holder.deadline.left() <= 0) return true;

    const checkedAt = this.#checkedAt.get(holder);
    const isCheckDue = checkedAt !== undefined && now - checkedAt >= CHECK_INTERVAL;
    if (isCheckDue || checkedAt === undefined) this.#checkedAt.set(holder, now);
    return isCheckDue;
  }
}
