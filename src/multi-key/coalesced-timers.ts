// Keeps the locks of one call in step, so that an adapter can send their renewals and retries in one request.
import type { Clock, Timer } from "../api/clock.ts";
import type { LockStore } from "../backend/store.ts";
import { MAX_TIMER_SLACK, timerSlack } from "../backend/timer-slack.ts";
import type { Context } from "../core/context.ts";

interface TimerGroup {
  /** On the monotonic clock. */
  dueAt: number;
  callbacks: Set<() => void>;
  timer: Timer;
}

/** A clock on which timers that are due at nearly the same time fire together, and draw the same jitter. */
class CoalescingClock implements Clock {
  readonly #clock: Clock;
  readonly #groups = new Set<TimerGroup>();
  #jitter = { value: 0, drawnAt: -Infinity };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  now(): number {
    return this.#clock.now();
  }

  monotonic(): number {
    return this.#clock.monotonic();
  }

  randomBytes(length: number): Uint8Array {
    return this.#clock.randomBytes(length);
  }

  random(): number {
    const now = this.monotonic();
    if (now - this.#jitter.drawnAt > MAX_TIMER_SLACK) this.#jitter = { value: this.#clock.random(), drawnAt: now };
    return this.#jitter.value;
  }

  timer(ms: number, callback: () => void): Timer {
    const group = this.#findGroup(ms) ?? this.#startGroup(ms);
    // The same function may be scheduled twice.
    const fire = () => callback();
    group.callbacks.add(fire);
    return { cancel: () => this.#leaveGroup(group, fire), unref: () => group.timer.unref() };
  }

  /** A timer may fire a little early, but never late, because it may be the one that aborts a signal. */
  #findGroup(ms: number): TimerGroup | undefined {
    const dueAt = this.monotonic() + ms;
    for (const group of this.#groups) {
      if (group.dueAt <= dueAt && group.dueAt >= dueAt - timerSlack(ms)) return group;
    }
    return undefined;
  }

  #startGroup(ms: number): TimerGroup {
    const dueAt = this.monotonic() + ms;
    const timer = this.#clock.timer(ms, () => {
      this.#groups.delete(group);
      for (const fire of group.callbacks) fire();
    });
    const group: TimerGroup = { dueAt, callbacks: new Set(), timer };
    this.#groups.add(group);
    return group;
  }

  #leaveGroup(group: TimerGroup, fire: () => void): void {
    group.callbacks.delete(fire);
    if (group.callbacks.size > 0) return;

    group.timer.cancel();
    this.#groups.delete(group);
  }
}

/** Returns the context for one call. */
export function withCoalescedTimers<Store extends LockStore>(context: Context<Store>): Context<Store> {
  return {
    ...context,
    clock: new CoalescingClock(context.clock),
    background: new CoalescingClock(context.background),
    // `close` changes these two.
    get closing() {
      return context.closing;
    },
    get isClosed() {
      return context.isClosed;
    },
  };
}
