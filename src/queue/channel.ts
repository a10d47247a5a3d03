import type { Clock, Timer } from "../api/clock.ts";
import type { LockEvent } from "../api/events.ts";
import type { Transport } from "../api/transport.ts";
import { backendError, classify } from "../redis/failures.ts";
import type { Caller } from "../redis/store.ts";

/** How often a subscriber sends a request although no message came, in milliseconds: a message may get lost. */
export const HEARTBEAT = 1000;

/** How long a shared subscription outlives the last wait, in milliseconds: a new one may need a new connection. */
const LINGER = 30_000;

/** The pause before a subscription is made again that failed twice or missed a message, in milliseconds. */
const RESUBSCRIBE = 10_000;

/** Gets each message, and an empty one when messages may have been lost. */
type Listener = (message: string) => void;

/** The channels on which the callers of one `createLocks` wait for messages. */
export class Channels {
  readonly transport: Transport;
  readonly background: Clock;
  /** By name. Empty in a Worker: there each wait subscribes itself, as promises of another request may never settle. */
  readonly shared: Map<string, Channel> = new Map();
  readonly #emit: ((event: LockEvent) => void) | undefined;
  #isReported = false;

  constructor(transport: Transport, background: Clock, emit: ((event: LockEvent) => void) | undefined) {
    this.transport = transport;
    this.background = background;
    this.#emit = emit;
  }

  /** Adds a listener to a channel. Sends nothing: most callers never have to wait. */
  listen(name: string, listener: Listener): Channel {
    const channel = this.shared.get(name) ?? new Channel(this, name);
    if (this.transport.sharesProcess) this.shared.set(name, channel);
    channel.add(listener);
    return channel;
  }

  /** Emits why no messages come, as callers then wait longer. Once, until a subscription succeeds. */
  report({ keys: { name }, settings: { owner }, began }: Caller, error?: unknown): void {
    if (error && !this.#isReported) {
      const ms = this.background.monotonic() - began;
      const failure = { ...classify(error), server: this.transport.server };
      const reason = backendError(name, "subscribe to notifications for lock", failure);
      this.#emit?.({ type: "failed", name, ms, attempts: 1, owner, during: "acquire", error: reason });
    }
    this.#isReported = !!error;
  }

  close(): void {
    for (const channel of this.shared.values()) channel.close();
  }
}

/** The subscription to one channel, and its listeners. */
export class Channel {
  readonly name: string;
  /** Whether Redis has confirmed the subscription. Until then the waiters poll. */
  isSubscribed = false;
  readonly #channels: Channels;
  readonly #listeners = new Set<Listener>();
  /** Ends the current subscription, also while it is being made. `broken`: closes its connection, too. */
  #unsubscribe: ((broken?: boolean) => void) | undefined;
  /** Whether the last attempt to subscribe failed. */
  #hasFailed = false;
  /** No subscription is made before this time, on the monotonic clock. */
  #retryAt = -Infinity;
  #lingering: Timer | undefined;

  constructor(channels: Channels, name: string) {
    this.#channels = channels;
    this.name = name;
  }

  /** The longest time without a request, in milliseconds. */
  get heartbeat(): number {
    return (this.isSubscribed && this.#channels.transport.wakeups?.interval) || HEARTBEAT;
  }

  add(listener: Listener): void {
    this.#listeners.add(listener);
  }

  delete(listener: Listener): void {
    const { transport, background } = this.#channels;
    if (!this.#listeners.delete(listener) || this.#listeners.size) return;
    if (!transport.sharesProcess || !(this.#unsubscribe || this.#hasFailed)) this.close();
    else this.#lingering ??= background.timer(LINGER, () => this.close());
  }

  /** This caller has to wait: subscribes, unless that is done or under way. */
  subscribe(caller: Caller): void {
    this.#stopLingering();
    if (!this.#unsubscribe && this.#channels.background.monotonic() >= this.#retryAt) this.#open(caller);
  }

  /**
   * A message for this caller did not come: subscribes over a new connection. A failover or a NAT can leave a
   * subscription deaf without closing it, and each later wait would then last until a heartbeat.
   */
  resubscribe(caller: Caller): void {
    const { transport, background } = this.#channels;
    const now = background.monotonic();
    if (!this.isSubscribed || !transport.sharesProcess || now < this.#retryAt) return;
    this.#retryAt = now + RESUBSCRIBE;
    this.#end(true);
    this.#open(caller);
  }

  close(): void {
    this.#stopLingering();
    this.#end();
    this.#hasFailed = false;
    // A listener whose first request is under way may yet subscribe.
    if (!this.#listeners.size) this.#channels.shared.delete(this.name);
  }

  #stopLingering(): void {
    this.#lingering?.cancel();
    this.#lingering = undefined;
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
      (unsubscribe) => {
        if (this.#unsubscribe !== pending) return unsubscribe();
        this.#unsubscribe = unsubscribe;
        this.isSubscribed = true;
        this.#hasFailed = false;
        channels.report(caller);
        // Messages that were published before are lost.
        deliver("");
      },
      (error) => {
        if (this.#unsubscribe !== pending) return;
        this.#end();
        // The first retry comes with the next reply to a waiter, later ones after a pause.
        if (this.#hasFailed) this.#retryAt = channels.background.monotonic() + RESUBSCRIBE;
        this.#hasFailed = true;
        channels.report(caller, error);
      },
    );
  }
}
