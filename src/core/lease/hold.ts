// This folder keeps a granted lock: it renews it, reports its loss and releases it.
import type { LockLostError } from "../../api/errors.ts";
import type { SerializedLease } from "../../api/lease.ts";
import type { Signal } from "../../api/signal.ts";
import type { Granted } from "../../backend/store.ts";
import { joinTokens } from "../../protocol/token.ts";
import type { Context, OwnLease } from "../context.ts";
import { LeaseDeadline } from "../deadline.ts";
import { createDeferred, type Deferred } from "../deferred.ts";
import { settleAll } from "../settle-all.ts";
import { type Acquired, HeldLock, type LockState } from "./held-lock.ts";
import type { Release, ResultOnRelease } from "./release.ts";

/**
 * A lease over one or more locks, of which the application's `Lease` is a view. It ends as soon as any of them ends or is
 * kept past `maxHold`. It has no timer and sends nothing: each lock does that, and reports back through one callback.
 *
 * A lease may have thousands of locks, so neither that callback nor a check of the lease visits them all.
 */
export class Hold implements OwnLease {
  readonly context: Context;
  /** In the order in which they were acquired. */
  readonly locks: readonly HeldLock[];
  /** The lock of the caller's first name, whose token, fencing token and settings are the lease's. */
  readonly first: HeldLock;
  /** Only set for a multi-key lock. */
  readonly names: readonly string[] | undefined;
  /** The first loss. Once `close` has stopped the lease, it is set although the lease is still valid. */
  loss: LockLostError | undefined;
  /** The latest deadline of the locks, on the monotonic clock. */
  until: number = -Infinity;
  /** Called when the lease is lost, released or handed over. */
  onEnd: (() => void) | undefined;
  /** Set by `respond` and Web Locks, whose callbacks may return an event stream. */
  acceptsEventStream = false;
  /** Set by `respond` if its work may outlast its callback, so that the callback's end must not release the lock. */
  isLeftToExpire = false;
  readonly #inCallersOrder: readonly HeldLock[];
  #heldLocks = 0;
  /** The lock that has ended the lease. */
  #endedBy: HeldLock | undefined;
  /** No lock expires before this. It is frozen when the lease ends, because a lock may still be renewed afterward. */
  #deadline: LeaseDeadline;
  /** Whether a lock's deadline has moved since the earliest one was determined. */
  #isDeadlineStale = false;
  #controller: AbortController | undefined;
  #abortReason: Error | undefined;
  #settled: Deferred<void> | undefined;
  #givenUp: Deferred<unknown> | undefined;

  constructor(context: Context, locks: readonly HeldLock[], inCallersOrder: readonly HeldLock[] = locks) {
    this.context = context;
    this.locks = locks;
    this.first = inCallersOrder[0] as HeldLock;
    this.names = locks.length > 1 ? inCallersOrder.map(({ keys }) => keys.name) : undefined;
    this.#inCallersOrder = inCallersOrder;
    this.#deadline = new LeaseDeadline(context.clock, Infinity);

    for (const lock of locks) {
      lock.onChange = this.#onChange;
      this.#onChange(lock, "unconfirmed");
    }
    this.#isDeadlineStale = false;
  }

  static granted(context: Context, acquired: Acquired, grant: Granted): Hold {
    return new Hold(context, [HeldLock.granted(context, acquired, grant)]);
  }

  get hasEnded(): boolean {
    return this.#endedBy !== undefined;
  }

  /** Whether it was restored, and the backend has yet to confirm some of its locks. */
  get isUnconfirmed(): boolean {
    return !this.hasEnded && this.#heldLocks < this.locks.length;
  }

  get isFreed(): boolean {
    return this.locks.every((lock) => lock.isFreed);
  }

  /** Writes everything before it notifies, because listeners may call any method. */
  readonly #onChange = (lock: HeldLock, previous: LockState): void => {
    const isFirstLoss = lock.loss !== undefined && !this.loss;
    const endsLease = !this.hasEnded && (lock.hasEnded || lock.isPastMaxHold);
    this.loss ??= lock.loss;
    this.#abortReason ??= lock.loss;
    this.#trackDeadline(lock);
    if (lock.isHeld && previous !== "held") this.#addHeldLock(lock);
    if (!lock.isHeld && previous === "held") this.#removeHeldLock(lock);

    if (endsLease) this.#endWith(lock);
    if (isFirstLoss) this.#abortSignal();
  };

  /** After the wall clock is set back, even a renewal can move a deadline on that clock backward. */
  #trackDeadline({ deadline }: HeldLock): void {
    this.until = Math.max(this.until, deadline.mono);
    if (this.hasEnded) return;

    this.#deadline.limitTo(deadline);
    this.#isDeadlineStale = true;
  }

  /** `close` knows a lease for as long as any of its locks is held. */
  #addHeldLock(lock: HeldLock): void {
    const { holds, localHolders, clock } = this.context;
    const now = clock.monotonic();
    if (this.#heldLocks === 0) holds.add(this, now);
    this.#heldLocks++;
    localHolders.add(lock, now);
  }

  #removeHeldLock(lock: HeldLock): void {
    const { holds, localHolders } = this.context;
    this.#heldLocks--;
    localHolders.delete(lock);
    if (this.#heldLocks > 0) return;

    holds.delete(this);
    this.#settled?.resolve();
  }

  #endWith(lock: HeldLock): void {
    this.#updateDeadline();
    this.#endedBy = lock;
    // The others then expire within one TTL. If this lock is kept, each of them will be too when it reaches `maxHold`.
    if (!lock.isPastMaxHold) for (const other of this.locks) other.stopRenewing();
    this.onEnd?.();
  }

  #updateDeadline(): LeaseDeadline {
    if (this.#isDeadlineStale) {
      this.#isDeadlineStale = false;
      this.#deadline = new LeaseDeadline(this.context.clock, Infinity);
      for (const { deadline } of this.locks) this.#deadline.limitTo(deadline);
    }
    return this.#deadline;
  }

  /** Ends the lease if its deadline has passed, because timers are late when the event loop was blocked. */
  #expireIfDue(): void {
    if (this.hasEnded || this.#heldLocks === 0) return;
    if (this.#deadline.timeLeft() > 0) return;

    for (const lock of this.locks) lock.expireIfDue();
    this.#updateDeadline();
  }

  isHeld(): boolean {
    this.#expireIfDue();
    return !this.hasEnded && !this.isUnconfirmed;
  }

  /** Milliseconds until the lease ends. */
  timeLeft(): number {
    const timeLeft = this.#updateDeadline().timeLeft();
    if (timeLeft <= 0) this.#expireIfDue();
    return this.hasEnded ? 0 : Math.max(0, timeLeft);
  }

  /** Whether a request can still succeed, because the lease is held or was restored and is not confirmed yet. */
  usable(): boolean {
    return this.isHeld() || (this.isUnconfirmed && !this.context.isClosed);
  }

  signal(): Signal {
    this.#expireIfDue();
    this.#controller ??= new AbortController();
    if (this.#abortReason) this.#controller.abort(this.#abortReason);
    return this.#controller.signal;
  }

  /** Aborts the signal although the lease is not lost. Does nothing once it has ended. */
  abort(reason: Error): void {
    this.#expireIfDue();
    if (this.hasEnded) return;

    this.#abortReason ??= reason;
    this.#abortSignal();
  }

  #abortSignal(): void {
    try {
      this.#controller?.abort(this.#abortReason);
    } catch {
      // Older versions of workerd throw if the controller belongs to another request.
    }
  }

  /** The deadline, in milliseconds since the epoch. */
  expiresAt(): number {
    return Math.floor(this.context.clock.now() + this.#updateDeadline().timeLeft());
  }

  /** The error to throw from a call that requires a held lease. */
  lossError(): LockLostError {
    return (this.#endedBy ?? this.first).lossError();
  }

  verify(): Promise<boolean> {
    return this.#refresh((lock) => lock.verify());
  }

  /** Resolves to `expiresAt()`, and rejects if the lease has ended. */
  async extend(ttl: number): Promise<number> {
    this.context.store.check?.({ ttl });
    const isHeld = await this.#refresh((lock) => lock.extend(ttl));
    if (!isHeld) throw this.lossError();
    return this.expiresAt();
  }

  /** Resolves to whether the lease is still held once all locks have their response. */
  async #refresh(request: (lock: HeldLock) => Promise<unknown>): Promise<boolean> {
    // The locks that remain of a lost lease must not be prolonged.
    if (!this.usable()) return false;

    await settleAll(this.locks.map(request)).catch((error) => {
      // The loss of one name says more than the failure of another.
      if (!this.names || !this.hasEnded) throw error;
    });
    return this.isHeld();
  }

  /** Ends the lease without releasing its locks. */
  handOver(): SerializedLease {
    for (const lock of this.locks) lock.handOver();
    this.#givenUp?.resolve(undefined);

    const { keys, claim, fence, ttl, settings } = this.first;
    const fair = !!settings.fair || this.locks.some(({ wasQueued }) => wasQueued);
    const lease = { name: keys.name, token: claim.token, fence, ttl, minHold: this.first.keepFor(), fair };
    if (!this.names) return lease;
    return {
      ...lease,
      names: [...this.names],
      token: joinTokens(this.#inCallersOrder.map((lock) => lock.claim.token)),
    };
  }

  /** Retries until the backend responds or the deadline passes. Resolves to whether every lock was still held. */
  release(): Promise<boolean> {
    return this.#releaseAll(
      (release) => release.run(),
      (results) => results.every(Boolean),
    );
  }

  /** Resolves to the error if the lease was lost. Never rejects, and waits for only one command timeout in an outage. */
  releaseQuietly(onRelease?: ResultOnRelease): Promise<LockLostError | undefined> {
    return this.#releaseAll(
      (release) => release.runQuietly(),
      (losses) => this.loss ?? losses.find(Boolean),
      onRelease,
    );
  }

  #releaseAll<T>(
    run: (release: Release) => Promise<T>,
    combine: (results: T[]) => T,
    onRelease?: ResultOnRelease,
  ): Promise<T> {
    const releases = this.locks.map((lock) => lock.endForRelease(onRelease));
    this.#givenUp?.resolve(Promise.all(releases.map((release) => release.finished())));

    // Every call would pay for another `await` here.
    if (!this.names) return run(releases[0] as Release);
    return settleAll(releases.map(run)).then(combine);
  }

  /** Resolves once the holder has handed the lease over, or its release has settled. */
  givenUp(): Promise<unknown> {
    this.#givenUp ??= createDeferred();
    return this.#givenUp.promise;
  }

  /** Resolves once none of the locks is held. */
  settled(): Promise<unknown> {
    if (this.#heldLocks === 0) return Promise.resolve();

    this.#settled ??= createDeferred();
    return this.#settled.promise;
  }

  onDropped(): void {
    for (const lock of this.locks) this.context.localHolders.delete(lock);
  }

  stop(): void {
    // No work has started under it.
    if (this.isUnconfirmed) this.handOver();
    for (const lock of this.locks) lock.stop();
  }

  end(): void {
    for (const lock of this.locks) lock.lose("closed");
  }
}
