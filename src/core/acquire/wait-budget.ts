// How much time a caller has left. Times are on the monotonic clock, and durations are in milliseconds.
import type { Failure } from "../../backend/failures.ts";
import type { Context } from "../context.ts";
import { DEFAULT_WAIT, isRetriedSingleAttempt, type Settings, waitsForHolder } from "../settings.ts";
import { OutageLimit } from "./outage-limit.ts";
import type { WaitProgress } from "./spread.ts";

/** Time reserved at the end of a wait for one last attempt, in addition to its round trip. */
const LAST_ATTEMPT_MARGIN = 10;

/** Without a limit, an endless loop would starve a caller that waits forever. */
const MAX_PATIENCE = 5 * 60_000;

/** The limits that the steps of a multi-key or single-flight call share. */
export interface SharedLimits {
  calledAt?: number;
  /** Gives the first attempt a whole command timeout, even if earlier steps have used up the wait. */
  mayOverrun?: boolean;
  outageLimit?: OutageLimit;
  /** Returns how much of `maxAttempts` the earlier steps have used, beyond their first attempts. */
  countEarlierRetries?: () => number;
}

/** When a call gives up regardless of `maxOutage`. For a single attempt, that option replaces `commandTimeout`. */
function waitEndOf({ began, calledAt }: WaitBudget, settings: Settings): number {
  if (waitsForHolder(settings)) return calledAt + settings.wait;
  return isRetriedSingleAttempt(settings) ? Infinity : began + settings.commandTimeout;
}

/** A single attempt in an outage has not measured a round trip, and its last retry may have to connect first. */
function assumedRoundTripOf(settings: Settings): number {
  return waitsForHolder(settings) ? 0 : Math.min((settings.maxOutage ?? 0) / 10, 1000);
}

/**
 * Keeps the times and counts of one wait, and alone decides when it ends. The count for `maxOutage` is only a separate object because
 * the steps of a multi-key or single-flight call share it.
 */
export class WaitBudget {
  /** False if the caller gives up once it finds the lock held. */
  readonly waits: boolean;
  /** When the wait for this lock began. */
  readonly began: number;
  /** When the call started, which is earlier if it has several steps. */
  readonly calledAt: number;
  readonly outageLimit: OutageLimit;
  /** How many attempts have started or were omitted. */
  attempts = 0;
  /** One attempt may send several requests. `maxAttempts` and the events count the requests. */
  requestsSent = 0;
  readonly #settings: Settings;
  readonly #countEarlierRetries: SharedLimits["countEarlierRetries"];
  readonly #waitEndsAt: number;
  readonly #assumedRoundTrip: number;
  /** The attempts up to this one get a whole command timeout, even if the wait ends sooner. */
  #lastExemptAttempt: number;
  #attemptBeganAt: number;
  #fastestRoundTrip: number | undefined;
  #holderExpiresAt = -Infinity;

  constructor(context: Context, settings: Settings, call: SharedLimits) {
    this.waits = waitsForHolder(settings);
    this.began = context.clock.monotonic();
    this.calledAt = call.calledAt ?? this.began;
    this.outageLimit = call.outageLimit ?? new OutageLimit(context, settings);
    this.#settings = settings;
    this.#waitEndsAt = waitEndOf(this, settings);
    this.#countEarlierRetries = call.countEarlierRetries;
    this.#lastExemptAttempt = call.mayOverrun ? 1 : -1;
    this.#assumedRoundTrip = assumedRoundTripOf(settings);
    this.#attemptBeganAt = this.began;
  }

  /** Whether `maxAttempts` allows this many more requests. */
  maySend(requests: number): boolean {
    return this.#requestsOfCall + requests <= this.#settings.maxAttempts;
  }

  get #requestsOfCall(): number {
    return (this.#countEarlierRetries?.() ?? 0) + this.requestsSent;
  }

  measureProgress(now: number): WaitProgress {
    return { waited: now - this.calledAt, timeLeft: this.#waitEndsAt - now, requestsSent: this.#requestsOfCall };
  }

  /** Whether the call would still have ample time if it only joined the wait queue later. A default call never does. */
  isPatient(now: number): boolean {
    return now - this.calledAt < Math.min((this.#settings.wait - DEFAULT_WAIT) / 2, MAX_PATIENCE);
  }

  countRequest(): void {
    this.requestsSent++;
  }

  /** When `wait` or `maxOutage` runs out, whichever is first. */
  get endsAt(): number {
    return Math.min(this.#waitEndsAt, this.outageLimit.endsAt);
  }

  get attemptEndsAt(): number {
    if (!this.#isExemptFromDeadline) return this.endsAt;

    const overrunEndsAt = Math.max(this.#waitEndsAt, this.#attemptBeganAt + this.#settings.commandTimeout);
    return Math.min(overrunEndsAt, this.outageLimit.endsAt);
  }

  /** Whether `maxOutage` runs out before the wait does, unless the backend responds. */
  get isLimitedByMaxOutage(): boolean {
    return this.outageLimit.endsAt < this.#waitEndsAt;
  }

  /** An unanswered request is repeated by this time, or `maxOutage` could end a call whose backend has recovered. */
  get lastRepeatAt(): number | undefined {
    return this.isLimitedByMaxOutage ? this.#lastAttemptAt : undefined;
  }

  /** The latest time at which an attempt can start and still get a response within the wait. */
  get #lastAttemptAt(): number {
    return this.endsAt - LAST_ATTEMPT_MARGIN - Math.max(this.#fastestRoundTrip ?? 0, this.#assumedRoundTrip);
  }

  get #isExemptFromDeadline(): boolean {
    return this.attempts <= this.#lastExemptAttempt;
  }

  exemptAttempt(): void {
    this.#lastExemptAttempt = this.attempts;
  }

  /** An expiry that had already passed when the attempt began is out of date. */
  get knowsHolderExpiry(): boolean {
    return this.#holderExpiresAt > this.#attemptBeganAt;
  }

  startAttempt(now: number): void {
    this.attempts++;
    this.#attemptBeganAt = now;
    this.outageLimit.start(now);
  }

  /** The backoff continues as if it had been sent, or this caller would poll more often than those of other processes. */
  omitAttempt(): void {
    this.attempts++;
  }

  onReply(now: number): void {
    this.#fastestRoundTrip = Math.min(this.#fastestRoundTrip ?? Infinity, now - this.#attemptBeganAt);
  }

  /** `holderTimeLeft` is negative if the response does not include it. */
  onHeld(now: number, holderTimeLeft: number): void {
    this.outageLimit.stop();
    if (holderTimeLeft >= 0) this.#holderExpiresAt = now + holderTimeLeft + 1;
  }

  onFailure(now: number, failure: Failure): void {
    // The last attempt may be the only other one, so it needs room for a round trip.
    if (failure.situation === "rate-limited") this.onReply(now);
    // The backend has responded that the holder is in a guarded transaction, which is not an outage.
    if (failure.situation === "blocked") this.outageLimit.stop();
  }

  /** Whether the wait has ended, in which case a failed attempt may just have had too little time. */
  isCutShort(now: number): boolean {
    return !this.#isExemptFromDeadline && now >= this.endsAt - 1;
  }

  hasTimeToRetry(now: number, failure: Failure | undefined): boolean {
    const lastAttemptAt = this.#lastAttemptAt;
    if (now >= this.endsAt - LAST_ATTEMPT_MARGIN) return false;
    if (this.#attemptBeganAt >= lastAttemptAt) return false;

    // An overloaded backend needs its whole delay, but a rate limit may have ended sooner than we assume.
    if (failure?.retryAfter && failure.situation !== "rate-limited") return now + failure.retryAfter <= lastAttemptAt;
    return true;
  }

  untilLastAttempt(now: number): number {
    return Math.max(0, this.#lastAttemptAt - now);
  }

  /** At least 1, because the lock may have expired while the response was in flight. */
  untilHolderExpires(now: number): number {
    return this.knowsHolderExpiry ? Math.max(this.#holderExpiresAt - now, 1) : Infinity;
  }

  /** How long the last attempt took, up to one command timeout. */
  attemptDuration(now: number): number {
    return Math.min(now - this.#attemptBeganAt, this.#settings.commandTimeout);
  }
}
