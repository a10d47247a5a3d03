import type { Caller } from "../redis/store.ts";
import { HEARTBEAT } from "./channel.ts";

/** The longest pause of a waiter behind others, in milliseconds: each request restores a place that Redis has lost. */
export const LONGEST_PAUSE = 5000;

/** How long a turn takes if nothing is known, and a quick turn, in milliseconds. */
const DEFAULT_TURN = 50;
const SHORT_TURN = 15;

/** The pauses of a waiter that polls: shorter near its turn, as the lock is idle until it asks. */
export class PollingSchedule {
  /** The most by which the next pause exceeds a heartbeat, in milliseconds: the place has to last for that much longer. */
  next = 0;
  readonly #caller: Caller;
  /** How many waiters were ahead when it joined, and at its last poll. */
  #aheadAtFirst: number | undefined;
  #ahead = 0;
  /** When a poll last found that the line had moved, on the monotonic clock. */
  #movedAt: number;

  constructor(caller: Caller) {
    this.#caller = caller;
    this.#movedAt = caller.began;
  }

  /** The pause with so many waiters ahead, not counting the holder. */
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

  /** A `fair` caller pays for every request in line: it sleeps until a little before its turn, by the turns so far. */
  #fairDelay(ahead: number, now: number): number {
    this.#aheadAtFirst ??= ahead;
    const [turns, waited] = [this.#aheadAtFirst - ahead, now - this.#caller.began];
    return (0.7 * ahead || 0.25) * (turns > 0 ? waited / turns : Math.max(DEFAULT_TURN, waited));
  }

  /** Other callers did not ask for a line, and must not slow it down: they expect quick turns while it moves. */
  #defaultDelay(ahead: number, now: number): number {
    if (ahead < this.#ahead) this.#movedAt = now;
    this.#ahead = ahead;
    return Math.max(SHORT_TURN * (ahead + 1), (now - this.#movedAt) / 4);
  }
}
