import type { LockBackendError } from "../../api/errors.ts";
import { adapterIdentity, backendError, hintFor } from "../../backend/backend-error.ts";
import { classify, type Failure } from "../../backend/failures.ts";
import type { Holder } from "../../backend/store.ts";
import type { Keys } from "../../protocol/keys.ts";
import type { Context } from "../context.ts";
import { emitFailure } from "../failed-event.ts";
import type { Settings } from "../settings.ts";
import { timeoutError } from "./timeout-error.ts";
import type { WaitBudget } from "./wait-budget.ts";

/** The minimum time between two `failed` events of a call that keeps waiting, in milliseconds. */
const REPORT_INTERVAL = 30_000;

const STALL_HINT = 'The process also stalled until "maxOutage" had passed, so check for a blocked event loop';

interface Subject {
  keys: Keys;
  settings: Settings;
  /** Whom an earlier step of the call has found holding the lock. */
  holder: Holder | undefined;
}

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
  readonly #context: Context;
  readonly #subject: Subject;
  readonly #budget: WaitBudget;
  /** The `cause` for a `LockTimeoutError`. Unlike `failure`, it is forgotten once the backend responds. */
  #cause: Failure | undefined;
  /** Whether the call has retried since the last response. One last attempt that the wait cut short is no outage. */
  #hasRetried = false;
  #isReported = false;
  #reportedAt = -Infinity;

  constructor(context: Context, subject: Subject, budget: WaitBudget) {
    this.#context = context;
    this.#subject = subject;
    this.#budget = budget;
    this.holder = subject.holder;
  }

  /** One attempt can acquire other locks with its own. */
  onAcquired(keys: Keys = this.#subject.keys): void {
    this.#emitProgress("acquired", keys);
  }

  /** The backend has responded, so the next failure starts a new outage. */
  onHeld(holder: Holder): void {
    this.#hasRetried = this.#isReported = false;
    this.#cause = undefined;

    const isFirst = !this.hasWaited;
    this.hasWaited = true;
    this.holder = holder;
    if (isFirst) this.#emitProgress("waiting", holder.keys ?? this.#subject.keys);
  }

  #emitProgress(type: "waiting" | "acquired", keys: Keys): void {
    const { emit, clock, hasOnEvent } = this.#context;
    if (!hasOnEvent) return;

    const { settings } = this.#subject;
    const { calledAt, requestsSent } = this.#budget;
    emit({ type, name: keys.name, ms: clock.monotonic() - calledAt, attempts: requestsSent, owner: settings.owner });
  }

  record(failure: Failure): void {
    this.failure = failure;
    this.#cause = failure;
  }

  recordLateGrant(): void {
    const hint =
      adapterIdentity(this.#context.store.transport).advice ?? 'Increase "ttl" or avoid blocking the event loop';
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
    const { settings } = this.#subject;
    const { maxOutage = Infinity, commandTimeout } = settings;
    const wait = this.#budget.waits ? settings.wait : Infinity;
    if (Math.min(wait, maxOutage) >= commandTimeout) return failure;

    const option = maxOutage < wait ? "maxOutage" : "wait";
    return this.#withHint(failure, `"${option}" may also be too short for a round trip`);
  }

  #withHint(failure: Failure, hint: string): Failure {
    return { ...failure, hint: `${hintFor(this.#context.store, failure)}. ${hint}` };
  }

  /** Reports the outage now and then, or a long wait would hide it until it ends. */
  onRetry(): void {
    if (!this.#cause) return;
    this.#hasRetried = true;

    const isDue = this.#context.clock.monotonic() - this.#reportedAt >= REPORT_INTERVAL;
    if (isDue) this.reportOutage({ retrying: true });
  }

  /** Reports that `maxOutage` has run out, and returns the error. */
  giveUp(): LockBackendError {
    // If it ran out while the process was not running, the backend may be healthy.
    const { isMissedInStall } = this.#budget.outageLimit;
    if (this.failure && isMissedInStall) this.failure = this.#withHint(this.failure, STALL_HINT);

    this.hasReachedLimit = true;
    return this.reportOutage();
  }

  /** Emits a `failed` event, and returns its error. */
  reportOutage(more?: { retrying: true }): LockBackendError {
    const { clock, store } = this.#context;
    const { calledAt, requestsSent } = this.#budget;
    const failure = this.failure ?? classify("no attempt got a usable response");
    const error = backendError(store, this.#subject.keys.name, "acquire lock", failure);

    const repeated = this.#isReported && { repeated: true };
    this.#isReported = true;
    this.#reportedAt = clock.monotonic();
    emitFailure(this.#context, this.#subject, {
      during: "acquire",
      error,
      since: calledAt,
      attempts: requestsSent,
      ...more,
      ...repeated,
    });
    return error;
  }

  /** Reports a held lock only if a response has shown a holder, and otherwise an outage. */
  endWithoutGrant(): undefined {
    const { holder } = this;
    if (!holder) throw this.reportOutage();
    if (this.#subject.settings.ifAvailable) return undefined;

    const { calledAt, requestsSent: attempts } = this.#budget;
    const isOutOfAttempts = !this.#budget.maySend(1);
    const outage = { cause: this.#cause, hasRetried: this.#hasRetried };
    const { keys = this.#subject.keys } = holder;
    throw timeoutError(this.#context, { ...this.#subject, keys, holder, calledAt, attempts, isOutOfAttempts, outage });
  }
}
