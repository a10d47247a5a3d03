import type { LockBackendError, LockLostError, LostReason } from "../../api/errors.ts";
import { backendError } from "../../backend/backend-error.ts";
import { type Failure, timeoutFailure } from "../../backend/failures.ts";
import { currentInstant, elapsedSince, type Instant } from "../../backend/reply.ts";
import type { Claim, Receipt, ReleaseOutcome, ReleaseRequest } from "../../backend/store.ts";
import { RECEIPT_TTL } from "../../protocol/formats.ts";
import { receiptIdFrom, receiptKeyOf } from "../../protocol/receipts.ts";
import type { Context } from "../context.ts";
import type { LeaseDeadline } from "../deadline.ts";
import { keepAlive } from "../keep-alive.ts";
import type { Work } from "../pending-work.ts";
import { Cancellation, cancelledError } from "../send/cancellation.ts";
import type { HedgedSender } from "../send/hedged-sender.ts";
import { type RetryLimits, withRetries } from "../send/retry.ts";
import { withTimeout } from "../send/timers.ts";
import type { LeaseEvent } from "./lease-event.ts";
import type { SerialQueue } from "./serial-queue.ts";

/**
 * For how many command timeouts a release that began in time may wait for its response and still excuse an expiry. A
 * Worker's clock does not advance during CPU work, so a longer wait may show that the release did not begin in time.
 */
const MAX_EXCUSED_TIMEOUTS = 2;

/** What a release has to do for a result that was computed under its lock. */
export interface ResultOnRelease extends Pick<ReleaseRequest, "sendWithResult"> {
  /** Whether a release that arrives after the expiry is a loss, because the result is not known to be stored. */
  readonly needsTimelyRelease?: boolean | undefined;
}

/** What a release needs from its lock, which has already ended. */
interface EndedLock {
  readonly claim: Claim;
  readonly isRestored: boolean;
  readonly serialQueue: SerialQueue;
  readonly sender: HedgedSender;
  toReleaseRequest(receipt: Receipt, onRelease: ResultOnRelease): ReleaseRequest;
  /** The loss that the holder has already been told about. The lock may have stayed valid after it. */
  readonly loss: LockLostError | undefined;
  readonly lostBecause: LostReason | undefined;
  readonly isHandedOver: boolean;
  readonly deadline: Readonly<Pick<LeaseDeadline, "mono" | "timeLeft">>;
  cancelRenewal(): void;
  createLostError(reason: LostReason): LockLostError;
  emit(event: LeaseEvent): void;
}

/**
 * The release of one lock. It is sent once, however often it is run, and retried until the backend responds or its time
 * is up. Its own timers do not keep the process alive, so whoever waits for it sets one that does.
 */
export class Release implements Work {
  /** Whether the backend has confirmed it. */
  isFreed = false;
  readonly #context: Context;
  readonly #lock: EndedLock;
  readonly #onRelease: ResultOnRelease;
  readonly #cancellation: Cancellation = new Cancellation();
  readonly #began: Instant;
  /** Whether the lock was the holder's own until the release began, as far as the client knows. */
  readonly #beganInTime: boolean;
  /** Nothing would end the retries of a release that begins after `close`, so it only gets one command timeout. */
  readonly #followsClose: boolean;
  #result: Promise<boolean> | undefined;
  #isBeingSent = false;
  /** A loss that only the response revealed. It does not abort the signal, because the work is over. */
  #revealedLoss: LockLostError | undefined;
  #lastFailure: Failure | undefined;
  #isFailureReported = false;

  constructor(context: Context, lock: EndedLock, onRelease: ResultOnRelease = {}) {
    this.#context = context;
    this.#lock = lock;
    this.#onRelease = onRelease;
    this.#began = currentInstant(context.clock);
    this.#beganInTime = lock.deadline.timeLeft(this.#began) > 0 && (!lock.lostBecause || lock.lostBecause === "closed");
    this.#followsClose = context.isClosed;
  }

  /** A lock that the backend never confirmed has no deadline. Without this, the release gets one command timeout. */
  get #retriesEndAt(): number | undefined {
    const { mono } = this.#lock.deadline;
    return Number.isFinite(mono) && !this.#followsClose ? mono : undefined;
  }

  /** Resolves to whether the lock was still held. */
  run(): Promise<boolean> {
    this.#result ??= this.#send();
    return this.#result;
  }

  /**
   * Resolves to the error if the lock was lost, and never rejects. In an outage, it waits for only one command timeout,
   * and the retries that follow do not keep the process alive.
   */
  runQuietly(): Promise<LockLostError | undefined> {
    const { clock } = this.#context;
    const { commandTimeout } = this.#lock.claim.settings;
    const getLoss = () => this.#lock.loss ?? this.#revealedLoss;

    return withTimeout(clock, commandTimeout, this.run()).then(getLoss, () => {
      if (this.#isBeingSent) this.#stopWaiting();
      return getLoss();
    });
  }

  /** Reports the failure now, because a script or a Worker can end long before the retries do. */
  #stopWaiting(): void {
    this.#reportLastFailure();
    if (this.#followsClose) this.#cancellation.cancel(cancelledError());
    else void keepAlive(this.#lock.claim.settings.waitUntil, this.finished());
  }

  /** Resolves once the backend has responded, or the retries have ended. */
  finished(): Promise<unknown> {
    return this.run().catch(() => {});
  }

  async #send(): Promise<boolean> {
    const lock = this.#lock;
    if (lock.isHandedOver) return false;
    // After any other loss, the key may still have our token.
    if (lock.lostBecause === "deleted" || lock.lostBecause === "taken") return false;

    const { cleanUps, background } = this.#context;
    const request = lock.toReleaseRequest(this.#createReceipt(), this.#onRelease);
    let outcome: ReleaseOutcome;
    this.#isBeingSent = true;
    cleanUps.add(this, this.#began.mono);
    try {
      outcome = await lock.serialQueue.run(background, () => this.#sendWithRetries(request));
    } catch (error) {
      this.#reportFailure(error as LockBackendError);
      throw error;
    } finally {
      this.#isBeingSent = false;
      cleanUps.delete(this);
    }

    this.#onReply(outcome);
    return this.isFreed;
  }

  #createReceipt(): Receipt {
    const { claim, isRestored, deadline } = this.#lock;
    // A token can be restored twice, and only one of those leases frees the lock.
    const id = receiptIdFrom(isRestored ? this.#context.tokens.mint(undefined) : claim.token);
    // A renamed key keeps its TTL, which a lock only knows once the backend has confirmed it.
    const expiresSoon = Number.isFinite(deadline.mono) && deadline.timeLeft(this.#began) <= RECEIPT_TTL;
    return { key: receiptKeyOf(claim.keys, id), mode: expiresSoon ? "rename" : "write", began: this.#began };
  }

  #sendWithRetries(request: ReleaseRequest): Promise<ReleaseOutcome> {
    const { store, background: clock } = this.#context;
    const lock = this.#lock;

    // The release may have waited one command timeout for a renewal in flight. If that renewal's timer is late, end it.
    lock.cancelRenewal();
    lock.sender.startRelease();

    const limits: RetryLimits = {
      store,
      clock,
      name: lock.claim.keys.name,
      commandTimeout: lock.claim.settings.commandTimeout,
      began: this.#began.mono,
      until: this.#retriesEndAt,
      cancellation: this.#cancellation,
      policy: "release",
      sender: lock.sender,
      onRetry: (failure) => {
        this.#lastFailure = failure;
      },
    };
    return withRetries(limits, "release lock", (send) => store.release(request, send));
  }

  /** For a caller that stops waiting while the release is still being sent. */
  #reportLastFailure(): void {
    const { keys, settings } = this.#lock.claim;
    const failure = this.#lastFailure ?? timeoutFailure(settings.commandTimeout);
    this.#reportFailure(backendError(this.#context.store, keys.name, "release lock", failure));
  }

  #reportFailure(error: LockBackendError): void {
    if (this.#isFailureReported) return;

    this.#isFailureReported = true;
    this.#lock.emit({ type: "failed", during: "release", error });
  }

  #onReply(outcome: ReleaseOutcome): void {
    const lock = this.#lock;
    const reason = this.#findLoss(outcome);

    if (!reason) {
      this.isFreed = true;
      lock.emit({ type: "released" });
    } else if (!lock.loss) {
      this.#revealedLoss = lock.createLostError(reason);
      lock.emit({ type: "lost", reason, error: this.#revealedLoss });
    }
  }

  /** Returns why the holder did not have its lock to the end, or `undefined` if it did. */
  #findLoss(outcome: ReleaseOutcome): LostReason | undefined {
    if (outcome === "freed" || outcome === "granted") return undefined;
    if (outcome === "forced") return "taken";
    if (outcome === "unrecorded") return "deleted";
    if (!this.#beganInTime) return "expired";

    // If the receipts leave it in doubt, another copy of this release has probably freed the lock. A false report would
    // be worse than a missed one, because the caller may repeat a payment.
    const { deadline, claim } = this.#lock;
    if (deadline.timeLeft() > 0) return outcome === "missing" ? "deleted" : undefined;

    // The lock has expired since the work ended.
    if (this.#onRelease.needsTimelyRelease) return "expired";
    const waited = elapsedSince(this.#context.clock, this.#began);
    return waited > MAX_EXCUSED_TIMEOUTS * claim.settings.commandTimeout ? "expired" : undefined;
  }

  // What `close()` needs from its `Work`.

  get until(): number {
    return Math.max(this.#began.mono, this.#retriesEndAt ?? -Infinity) + this.#lock.claim.settings.commandTimeout;
  }

  /** Waiting for an unanswered renewal could use up all the time that `close` allows, so the release goes ahead. */
  settled(): Promise<unknown> {
    this.#lock.cancelRenewal();
    return this.run();
  }

  /** `close` may have a shorter command timeout, or have just missed this release. A late one must not prolong it. */
  async end(awaitedSince: number = -Infinity): Promise<void> {
    // The release may still be waiting for its turn.
    this.#lock.cancelRenewal();

    const { clock } = this.#context;
    const timeLeft =
      Math.min(this.#began.mono, awaitedSince) + this.#lock.claim.settings.commandTimeout - clock.monotonic();
    if (timeLeft > 0) await withTimeout(clock, timeLeft, this.run()).catch(() => {});

    // The process may exit as soon as `close` resolves, which is before the cancellation would be reported.
    if (this.#isBeingSent) this.#reportLastFailure();
    this.#cancellation.cancel(cancelledError());
  }
}
