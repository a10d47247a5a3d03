// Times are on the monotonic clock, and durations are in milliseconds.
import type { AcquireStrategy, Busy, Done, PollingPolicy } from "../../backend/store.ts";
import type { Keys } from "../../protocol/keys.ts";
import { addJitter, atLeastShortestDelay, DEFAULT_RETRY } from "../backoff.ts";
import type { Context } from "../context.ts";
import { delayAfterAttempt, type Settings } from "../settings.ts";
import { NOT_SPREAD, spreadDelay, spreadsPolls } from "./spread.ts";
import type { Wait } from "./wait.ts";
import type { WaitBudget } from "./wait-budget.ts";

/** One caller's wait for one lock. */
export interface WaitingCall {
  readonly context: Context;
  readonly keys: Keys;
  readonly settings: Settings;
  readonly budget: WaitBudget;
  readonly wait: Wait;
}

export interface PollOptions {
  /** Limits the delay that `retry` asks for. */
  longestPause?: number;
  /** The names for which the call was the first after a hold of its instance. Only its start can tell. */
  claimedGaps?: readonly Keys[];
}

/** Decides how long a caller sleeps between two attempts, and which polls it can omit. */
export class PollDelays implements PollingPolicy {
  readonly #call: WaitingCall;
  readonly #longestPause: number;
  /** Whether the call looks like that of a pool's worker. Any other must not stay behind its instance's loop. */
  readonly #followsOwnHold: boolean;

  constructor(call: WaitingCall, { longestPause = Infinity, claimedGaps }: PollOptions) {
    const { context, keys, budget } = call;
    this.#call = call;
    this.#longestPause = longestPause;
    this.#followsOwnHold = claimedGaps?.includes(keys) ?? context.localHolders.claimGap(keys.lock, budget.calledAt);
  }

  /**
   * Sleeps for one delay, or for several while this instance holds the lock itself. A notification ends the sleep. `busy`
   * is the last attempt's outcome, if that has found the lock held.
   */
  async sleep(strategy: AcquireStrategy<Done>, busy: Busy | undefined, now: number): Promise<void> {
    const { context, budget, wait } = this.#call;
    const jitter = this.#chooseJitter(strategy, now);

    for (let from = now; ;) {
      // The strategy may know when this caller's turn comes.
      const wantedPause = busy?.pause ?? Math.min(this.pause(), strategy.longestPause ?? Infinity);
      const pause = atLeastShortestDelay(wantedPause) + jitter;
      const longestPause = this.#untilRequiredAttempt(from);
      const delay = Math.min(pause, longestPause);
      if (delay <= 0 || wait.wasWoken) return;
      await wait.sleepUntilWoken(delay);

      // A timer can fire early or late, so both its delay and the clock have to be short of that attempt.
      const wokeAt = context.clock.monotonic();
      if (Math.max(pause, wokeAt - from) >= longestPause) return;
      if (this.#claimPoll(busy, wokeAt)) return;

      budget.omitAttempt();
      from = wokeAt;
    }
  }

  /** Callers that split a quorum's votes would do so again if they retried together. */
  #chooseJitter(strategy: AcquireStrategy<Done>, now: number): number {
    const { context, budget } = this.#call;
    return strategy.hasReleased?.() ? 2 * context.clock.random() * budget.attemptDuration(now) : 0;
  }

  /** The last attempt, and the one at the holder's expiry, are never later than this and never omitted. */
  #untilRequiredAttempt(now: number): number {
    const { budget } = this.#call;
    // A renewing holder's expiry passes again and again, which would use up a Worker's subrequests.
    const untilExpiry = this.spreadDelay() === NOT_SPREAD ? budget.untilHolderExpires(now) : Infinity;
    return Math.min(untilExpiry, budget.untilLastAttempt(now));
  }

  /** Returns whether the poll that is due now has to be sent. */
  #claimPoll(busy: Busy | undefined, now: number): boolean {
    if (!busy?.isPlainPoll || !this.#mayOmitPolls) return true;

    const { context, keys } = this.#call;
    return context.localHolders.claimPoll(keys.lock, now, { yieldsToLoop: this.yieldsToLoop() });
  }

  /** A caller that has chosen its own delays, or that counts requests or responses, gets every poll. */
  get #mayOmitPolls(): boolean {
    const { retry, maxAttempts, maxOutage } = this.#call.settings;
    return retry === DEFAULT_RETRY && maxAttempts === Infinity && maxOutage === undefined;
  }

  pause(): number {
    const delay = this.#askRetry();
    const spread = this.spreadDelay();
    if (spread === NOT_SPREAD) return Math.min(delay, this.#longestPause);

    return Math.min(Math.max(delay, addJitter(spread, this.#call.context.clock.random())), this.#longestPause);
  }

  #askRetry(): number {
    const { context, settings, budget, wait } = this.#call;
    try {
      return delayAfterAttempt(budget.attempts, settings, context.clock);
    } catch (error) {
      // A strategy calls this within an attempt, where an error of `retry` would count as the backend's.
      wait.cancellation.cancel(error);
      return 0;
    }
  }

  spreadDelay(): number {
    const { context, settings, budget } = this.#call;
    if (!spreadsPolls(context.store, settings)) return NOT_SPREAD;
    return spreadDelay(budget.measureProgress(context.clock.monotonic()));
  }

  continuesLoop({ lock }: Keys): boolean {
    const { context, settings, budget } = this.#call;
    return context.localHolders.continuesLoop(lock, settings, budget.calledAt);
  }

  /** The workers of one process would pay for a handover at every release, although it gains them nothing. */
  yieldsToLoop(): boolean {
    if (!this.#followsOwnHold) return false;

    const { context, keys, budget } = this.#call;
    const now = context.clock.monotonic();
    return budget.isPatient(now) && context.localHolders.isHeldByLoop(keys.lock, now);
  }
}
