import type { Caller } from "../redis/store.ts";
import { HEARTBEAT } from "./channel.ts";

/**
 * The longest delay for a waiter that is behind others, in milliseconds. It has to keep sending requests because they
 * restore its entry if Redis loses it.
 */
export const LONGEST_PAUSE = 5000;

/** The assumed duration of one holder's turn, in milliseconds: before any turn was observed, and in a fast queue. */
const DEFAULT_TURN = 50;
const SHORT_TURN = 15;

/**
 * The delays between polls for a queued waiter without a subscription. They shrink as its turn approaches, because the
 * lock sits idle until the waiter asks for it.
 */
export class PollingSchedule {
  /** The most that the next delay can exceed a heartbeat by, in milliseconds. It is added to the entry's TTL. */
  next = 0;
  readonly #caller: Caller;
  /** The number of waiters ahead when the caller joined the queue, and at its last poll. */
  #aheadAtFirst: number | undefined;
  #ahead = 0;
  /** When a poll last found that the queue had advanced, on the monotonic clock. */
  #movedAt: number;

  constructor(caller: Caller) {
    this.#caller = caller;
    this.#movedAt = caller.began;
  }

  /** Returns the delay before the next poll. `ahead` is the number of waiters in front, excluding the holder. */
  after(ahead: number, now: number): number {
    const { fair } = this.#caller.settings;
    const longest = fair && ahead ? LONGEST_PAUSE : this.#caller.pause();
    const pause = Math.min(
      fair ? this.#fairDelay(ahead, now) : this.#defaultDelay(ahead, now),
      longest,
      this.next + HEARTBEAT,
    );
    this.next = Math.max(0, Math.ceil(2 * pause) || 0);
    return pause;
  }

  /**
   * A `fair` caller pays for every request while it is queued, so it estimates its turn from the queue's progress so
   * far and sleeps until shortly before then.
   */
  #fairDelay(ahead: number, now: number): number {
    this.#aheadAtFirst ??= ahead;
    const [turns, waited] = [this.#aheadAtFirst - ahead, now - this.#caller.began];
    return (0.7 * ahead || 0.25) * (turns > 0 ? waited / turns : Math.max(DEFAULT_TURN, waited));
  }

  /**
   * Other callers did not opt in to a queue and must not slow it down, so they assume short turns while it advances.
   */
  #defaultDelay(ahead: number, now: number): number {
    if (ahead < this.#ahead) this.#movedAt = now;
    this.#ahead = ahead;
    return Math.max(SHORT_TURN * (ahead + 1), (now - this.#movedAt) / 4);
  }
}
