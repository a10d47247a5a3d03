// Reads a lock's result, acquires the lock and stores the next result, on one server or on a quorum. `singleFlight` and
// scheduled runs are both built on this.
import { backendError } from "../backend/backend-error.ts";
import type { Failure } from "../backend/failures.ts";
import type { AcquireStrategy, Caller, Claim, Done, LockTarget, ResultToStore, SendRequest } from "../backend/store.ts";
import type { Context } from "../core/context.ts";
import type { HeldLock } from "../core/lease/held-lock.ts";
import type { ResultOnRelease } from "../core/lease/release.ts";

/** The wait has ended with a result, or without one, with a failure or the last fencing token. */
export interface Served extends Done {
  fence?: number | undefined;
  result?: string | undefined;
}

export interface ResultStore {
  /** Whether the script that grants the lock also reads the result, so that a grant rules out an acceptable one. */
  readonly readsWithGrant: boolean;
  /** Whether the script that releases the lock also stores the result, so that only the release can confirm it. */
  readonly storesWithRelease: boolean;
  /** The wait is served a result which the filter accepts, or else acquires the lock. */
  createStrategy(caller: Caller): AcquireStrategy<Served>;
  /** Reads a result which the filter accepts, without acquiring the lock. */
  read(target: LockTarget, send: SendRequest): Promise<Served | undefined>;
  /**
   * Stores a result while the lock stays held. Resolves to false if the claim has lost the lock, or a result with a larger
   * fencing token is stored. One with the same fencing token counts as this one.
   */
  store(claim: Claim, result: ResultToStore, send: SendRequest): Promise<boolean>;
  /**
   * Stores what `toStore` returns before the next holder can acquire the lock. The caller must then release it with
   * the returned value. Never rejects, but reports a failure as an event.
   */
  storeByRelease(lock: HeldLock, toStore: () => ResultToStore | undefined): Promise<ResultOnRelease>;
}

/** For the `refused` callback of a result. */
export function reportRefusal({ store }: Context, lock: HeldLock, failure: Failure): void {
  const error = backendError(store, lock.keys.name, "store the result of", failure);
  lock.emit({ type: "failed", during: "release", error });
}
