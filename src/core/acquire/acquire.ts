// This folder waits until a lock is granted. Each of the three loops here decides when to try again and how its call
// ends, and `Acquisition` makes the attempts. Times are on the monotonic clock, and durations are in milliseconds.
import type { Failure } from "../../backend/failures.ts";
import type { Done, Granted } from "../../backend/store.ts";
import { backoff } from "../backoff.ts";
import { isRetriedSingleAttempt } from "../settings.ts";
import { type Acquisition, type AttemptResult, isTokenSpent } from "./acquisition.ts";

/** How many attempts a call that does not wait makes in quick succession while a quorum's votes are split. */
const MAX_SPLIT_VOTES = 4;

/** The backoff of a single attempt with `maxOutage`. It is steep, because a Worker can only send 50 requests. */
const OUTAGE_RETRY = { min: 250, max: 30_000, factor: 2, jitter: 0.5 };

/** `undefined` means that `ifAvailable` is set and the lock is held. */
type Ending<End> = Granted | End | undefined;

const isSuccess = <End extends Done>(result: AttemptResult<End>): result is Granted | End =>
  result.outcome === "granted" || result.outcome === "done";

const failureOf = (result: AttemptResult): Failure | undefined =>
  result.outcome === "failed" ? result.failure : undefined;

/** A call with `skipIfHeld`, `ifAvailable` or `wait: 0` does not wait, and only retries a failure with a `maxOutage`. */
export function acquire<End extends Done>(acquisition: Acquisition<End>): Promise<Ending<End>> {
  const { wait, budget, settings } = acquisition;
  if (budget.waits) return wait.run(() => waitForLock(acquisition));
  if (isRetriedSingleAttempt(settings)) return wait.run(() => tryThroughOutage(acquisition));
  return wait.run(() => tryOnce(acquisition));
}

/** Outlasts holders and outages, until `maxAttempts`, `wait` or `maxOutage` runs out. */
async function waitForLock<End extends Done>(acquisition: Acquisition<End>): Promise<Ending<End>> {
  const { context, budget, report } = acquisition;
  try {
    for (;;) {
      const result = await acquisition.attempt();
      if (isSuccess(result)) return result;
      if (!budget.maySend(1)) break;

      const now = context.clock.monotonic();
      if (!budget.hasTimeToRetry(now, failureOf(result))) {
        // Even if the call has seen a holder, it is the backend that it gives up on.
        if (budget.isLimitedByMaxOutage) throw report.giveUp();
        break;
      }
      await sleepWhileWaiting(acquisition, result, now);
    }
  } finally {
    acquisition.leave();
  }

  return report.endWithoutGrant();
}

function sleepWhileWaiting(
  acquisition: Acquisition<Done>,
  result: AttemptResult,
  now: number,
): Promise<void> | undefined {
  acquisition.report.onRetry();

  // A spent token says nothing about the lock, so try a new one immediately.
  if (isTokenSpent(result)) return undefined;

  const retryAfter = failureOf(result)?.retryAfter;
  if (retryAfter) return sleepInOverload(acquisition, retryAfter, now);
  return acquisition.delays.sleep(acquisition.strategy, result.outcome === "busy" ? result : undefined, now);
}

/** Callers must not return to an overloaded backend together, and a notification must not wake them. */
async function sleepInOverload(
  { context, budget, wait }: Acquisition<Done>,
  retryAfter: number,
  now: number,
): Promise<void> {
  await wait.sleep(Math.min(retryAfter * (1 + context.clock.random()), budget.untilLastAttempt(now)));
}

/** Accepts the first result, except that it repeats a quorum's split vote. */
async function tryOnce<End extends Done>(acquisition: Acquisition<End>): Promise<Ending<End>> {
  const { budget, report, wait } = acquisition;
  let result: AttemptResult<End>;
  try {
    for (let votes = 1; ; votes++) {
      result = await acquisition.attempt();
      if (isSuccess(result)) return result;
      if (!budget.maySend(1)) break;

      const delay = delayBeforeNextVote(acquisition, result, votes);
      if (delay === undefined) break;
      await wait.sleep(delay);
    }
  } finally {
    acquisition.leave();
  }

  // The lock counts as held, because its holder may be on a server that did not respond. The event says that it may not be.
  if (result.outcome === "split") {
    report.onHeld(result);
    report.recordSplitVote();
    report.reportOutage();
  }
  return report.endWithoutGrant();
}

/** Outlasts an outage of up to `maxOutage`, but never a holder or its guarded transaction. */
async function tryThroughOutage<End extends Done>(acquisition: Acquisition<End>): Promise<Ending<End>> {
  const { budget, report } = acquisition;
  let splitVotes = 0;
  let mayFindOwnToken = false;
  try {
    for (;;) {
      const result = await acquisition.attempt();
      if (isSuccess(result)) return result;

      // A split vote is an outage here, because its tokens may be left over from callers' failed attempts.
      if (result.outcome === "split") {
        report.recordSplitVote();
        splitVotes++;
      }
      // Until its cleanup arrives, a later attempt could take this grant for a holder.
      if (result.outcome === "late") mayFindOwnToken = true;

      if (result.outcome === "busy" || failureOf(result)?.situation === "blocked") break;
      if (!budget.maySend(1)) break;
      await sleepInOutage(acquisition, result, splitVotes);
    }
  } finally {
    // The rule for `minHold` allows for one `maxOutage`, so the later steps of the call only get the rest.
    if (report.failure) budget.outageLimit.carryOver();
    acquisition.leave();
  }

  // If the holder is our own grant, reporting a held lock would skip work that nobody does.
  if (mayFindOwnToken) throw report.reportOutage();
  return report.endWithoutGrant();
}

/** Rejects if `maxOutage` leaves no time for another attempt. */
async function sleepInOutage(acquisition: Acquisition<Done>, result: AttemptResult, splitVotes: number): Promise<void> {
  const { context, budget, report, wait } = acquisition;

  let delay = delayBeforeNextVote(acquisition, result, splitVotes);
  if (delay === undefined) {
    const now = context.clock.monotonic();
    const failure = failureOf(result);
    if (!budget.hasTimeToRetry(now, failure)) throw report.giveUp();

    const longestDelay = budget.untilLastAttempt(now);
    report.onRetry();
    const retryAfter = failure?.retryAfter ?? 0;
    delay = Math.min(retryAfter + backoff(budget.attempts, context.clock.random(), OUTAGE_RETRY), longestDelay);
  }
  await wait.sleep(delay);

  // After a stall, even an attempt with no time left can succeed, and run a scheduled job for a second time.
  if (context.clock.monotonic() >= budget.endsAt) throw report.giveUp();
}

/** Returns `undefined` unless the votes were split, and another vote is worthwhile. */
function delayBeforeNextVote(
  { context, budget }: Acquisition<Done>,
  result: AttemptResult,
  splitVotes: number,
): number | undefined {
  if (result.outcome !== "split") return undefined;
  if (splitVotes >= MAX_SPLIT_VOTES) return undefined;

  // The attempt itself needs time too, and the pause is a few round trips.
  return context.clock.monotonic() + 2 * result.pause < budget.endsAt ? result.pause : undefined;
}
