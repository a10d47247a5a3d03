// A free Worker may only send 50 subrequests, so a long wait spreads its polls. Durations are in milliseconds.
import type { LockStore } from "../../backend/store.ts";
import { DEFAULT_RETRY } from "../backoff.ts";
import { DEFAULT_WAIT, type Settings } from "../settings.ts";
import { isWorkerd } from "../workerd.ts";

/** This leaves some subrequests for the work, its renewals and its release. */
const REQUESTS_PER_WAIT = 38;

/** A longer wait outlasts any invocation but a connected client's, and would poll too rarely to be useful. */
const LONGEST_SPREAD_WAIT = 16 * 60_000;

/** Most waits end within this time, and are served as promptly as anywhere else. */
const PROMPT_TIME = 2000;

/** A delay is at most this share of the time waited, so that a short hold is not followed by a long pause. */
const SHARE_OF_TIME_WAITED = 1 / 3;

/** The `spreadDelay` of a caller that polls as usual. */
export const NOT_SPREAD = 0;

export interface WaitProgress {
  waited: number;
  timeLeft: number;
  requestsSent: number;
}

/** The default wait fits within the limit as it is. */
export function spreadsPolls(
  { transport }: LockStore,
  { retry, defaultRetry = DEFAULT_RETRY, wait }: Settings,
): boolean {
  if (wait <= DEFAULT_WAIT || wait > LONGEST_SPREAD_WAIT) return false;
  if (retry !== defaultRetry) return false;
  return !transport?.wakeups && isWorkerd();
}

/** Returns the average delay to which the default one is raised. */
export function spreadDelay({ waited, timeLeft, requestsSent }: WaitProgress): number {
  if (waited < PROMPT_TIME) return NOT_SPREAD;

  const requestsLeft = Math.max(1, REQUESTS_PER_WAIT - requestsSent);
  return Math.min(waited * SHARE_OF_TIME_WAITED, Math.max(0, timeLeft) / requestsLeft);
}
