import type { Caller } from "../backend/store.ts";
import { HEARTBEAT_INTERVAL } from "./channel.ts";

/**
 * The longest delay for a waiter that is behind others, in milliseconds. It has to keep sending requests because they
 * restore its entry if Redis loses it.
 */
export const LONGEST_PAUSE = 5000;

/** The assumed duration of one holder's turn, in milliseconds: before any turn was observed, and in a fast queue. */
const DEFAULT_TURN = 80;
const SHORT_TURN = 15;

/** How long a `fair` caller sleeps, in estimated turns. Both are below 1, so that it polls before its turn comes. */
const TURNS_PER_WAITER_AHEAD = 0.7;
const TURNS_WHEN_FIRST = 0.25;

/**
 * How much the estimated turn may grow with one observation. One slow holder says little about the next, and waiters
 * that overestimate sleep through their turns, which makes the queue look even slower to those behind them.
 */
const MAX_GROWTH = 1.5;

/**
 * In a slow queue, a waiter sleeps for this part of the time that it expects to wait, but for at most a second, or a
 * Worker's spread delay.
 */
const PART_OF_EXPECTED_WAIT = 1 / 4;
const LONGEST_SLOW_PAUSE = 1000;

/**
 * The part of each observed turn that is added to the proven turn. A waiter needs a dozen observations to trust a slow
 * pace fully, because the lock sits idle if the queue speeds up while it sleeps.
 */
const WEIGHT_OF_TURN = 1 / 12;

/**
 * The delays between polls for a queued waiter without a subscription. They shrink as its turn approaches, because the
 * lock sits idle until the waiter asks for it.
 */
export class PollingSchedule {
  /** The most that the next delay can exceed a heartbeat by, in milliseconds. It is added to the entry's TTL. */
  next = 0;
  readonly #caller: Caller;
  /** The number of waiters ahead at the last poll. */
  #ahead = 0;
  /** When a poll last found that the queue had advanced, on the monotonic clock. */
  #movedAt: number;
  /** The estimated duration of a turn, in milliseconds. */
  #turn = DEFAULT_TURN;
  /** A more cautious estimate, in milliseconds. Slow turns raise it gradually, and one fast turn lowers it at once. */
  #provenTurn = 0;
  /** The queue of a semaphore advances by up to `limit` waiters in one turn. */
  readonly #shortestTurn: number;

  constructor(caller: Caller) {
    this.#caller = caller;
    this.#movedAt = caller.began;
    const { limit } = caller.settings;
    this.#shortestTurn = limit < Infinity ? SHORT_TURN / limit : SHORT_TURN;
  }

  /** Returns the delay before the next poll. `ahead` is the number of waiters in front, excluding the holder. */
  after(ahead: number, now: number): number {
    const { fair } = this.#caller.settings;
    this.#observe(ahead, now);

    // A `fair` caller pays for every request while it is queued, so it sleeps until shortly before its estimated turn.
    // Other callers did not opt in to a queue and must not slow it down, so they assume short turns.
    const shortTurn = Math.max(this.#shortestTurn, Math.min(SHORT_TURN, this.#turn / 2));
    const turnsToSleep = ahead > 0 ? TURNS_PER_WAITER_AHEAD * ahead : TURNS_WHEN_FIRST;
    const untilTurn = fair ? turnsToSleep * this.#turn : SHORT_TURN + shortTurn * ahead;

    const backoff = (now - this.#movedAt) / 4;
    const longest = fair && ahead ? LONGEST_PAUSE : this.#caller.polling.pause();
    const wanted = Math.max(untilTurn, backoff, this.#pauseInSlowQueue(now));
    const pause = Math.min(wanted, longest, this.next + HEARTBEAT_INTERVAL);

    this.next = Math.max(0, Math.ceil(2 * pause) || 0);
    return pause;
  }

  /** If turns are long, a waiter that assumes short ones uses up a Worker's subrequests. This delay saves them. */
  #pauseInSlowQueue(now: number): number {
    const { calledAt, settings, polling } = this.#caller;
    const untilServed = (this.#ahead + 1) * this.#provenTurn;
    const untilTimeout = calledAt + settings.wait - now;

    // The delay also shrinks toward the timeout. If the queue speeds up then, a long sleep makes its waiters time out.
    const expectedWait = Math.min(untilServed, untilTimeout);
    return Math.min(PART_OF_EXPECTED_WAIT * expectedWait, Math.max(LONGEST_SLOW_PAUSE, polling.spreadDelay()));
  }

  #observe(ahead: number, now: number): void {
    const turns = this.#ahead - ahead;
    this.#ahead = ahead;
    if (turns <= 0) return;

    const lastTurn = (now - this.#movedAt) / turns;
    this.#turn = Math.max(this.#shortestTurn, Math.min(lastTurn, MAX_GROWTH * this.#turn));
    this.#provenTurn = Math.min(lastTurn, this.#provenTurn + WEIGHT_OF_TURN * lastTurn);
    this.#movedAt = now;
  }
}
