import type { LockBackendError } from "../../api/errors.ts";
import { adapterIdentity, backendError, hintFor } from "../../backend/backend-error.ts";
import { classify, type Failure } from "../../backend/failures.ts";
import type { Holder } from "../../backend/store.ts";
import type { Keys } from "../../protocol/keys.ts";
import { emitFailure } from "../failed-event.ts";
import type { WaitingCall } from "./poll-delays.ts";
import { timeoutError } from "./timeout-error.ts";

/** The minimum time between two `failed` events of a call that keeps waiting, in milliseconds. */
const REPORT_INTERVAL = 30_000;

const STALL_HINT = 'The process also stalled until "maxOutage" had passed, so check for a blocked event loop';

/** What the application learns about one wait: all of its events, and the error with which it ends. */
export class WaitReport {
  /** The reason for a `LockBackendError`: the last failure that says anything about the backend. */
  failure: Failure | undefined;
  /** Who held the lock when the call last found it busy. */
  holder: Holder | undefined;
  /** Whether an attempt of this wait has found the lock held. */
  hasWaited = false;
  /** Whether the call has given up because of `maxOutage`. */
  hasReachedLimit = false;
  readonly #call: WaitingCall;
  /** The `cause` for a `LockTimeoutError`. Unlike `failure`, it is forgotten once the backend responds. */
  #cause: Failure | undefined;
  /** Whether the call has retried since the last response. One last attempt that the wait cut short is no outage. */
  #hasRetried = false;
  #isReported = false;
  #reportedAt = -Infinity;

  /** `holder` is whom an earlier step of the call has found holding the lock. */
  constructor(call: WaitingCall, holder: Holder | undefined) {
    this.#call = call;
    this.holder = holder;
  }

  /** One attempt can acquire other locks with its own. */
  onAcquired(keys: Keys = this.#call.keys): void {
    this.#emitProgress("acquired", keys);
  }

  /** The backend has responded, so the next failure starts a new outage. */
  onHeld(holder: Holder): void {
    this.#hasRetried = this.#isReported = false;
    this.#cause = undefined;

    const isFirst = !this.hasWaited;
    this.hasWaited = true;
    this.holder = holder;
    if (isFirst) this.#emitProgress("waiting", holder.keys ?? this.#call.keys);
  }

  #emitProgress(type: "waiting" | "acquired", keys: Keys): void {
    const { emit, clock, hasOnEvent } = this.#call.context;
    if (!hasOnEvent) return;

    const { settings, budget } = this.#call;
    const ms = clock.monotonic() - budget.calledAt;
    emit({ type, name: keys.name, ms, attempts: budget.requestsSent, owner: settings.owner });
  }

  record(failure: Failure): void {
    this.failure = failure;
    this.#cause = failure;
  }

  recordLateGrant(): void {
    const hint =
      adapterIdentity(this.#call.context.store.transport).advice ?? 'Increase "ttl" or avoid blocking the event loop';
    this.record({ ...classify("the lock expired before the response arrived"), hint });
  }

  recordSplitVote(): void {
    const hint = "Check that every server of the quorum is running, or let the call wait for the lock";
    this.record({ ...classify("the votes were split, and no caller was seen with a majority"), hint });
  }

  /** Records an attempt that failed as the wait ended. Unless it was refused, it may only have run out of time. */
  recordAtEndOfWait(failure: Failure): void {
    if (failure.refused) {
      this.failure = this.#withHintOnWait(failure);
      this.#cause = failure;
    } else {
      this.failure ??= this.#withHintOnWait(failure);
    }
  }

  #withHintOnWait(failure: Failure): Failure {
    const { settings, budget } = this.#call;
    const { maxOutage = Infinity, commandTimeout } = settings;
    const wait = budget.waits ? settings.wait : Infinity;
    if (Math.min(wait, maxOutage) >= commandTimeout) return failure;

    const option = maxOutage < wait ? "maxOutage" : "wait";
    return this.#withHint(failure, `"${option}" may also be too short for a round trip`);
  }

  #withHint(failure: Failure, hint: string): Failure {
    return { ...failure, hint: `${hintFor(this.#call.context.store, failure)}. ${hint}` };
  }

  /** Reports the outage now and then, or a long wait would hide it until it ends. */
  onRetry(): void {
    if (!this.#cause) return;
    this.#hasRetried = true;

    const isDue = this.#call.context.clock.monotonic() - this.#reportedAt >= REPORT_INTERVAL;
    if (isDue) this.reportOutage({ retrying: true });
  }

  /** Reports that `maxOutage` has run out, and returns the error. */
  giveUp(): LockBackendError {
    // If it ran out while the process was not running, the backend may be healthy.
    const { isMissedInStall } = this.#call.budget.outageLimit;
    if (this.failure && isMissedInStall) this.failure = this.#withHint(this.failure, STALL_HINT);

    this.hasReachedLimit = true;
    return this.reportOutage();
  }

  /** Emits a `failed` event, and returns its error. */
  reportOutage(more?: { retrying: true }): LockBackendError {
    const { context, keys, budget } = this.#call;
    const failure = this.failure ?? classify("no attempt got a usable response");
    const error = backendError(context.store, keys.name, "acquire lock", failure);

    const repeated = this.#isReported && { repeated: true };
    this.#isReported = true;
    this.#reportedAt = context.clock.monotonic();
    const progress = { since: budget.calledAt, attempts: budget.requestsSent };
    emitFailure(context, this.#call, { during: "acquire", error, ...progress, ...more, ...repeated });
    return error;
  }

  /** Reports a held lock only if a response has shown a holder, and otherwise an outage. */
  endWithoutGrant(): undefined {
    const { holder } = this;
    if (!holder) throw this.reportOutage();
    const { context, settings, budget } = this.#call;
    if (settings.ifAvailable) return undefined;

    const { calledAt, requestsSent: attempts } = budget;
    const isOutOfAttempts = !budget.maySend(1);
    const outage = { cause: this.#cause, hasRetried: this.#hasRetried };
    const { keys = this.#call.keys } = holder;
    throw timeoutError(context, { keys, settings, holder, calledAt, attempts, isOutOfAttempts, outage });
  }
}
