import type { LockLostError, LostReason } from "../../api/errors.ts";
import type { Instant } from "../../backend/reply.ts";
import type { Claim, ExtendReply, Granted, OnLate, Receipt, ReleaseRequest } from "../../backend/store.ts";
import type { Keys } from "../../protocol/keys.ts";
import { ownerOf } from "../../protocol/token.ts";
import type { Context, OwnLock } from "../context.ts";
import { LeaseDeadline, minusDrift } from "../deadline.ts";
import { printLine } from "../default-log.ts";
import { HedgedSender } from "../send/hedged-sender.ts";
import type { Settings } from "../settings.ts";
import type { LeaseEvent } from "./lease-event.ts";
import { LockExtender } from "./lock-extender.ts";
import { KEPT_AFTER_MAX_HOLD, lostError } from "./lost-error.ts";
import { Release, type ResultOnRelease } from "./release.ts";
import { RenewalTimer } from "./renewal-timer.ts";
import { SerialQueue } from "./serial-queue.ts";
import type { UsingBlock } from "./using-block.ts";

/** How often the default log repeats that a kept lock blocks others. With the default TTL, that is every ten minutes. */
const RENEWALS_PER_REMINDER = 60;

/** A grant, or as much of it as a restored lease knows. */
export interface Grant extends Pick<Granted, "fence" | "wasQueued" | "address"> {
  claim: Claim;
  /** Set if other leases may have the same token. */
  isRestored?: boolean;
  /** The sender of the requests that acquired it. */
  sender?: HedgedSender | undefined;
  /** When the call that acquired it started, on the monotonic clock. */
  calledAt?: number | undefined;
}

/** What a call has when its attempt succeeds. */
export type Acquired = Pick<Grant, "claim" | "sender" | "calledAt"> & { settings: Settings };

/**
 * A restored lock is unconfirmed until the backend confirms that its token holds it. The last three states are final, so
 * a lost lock stays lost even when its holder releases it.
 */
export type LockState = "unconfirmed" | "held" | "lost" | "released" | "handed over";

/**
 * One token on one name, from its grant to its release.
 *
 * It keeps its own deadline, counted from before the request was sent, so that it ends before the backend's key expires.
 * `RenewalTimer` calls `renew`, and each confirmed renewal moves the deadline. The lock is lost if the
 * deadline passes or the backend responds that the token no longer holds it. A failed request alone never ends it.
 *
 * Its holder can be told of a loss while the lock stays held and renewed, because the work may still be running. That
 * happens when `close` stops it, and at the default `maxHold`, after which the lock is *kept* until its release.
 */
export class HeldLock implements OwnLock {
  claim: Claim;
  settings: Settings;
  fence: number | undefined;
  readonly wasQueued: boolean;
  readonly calledAt: number | undefined;
  readonly isRestored: boolean;
  /** The longest TTL that the application has requested, in milliseconds. */
  ttl: number;
  readonly deadline: LeaseDeadline;
  /** The release follows the extensions, and knows how slow their responses were. */
  readonly serialQueue: SerialQueue;
  readonly sender: HedgedSender;
  /** The loss that the holder was told about. */
  loss: LockLostError | undefined;
  /** Why the lock itself has ended, in the "lost" state. */
  lostBecause: LostReason | undefined;
  isPastMaxHold = false;
  /** Set once an `await using` declaration has taken its lease. */
  usingBlock: UsingBlock | undefined;
  /** Tells the lease of a new deadline, state or loss. */
  onChange: ((lock: HeldLock, previous: LockState) => void) | undefined;
  #state: LockState = "unconfirmed";
  readonly #context: Context;
  readonly #address: string | undefined;
  /** When `minHold` and `maxHold` started, on the monotonic clock. */
  #began: number;
  readonly #renewalTimer: RenewalTimer;
  #extender: LockExtender | undefined;
  #release: Release | undefined;
  #renewalsPastMaxHold = 0;
  /** Whether the default log only gets the loss if the holder releases the lock. */
  #isLossWithheld = false;

  constructor(context: Context, settings: Settings, grant: Grant) {
    const { claim, fence, wasQueued = false, address, sender, calledAt, isRestored = false } = grant;
    this.#context = context;
    this.claim = claim;
    this.settings = settings;
    this.#address = address;
    this.fence = fence;
    this.wasQueued = wasQueued;
    this.calledAt = calledAt;
    this.isRestored = isRestored;
    this.ttl = settings.ttl;

    this.deadline = new LeaseDeadline(context.clock);
    this.sender = sender ?? new HedgedSender(context.store, settings.commandTimeout);
    this.serialQueue = new SerialQueue(settings.commandTimeout);
    this.#began = context.clock.monotonic();
    this.#renewalTimer = new RenewalTimer(this, context.background);
  }

  static granted(context: Context, { claim, settings, sender, calledAt }: Acquired, grant: Granted): HeldLock {
    const { fence, wasQueued, address } = grant;
    const lock = new HeldLock(context, settings, { claim, fence, wasQueued, address, sender, calledAt });
    lock.#prolong(grant);
    return lock;
  }

  get keys(): Keys {
    return this.claim.keys;
  }

  get isHeld(): boolean {
    return this.#state === "held";
  }

  get hasEnded(): boolean {
    return this.#state !== "held" && this.#state !== "unconfirmed";
  }

  get isHandedOver(): boolean {
    return this.#state === "handed over";
  }

  get isFreed(): boolean {
    return this.#release?.isFreed ?? false;
  }

  get isCooldown(): boolean {
    const { heldBy, renew } = this.settings;
    return heldBy === "lease" && !renew && this.keepFor() >= this.deadline.timeLeft();
  }

  /** When `maxHold` runs out, on the monotonic clock. */
  get maxHoldEndsAt(): number {
    const { renew, maxHold } = this.settings;
    return renew ? this.#began + maxHold : Infinity;
  }

  /** Whether the lock stays held when its lease ends at `maxHold`, because a callback or a block is going to release it. */
  get outlastsMaxHold(): boolean {
    const { isMaxHoldDefault, heldBy } = this.settings;
    return isMaxHoldDefault && (heldBy === "callback" || this.usingBlock?.getDisposal() !== undefined);
  }

  /** Ends the lock if its deadline has passed, which runs listeners. */
  expireIfDue(timeLeft: number = this.deadline.timeLeft()): void {
    if (timeLeft <= 0 && this.#state === "held") this.lose(this.#renewalTimer.reason);
  }

  /** Milliseconds until the lock ends. It can also expire the lock. */
  timeLeft(): number {
    const timeLeft = this.deadline.timeLeft();
    this.expireIfDue(timeLeft);
    return this.hasEnded ? 0 : Math.max(0, timeLeft);
  }

  usable(): boolean {
    return this.timeLeft() > 0 || (this.#state === "unconfirmed" && !this.#context.isClosed);
  }

  /** Moves the deadline to the response's `timeLeft`, which counts from when the request was sent. */
  #prolong(granted: Instant & { timeLeft: number }): void {
    const life = minusDrift(granted.timeLeft) - (this.settings.margin ?? 0);
    const timeLeft = this.deadline.extend(granted, life);
    const isFirstConfirmation = this.#state === "unconfirmed";
    if (isFirstConfirmation && timeLeft <= 0) {
      this.lose(this.#renewalTimer.reason);
      return;
    }

    this.#changeTo("held");
    if (isFirstConfirmation) this.#renewalTimer.start(timeLeft, granted.timeLeft - life);
  }

  /** Gives the lock of a multi-key call the caller's settings, whose `minHold` and `maxHold` count from now. */
  restart(settings: Settings, fence: number | undefined): void {
    // No quorum has to recognize this claim, because none supports multi-key locks.
    this.claim = { ...this.claim, settings };
    this.settings = settings;
    this.fence = fence;
    this.#began = this.#context.clock.monotonic();
    this.#renewalTimer.start(this.timeLeft(), settings.ttl - minusDrift(settings.ttl));
  }

  /** Most locks are released before their first renewal, so this is created on first use. */
  #getExtender(): LockExtender {
    this.#extender ??= new LockExtender(this.#context, this);
    return this.#extender;
  }

  renew(onLate: OnLate<ExtendReply>): Promise<boolean> {
    this.usingBlock?.weaken();
    return this.#getExtender().renew(onLate);
  }

  cancelRenewal(): void {
    this.#extender?.cancelRenewal();
  }

  /** Lets the lock expire at the end of its TTL. */
  stopRenewing(): void {
    this.#renewalTimer.isStopped = true;
  }

  verify(): Promise<boolean> {
    return this.#getExtender().refresh("verify lock");
  }

  /** Also lengthens the later renewals. */
  async extend(ttl: number): Promise<void> {
    const isHeld = await this.#getExtender().refresh("extend lock", ttl);
    if (!isHeld) return;

    this.ttl = Math.max(this.ttl, ttl);
    this.#renewalTimer.extend(this.deadline.mono);
  }

  /** Prolongs or ends the lock, as the response to an extension requires. An ended lock stays ended. */
  onExtendReply(reply: ExtendReply): void {
    if (!this.usable()) return;

    const { outcome } = reply;
    if (outcome === "held") this.#prolong(reply);
    else if (outcome === "forced") this.lose("taken");
    else if (this.#state === "unconfirmed") this.lose("expired");
    else this.lose(outcome === "busy" ? "taken" : "deleted");
  }

  lose(reason: LostReason): void {
    if (this.hasEnded) return;

    this.lostBecause = reason;
    this.#changeTo("lost", this.createLostError(reason));
  }

  reachMaxHold(): void {
    if (!this.isHeld || !this.outlastsMaxHold) {
      this.lose("max-hold");
      return;
    }

    this.isPastMaxHold = true;
    this.#changeTo("held", this.createLostError("max-hold", KEPT_AFTER_MAX_HOLD));
  }

  /** Tells the holder that `close` was called, but leaves the lock valid, so that the work can finish. */
  stop(): void {
    this.#changeTo(this.#state, this.createLostError("closed"));
  }

  /** Ends the lock without releasing it. */
  handOver(): void {
    this.#changeTo("handed over");
  }

  /** The only way for the state to change. It writes everything before it notifies, because listeners may call any method. */
  #changeTo(state: LockState, loss?: LockLostError): void {
    if (this.hasEnded) return;

    const previous = this.#state;
    const isFirstLoss = loss !== undefined && !this.loss;
    this.#state = state;
    if (isFirstLoss) this.#recordLoss(loss);
    if (this.hasEnded) this.#renewalTimer.cancel();
    // Only a release has to wait for a renewal in flight.
    if (this.hasEnded && state !== "released") this.cancelRenewal();

    this.onChange?.(this, previous);
    if (isFirstLoss && !this.#isLossWithheld) this.#emitLoss(loss);
  }

  #recordLoss(loss: LockLostError): void {
    // An unrenewed lock may be meant to expire. Only a later release shows that its holder still relied on it.
    const mayBeIntended = loss.reason === "expired" && !this.settings.renew;
    this.loss = loss;
    this.#isLossWithheld = mayBeIntended && !this.#context.hasOnEvent;
  }

  /** How much of `minHold` remains, in milliseconds. A release keeps the lock's key for that long. */
  keepFor(): number {
    const { minHold } = this.settings;
    if (minHold === 0) return 0;
    return Math.max(0, Math.ceil(minHold - (this.#context.clock.monotonic() - this.#began)));
  }

  toReleaseRequest(receipt: Receipt, { sendWithResult }: ResultOnRelease): ReleaseRequest {
    const { claim, wasQueued } = this;
    const keepFor = () => this.keepFor();
    return { claim, purpose: "release", wasQueued, address: this.#address, receipt, keepFor, sendWithResult };
  }

  /** Ends the lock, and returns its one release, which the caller has to run. Only the first `onRelease` counts. */
  endForRelease(onRelease?: ResultOnRelease): Release {
    this.expireIfDue();
    this.#changeTo("released");

    // Ending a lock runs the application's listeners, which may have started the release themselves.
    if (this.#release) return this.#release;

    this.#release = new Release(this.#context, this, onRelease);
    if (this.#isLossWithheld) this.#emitLoss(this.lossError());
    return this.#release;
  }

  /** The error to throw from a call that requires a held lock. */
  lossError(): LockLostError {
    if (this.loss) return this.loss;

    // `close` hands over a restored lock that is not confirmed yet.
    const isLeftByClose = this.isRestored && this.isHandedOver && this.#context.isClosed;
    if (!this.hasEnded || isLeftByClose) return this.createLostError("closed");
    return this.createLostError("deleted", `it was already ${this.#state}`);
  }

  createLostError(reason: LostReason, why: string | undefined = this.settings.whyLost?.[reason]): LockLostError {
    const isDeliberate = reason === "closed" || reason === "max-hold";
    return lostError(this.keys.name, reason, { why, cause: !isDeliberate && this.#renewalTimer.failure });
  }

  emit(event: LeaseEvent): void {
    const { emit, clock, hasOnEvent } = this.#context;
    const { keys, token } = this.claim;

    // The default log only prints errors.
    if (hasOnEvent || event.error) {
      emit({ name: keys.name, ms: clock.monotonic() - this.#began, attempts: 1, owner: ownerOf(token), ...event });
    } else if (this.isPastMaxHold && event.type === "renewed") {
      this.#repeatMaxHoldLine();
    }
  }

  #emitLoss(error: LockLostError): void {
    this.emit({ type: "lost", reason: error.reason, error });
  }

  /** A hung job blocks its lock until the process ends, and a single line is easy to miss. */
  #repeatMaxHoldLine(): void {
    this.#renewalsPastMaxHold++;
    if (this.#renewalsPastMaxHold % RENEWALS_PER_REMINDER !== 0) return;

    const { message } = this.createLostError("max-hold", KEPT_AFTER_MAX_HOLD);
    printLine({ kind: "max-hold", name: this.keys.name, message }, this.#context.clock);
  }
}
