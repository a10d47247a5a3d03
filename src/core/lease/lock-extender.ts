import type { Claim, ExtendReply, OnLate } from "../../backend/store.ts";
import type { Context } from "../context.ts";
import type { LeaseDeadline } from "../deadline.ts";
import { Cancellation, interruptedError } from "../send/cancellation.ts";
import type { HedgedSender } from "../send/hedged-sender.ts";
import { NO_RETRIES, type RetryLimits, withRetries } from "../send/retry.ts";
import { SerialQueue } from "./serial-queue.ts";
import { UnconfirmedExtensions } from "./unconfirmed-extensions.ts";

/** What the extender needs from its lock. */
interface Extendable {
  readonly claim: Claim;
  readonly fence: number | undefined;
  readonly ttl: number;
  readonly serialQueue: SerialQueue;
  readonly sender: HedgedSender;
  readonly deadline: Readonly<Pick<LeaseDeadline, "mono">>;
  /** Whether the backend has confirmed the lock, and it has not ended since. */
  readonly isHeld: boolean;
  timeLeft(): number;
  usable(): boolean;
  onExtendReply(reply: ExtendReply): void;
}

/**
 * The requests of one lock before its release: renewals, `extend`, and the checks of `verify`. It decides their order
 * and whether a response may count, but only the lock changes its own state. Each resolves to whether the lock is held.
 */
export class LockExtender {
  readonly #context: Context;
  readonly #lock: Extendable;
  /** Lets one check at a time join the lock's requests, so that a renewal never waits for more than one. */
  readonly #checks: SerialQueue;
  readonly #unconfirmed: UnconfirmedExtensions = new UnconfirmedExtensions();
  readonly #renewalCancellation: Cancellation = new Cancellation();

  constructor(context: Context, lock: Extendable) {
    this.#context = context;
    this.#lock = lock;
    this.#checks = new SerialQueue(lock.claim.settings.commandTimeout);
  }

  /** Sends a single request without retries, because the next renewal is the retry. */
  renew(onLate: OnLate<ExtendReply>): Promise<boolean> {
    const lock = this.#lock;
    const limits = {
      clock: this.#context.background,
      commandTimeout: Math.min(lock.claim.settings.commandTimeout, lock.ttl / 3),
      until: NO_RETRIES,
      usefulUntil: lock.deadline.mono,
      cancellation: this.#renewalCancellation,
      sender: lock.sender,
    };

    // With a short TTL, the timeout of an unanswered `verify` or `extend` would outlast the lock.
    const send = () => this.#sendRefresh("renew lock", lock.ttl, limits, onLate);
    return lock.serialQueue.run(limits.clock, send, lock.ttl / 3);
  }

  /** Stops waiting for the renewal in flight, once the lock has ended. */
  cancelRenewal(): void {
    this.#renewalCancellation.cancel(interruptedError());
  }

  /** Extends the lock, or without a TTL only checks that it is held. */
  refresh(verb: string, ttl?: number): Promise<boolean> {
    const { clock } = this.#context;
    const { commandTimeout } = this.#lock.claim.settings;
    const send = () => this.#lock.serialQueue.run(clock, () => this.#sendRefresh(verb, ttl, { clock, commandTimeout }));
    if (ttl !== undefined) return send();

    return this.#checks.run(clock, send);
  }

  async #sendRefresh(
    verb: string,
    ttl: number | undefined,
    limits: Omit<RetryLimits, "store" | "name">,
    onLate?: OnLate<ExtendReply>,
  ): Promise<boolean> {
    if (!this.#lock.usable()) return false;

    const { store } = this.#context;
    const { claim, fence } = this.#lock;
    const request = { claim, ttl, fence, isActive: () => this.#lock.usable(), onLate };
    const isExtension = ttl !== undefined;
    let reply: ExtendReply;
    if (isExtension) this.#unconfirmed.begin(ttl);
    try {
      reply = await withRetries({ store, name: claim.keys.name, ...limits }, verb, (send) =>
        store.extend(request, send),
      );
    } finally {
      if (isExtension) this.#unconfirmed.end();
    }

    if (isExtension) this.#onExtensionConfirmed(reply, ttl);
    else this.#onCheckReply(reply);
    return this.#lock.timeLeft() > 0;
  }

  #onExtensionConfirmed(reply: ExtendReply, ttl: number): void {
    this.#unconfirmed.confirm(ttl);
    this.#lock.onExtendReply(reply);
  }

  /**
   * A check only reads, so it can see our own extension before a replica has it, and a failover could undo that expiry.
   * An expiry that is too late to be ours comes from another process.
   */
  #onCheckReply(reply: ExtendReply): void {
    const wouldProlong = this.#lock.isHeld && reply.outcome === "held";
    if (wouldProlong && reply.timeLeft <= this.#unconfirmed.longestTtl) return;
    this.#lock.onExtendReply(reply);
  }
}
