import type { Clock, Timer } from "../api/clock.ts";
import type { LockEvent } from "../api/events.ts";
import type { Transport } from "../api/transport.ts";
import { backendError, classifyForTransport } from "../backend/backend-error.ts";
import type { Caller } from "../backend/store.ts";
import { emitFailure } from "../core/failed-event.ts";
import { withErrorsIgnored } from "../core/ignore-errors.ts";

/** How often a subscriber sends a request without being notified, in milliseconds, because messages can be lost. */
export const HEARTBEAT_INTERVAL = 1000;

/**
 * How long a shared subscription stays open after the last wait, in milliseconds. Subscribing again may require a new
 * connection.
 */
const LINGER_TIME = 30_000;

/** The delay before resubscribing after repeated failures or missed messages, in milliseconds. */
const RESUBSCRIBE_DELAY = 10_000;

/** Receives every message, and an empty string when messages may have been lost. */
type Listener = (message: string) => void;

/** The pub/sub channels of one `createLocks` instance. */
export class Channels {
  readonly transport: Transport;
  readonly background: Clock;
  /**
   * The shared channels, by name. Empty in a Worker, where each wait has its own subscription because another request's
   * promises may never settle.
   */
  readonly shared: Map<string, Channel> = new Map();
  readonly #emit: (event: LockEvent) => void;
  #isReported = false;

  constructor(transport: Transport, background: Clock, emit: (event: LockEvent) => void) {
    this.transport = transport;
    this.background = background;
    this.#emit = emit;
  }

  /** Adds a listener to a channel. Does not subscribe yet, because most callers never have to wait. */
  listen(name: string, listener: Listener): Channel {
    const channel = this.shared.get(name) ?? new Channel(this, name);
    if (this.transport.sharesProcess) this.shared.set(name, channel);
    channel.add(listener);
    return channel;
  }

  /**
   * Emits a `failed` event when subscribing fails, because waits then take longer. Further failures are not reported
   * until a subscription succeeds.
   */
  report(caller: Caller, error?: unknown): void {
    if (error && !this.#isReported) this.#emitFailure(caller, error);
    this.#isReported = !!error;
  }

  #emitFailure(caller: Caller, cause: unknown): void {
    const failure = classifyForTransport(this.transport, cause);
    const error = backendError(this, caller.keys.name, "subscribe to notifications for lock", failure);
    emitFailure({ emit: this.#emit, clock: this.background }, caller, {
      during: "acquire",
      error,
      since: caller.calledAt,
    });
  }

  close(): void {
    for (const channel of this.shared.values()) channel.close();
  }
}

/** The subscription to one channel, and its listeners. */
export class Channel {
  readonly name: string;
  /** Whether Redis has confirmed the subscription. Waiters poll until it has. */
  isSubscribed = false;
  readonly #channels: Channels;
  readonly #listeners = new Set<Listener>();
  /** Ends the current subscription, even a pending one. If `broken` is set, also closes its connection. */
  #unsubscribe: ((broken?: boolean) => void) | undefined;
  /** Whether the last attempt to subscribe failed. */
  #hasFailed = false;
  /** The earliest time to subscribe again, on the monotonic clock. */
  #retryAt = -Infinity;
  #lingerTimer: Timer | undefined;

  constructor(channels: Channels, name: string) {
    this.#channels = channels;
    this.name = name;
  }

  /** The maximum interval between requests, in milliseconds. */
  get heartbeat(): number {
    return (this.isSubscribed && this.#channels.transport.wakeups?.interval) || HEARTBEAT_INTERVAL;
  }

  add(listener: Listener): void {
    this.#listeners.add(listener);
  }

  delete(listener: Listener): void {
    const { transport, background } = this.#channels;
    if (!this.#listeners.delete(listener) || this.#listeners.size) return;

    if (!transport.sharesProcess || !(this.#unsubscribe || this.#hasFailed)) this.close();
    else this.#lingerTimer ??= background.timer(LINGER_TIME, () => this.close());
  }

  /** Subscribes when a caller has to wait, unless a subscription is already active or pending. */
  subscribe(caller: Caller): void {
    this.#stopLingering();
    if (!this.#unsubscribe && this.#channels.background.monotonic() >= this.#retryAt) this.#open(caller);
  }

  /**
   * Subscribes on a new connection after an expected message did not arrive. A failover or a NAT can silently break a
   * subscription, and every later wait would then last until the next heartbeat.
   */
  resubscribe(caller: Caller): void {
    const { transport, background } = this.#channels;
    const now = background.monotonic();
    if (!this.isSubscribed || !transport.sharesProcess || now < this.#retryAt) return;

    this.#retryAt = now + RESUBSCRIBE_DELAY;
    this.#end(true);
    this.#open(caller);
  }

  close(): void {
    this.#stopLingering();
    this.#end();
    this.#hasFailed = false;
    // A listener whose first request is still in flight may subscribe later.
    if (!this.#listeners.size) this.#channels.shared.delete(this.name);
  }

  #stopLingering(): void {
    this.#lingerTimer?.cancel();
    this.#lingerTimer = undefined;
  }

  #end(broken?: boolean): void {
    this.#unsubscribe?.(broken);
    this.#unsubscribe = undefined;
    this.isSubscribed = false;
  }

  #open(caller: Caller): void {
    const channels = this.#channels;
    const pending = () => {};
    this.#unsubscribe = pending;

    const deliver: Listener = (message) => {
      for (const listener of this.#listeners) listener(message);
    };

    channels.transport.wakeups?.listen(this.name, deliver, caller.keys.lock).then(
      (stop) => {
        // A custom adapter's function may throw or reject, which must not cost a waiter its lock or crash the process.
        const unsubscribe = withErrorsIgnored(stop);
        if (this.#unsubscribe !== pending) return unsubscribe();

        this.#unsubscribe = unsubscribe;
        this.isSubscribed = true;
        this.#hasFailed = false;
        channels.report(caller);
        // Any message published before the subscription was confirmed is lost.
        deliver("");
      },
      (error) => {
        if (this.#unsubscribe !== pending) return;
        this.#end();

        // After one failure, subscribe again with a waiter's next response. After more, also wait for
        // `RESUBSCRIBE_DELAY`.
        if (this.#hasFailed) this.#retryAt = channels.background.monotonic() + RESUBSCRIBE_DELAY;
        this.#hasFailed = true;
        channels.report(caller, error);
      },
    );
  }
}
