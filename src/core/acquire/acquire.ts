// The three ways to acquire a lock. Each loop decides when to try again and how its call ends, and `Acquisition` makes
// the attempts. Times are on the monotonic clock, and durations are in milliseconds.
import { classify, type Failure } from "../../backend/failures.ts";
import type { Attempt } from "../../backend/store.ts";
import { atLeastShortestDelay, backoff } from "../backoff.ts";
import { isRetriedSingleAttempt } from "../settings.ts";
import type { Acquisition } from "./acquisition.ts";
import { type AttemptResult, isReleasedByQuorum, isTokenSpent } from "./attempt-result.ts";
import { timeoutError } from "./timeout-error.ts";

/** How many attempts a call that does not wait makes in quick succession while a quorum's votes are split. */
const MAX_SPLIT_VOTES = 4;

/** The backoff of a single attempt with `maxOutage`. It is steep, because a Worker can only send 50 requests. */
const OUTAGE_RETRY = { min: 250, max: 30_000, factor: 2, jitter: 0.5 };

/**
 * Resolves to the grant, or to `undefined` if `ifAvailable` is set and the lock is held. A call with `skipIfHeld`,
 * `ifAvailable` or `wait: 0` does not wait, and only retries a failure if it has a `maxOutage`.
 */
export function acquire(caller: Acquisition): Promise<Attempt | undefined> {
  if (caller.waits) return caller.run(waitForLock);
  if (isRetriedSingleAttempt(caller.settings)) return caller.run(tryThroughOutage);
  return caller.run(tryOnce);
}

/** Outlasts holders and outages, until `maxAttempts`, `wait` or `maxOutage` runs out. */
async function waitForLock(caller: Acquisition): Promise<Attempt | undefined> {
  const { context, schedule, outage } = caller;
  try {
    for (;;) {
      const result = await caller.attempt();
      if (result.kind === "done") return result.reply;
      if (!caller.hasAttemptsLeft) break;

      const now = context.clock.monotonic();
      if (!schedule.hasTimeToRetry(now, result.failure)) {
        // Even if the call has seen a holder, it is the backend that it gives up on.
        if (schedule.isLimitedByMaxOutage) throw outage.giveUp(schedule);
        break;
      }
      await sleepWhileWaiting(caller, result, now);
    }
  } finally {
    caller.leave();
  }

  return endWithoutGrant(caller);
}

async function sleepWhileWaiting(caller: Acquisition, result: AttemptResult, now: number): Promise<void> {
  const { context, schedule, outage, sleeper } = caller;
  const longestDelay = schedule.untilLastAttempt(now);
  outage.onRetry();

  // A spent token says nothing about the lock, so try a new one immediately.
  if (isTokenSpent(result)) return;

  // The backend is overloaded, so callers must not return together, and a notification must not wake them.
  if (result.failure?.retryAfter) {
    await sleeper.sleep(Math.min(result.failure.retryAfter * (1 + context.clock.random()), longestDelay));
    return;
  }

  // Callers that split a quorum's votes would do so again if they retried together.
  const jitter = isReleasedByQuorum(result) ? 2 * context.clock.random() * schedule.attemptDuration(now) : 0;
  // The store may know when this caller's turn comes. Otherwise, the `retry` option decides.
  const pause = result.reply?.pause ?? Math.min(caller.pause(), caller.longestPause);
  const delay = Math.min(atLeastShortestDelay(pause) + jitter, schedule.untilHolderExpires(now), longestDelay);
  if (delay > 0 && !sleeper.wasWoken) await sleeper.sleepUntilWoken(delay);
}

/** Accepts the first result, except that it repeats a quorum's split vote. */
async function tryOnce(caller: Acquisition): Promise<Attempt | undefined> {
  let result: AttemptResult;
  try {
    for (let votes = 1; ; votes++) {
      result = await caller.attempt();
      if (result.kind === "done") return result.reply;
      if (!caller.hasAttemptsLeft) break;

      const delay = delayBeforeNextVote(caller, result, votes);
      if (delay === undefined) break;
      await caller.sleeper.sleep(delay);
    }
  } finally {
    caller.leave();
  }

  // The lock counts as held, because its holder may be on a server that did not respond. The event says that it may not be.
  if (result.kind === "split") {
    caller.onHeld(result.reply);
    caller.outage.record(splitVoteFailure());
    caller.outage.report();
  }
  return endWithoutGrant(caller);
}

/** Outlasts an outage of up to `maxOutage`, but never a holder or its guarded transaction. */
async function tryThroughOutage(caller: Acquisition): Promise<Attempt | undefined> {
  const { schedule, outage } = caller;
  let splitVotes = 0;
  let mayFindOwnToken = false;
  try {
    for (;;) {
      const result = await caller.attempt();
      if (result.kind === "done") return result.reply;

      // A split vote is an outage here, because its tokens may be left over from callers' failed attempts.
      if (result.kind === "split") {
        outage.record(splitVoteFailure());
        splitVotes++;
      }
      // Until its cleanup arrives, a later attempt could take this grant for a holder.
      if (result.kind === "late") mayFindOwnToken = true;

      if (result.kind === "held" || result.failure?.isBlocked) break;
      if (!caller.hasAttemptsLeft) break;
      await sleepInOutage(caller, result, splitVotes);
    }
  } finally {
    // The rule for `minHold` allows for one `maxOutage`, so the later steps of the call only get the rest.
    if (outage.failure) schedule.carryOverOutageCount();
    caller.leave();
  }

  // If the holder is our own grant, reporting a held lock would skip work that nobody does.
  if (mayFindOwnToken) throw outage.report();
  return endWithoutGrant(caller);
}

/** Rejects if `maxOutage` leaves no time for another attempt. */
async function sleepInOutage(caller: Acquisition, result: AttemptResult, splitVotes: number): Promise<void> {
  const { context, schedule, outage, sleeper } = caller;

  let delay = delayBeforeNextVote(caller, result, splitVotes);
  if (delay === undefined) {
    const now = context.clock.monotonic();
    if (!schedule.hasTimeToRetry(now, result.failure)) throw outage.giveUp(schedule);

    const longestDelay = schedule.untilLastAttempt(now);
    outage.onRetry();
    const retryAfter = result.failure?.retryAfter ?? 0;
    delay = Math.min(retryAfter + backoff(schedule.attempts, context.clock.random(), OUTAGE_RETRY), longestDelay);
  }
  await sleeper.sleep(delay);

  // After a stall, even an attempt with no time left can succeed, and run a scheduled job for a second time.
  if (context.clock.monotonic() >= schedule.endsAt) throw outage.giveUp(schedule);
}

/** Returns `undefined` unless the votes were split, and another vote is worthwhile. */
function delayBeforeNextVote(caller: Acquisition, result: AttemptResult, splitVotes: number): number | undefined {
  if (result.kind !== "split") return undefined;
  if (splitVotes >= MAX_SPLIT_VOTES) return undefined;

  // The attempt itself needs time too, and the pause is a few round trips.
  const { pause = 0 } = result.reply;
  return caller.context.clock.monotonic() + 2 * pause < caller.schedule.endsAt ? pause : undefined;
}

function splitVoteFailure(): Failure {
  return {
    ...classify("the votes were split, and no caller was seen with a majority"),
    hint: "Check that every server of the quorum is running, or let the call wait for the lock",
  };
}

/** Reports a held lock only if a response has shown a holder, and otherwise an outage. */
function endWithoutGrant(caller: Acquisition): undefined {
  const { holder, outage, settings } = caller;
  if (!holder) throw outage.report();
  if (settings.ifAvailable) return undefined;
  throw timeoutError(caller.context, caller, { holder, attempts: caller.requestsSent, outage });
}
