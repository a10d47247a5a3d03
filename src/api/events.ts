import type { LockBackendError, LockLostError, LostReason } from "./errors.ts";

/** The fields that every {@link LockEvent} has. */
export interface LockEventBase {
  /** The name of the lock, without the prefix. */
  name: string;
  /**
   * The elapsed time in milliseconds, possibly fractional. For `waiting`, `acquired` and a failed `acquire`, it is
   * measured from the start of the call. For a failed `clean-up`, it is measured from the start of the cleanup. For all
   * other events, it is measured from when the lock was acquired or restored.
   */
  ms: number;
  /**
   * For `waiting`, `acquired` and a failed `acquire`, the number of requests sent so far. For `renewed` and a failed
   * `renew`, the number of the renewal, starting at 1. For all other events, 1.
   */
  attempts: number;
  /** The caller's `owner` label, if it has one. */
  owner?: string | undefined;
}

// Each event type also declares the other types' fields as `undefined`, so that they can be read without narrowing.

/** An event that reports normal progress and carries no error. */
export interface LockProgressEvent extends LockEventBase {
  /** What happened. See {@link LockEvent} for the meaning of each type. */
  type: "waiting" | "acquired" | "renewed" | "released";
  /** Set only on `lost` events. */
  reason?: undefined;
  /** Set only on `failed` events. */
  during?: undefined;
  /** Set only on `lost` and `failed` events. */
  error?: undefined;
  /** Set only on `failed` events. */
  retrying?: undefined;
  /** Set only on `failed` events. */
  repeated?: undefined;
}

/** Emitted when a lease is lost before it is released. */
export interface LockLossEvent extends LockEventBase {
  /** The event type. */
  type: "lost";
  /** Why the lease was lost. */
  reason: LostReason;
  /** Set only on `failed` events. */
  during?: undefined;
  /** The error that the lease's `signal` aborts with. */
  error: LockLostError;
  /** Set only on `failed` events. */
  retrying?: undefined;
  /** Set only on `failed` events. */
  repeated?: undefined;
}

/** Emitted when a request to the backend fails. */
export interface LockFailureEvent extends LockEventBase {
  /** The event type. */
  type: "failed";
  /** Set only on `lost` events. */
  reason?: undefined;
  /**
   * The operation that failed. `clean-up` is the background release that follows an unsuccessful wait when the backend
   * may have granted the lock anyway.
   */
  during: "acquire" | "renew" | "release" | "clean-up";
  /** Why the request failed. */
  error: LockBackendError;
  /** Whether the call could not reach the backend, but is still waiting and will try again. */
  retrying?: boolean | undefined;
  /** Whether the call has already reported this outage. Skip these events to count each outage once per call. */
  repeated?: boolean | undefined;
}

/**
 * An event passed to `onEvent`. Its `error` is redacted like any lock error. Use `type` to tell them apart:
 *
 * - `waiting`: the call found the lock held. Emitted once per call, even if the call does not wait. `singleFlight` can
 *   emit it again after each result that `accept` rejects. Single-flight calls that share a wait emit one `waiting`
 *   between them.
 * - `acquired`: the call acquired the lock after `ms` milliseconds and `attempts` requests.
 * - `renewed`: the lock was renewed automatically. Calling `extend` does not emit an event.
 * - `released`: the lock was released after being held for `ms` milliseconds.
 * - `lost`: the lease was lost after `ms` milliseconds, and `reason` and `error` say why. A `released` event may
 *   follow, because the lock still has to be released after `max-hold` and `closed`. After the default `maxHold`, the
 *   lock of a callback or an `await using` block also keeps emitting `renewed`.
 * - `failed`: a request to the backend failed. `during` names the operation, and `error` says why. A call that keeps
 *   waiting emits it with `retrying` at its first failure and then at most every 30 seconds. It emits one more, without
 *   `retrying`, if it rejects with a `LockBackendError`. On a quorum, a call that does not wait also emits it if it
 *   gives up without having seen a holder. A release emits it once, without `retrying`, when it gives up or when its
 *   call stops waiting for it after one `commandTimeout`. In the second case it continues, so `released` may follow.
 *
 * No event is emitted when a wait times out, is aborted or is ended by `close()`, because the caller receives the
 * error. A multi-key lock emits events for each of its names.
 */
export type LockEvent = LockProgressEvent | LockLossEvent | LockFailureEvent;
