/** The maximum number of attempts for a statement, step or transaction that keeps conflicting with others. */
export const MAX_TRIES = 30;

/** An attempt that takes longer than this, in milliseconds, may have been queued in the database. */
const SLOW_AFTER = 50;

/** The longest backoff, in milliseconds: enough to spread the retries of a hundred processes, and below the default `wait`. */
const MAX_BACKOFF = 8000;

/**
 * Exponential backoff with full jitter, in milliseconds. It also grows with how long an attempt `took`, because the
 * retries of a crowd would otherwise keep a slow database too busy for any write to succeed. A database may also be
 * just far away, so the backoff leaves time for the retry if one still fits in the caller's `timeLeft`.
 */
export function backoffDelay(tries: number, took = 0, timeLeft = 0): number {
  const usual = Math.min(250, 2 ** tries);
  const timeToSpare = timeLeft > took ? timeLeft - took : Infinity;
  return Math.random() * Math.max(usual, Math.min(MAX_BACKOFF, timeToSpare, 4 * tries * (took - SLOW_AFTER)));
}

export function sleepBeforeRetry(tries: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, backoffDelay(tries)));
}
