/** The fields of the `retry` option. Delays are in milliseconds. */
interface Backoff {
  min: number;
  max: number;
  factor: number;
  jitter: number;
}

export const DEFAULT_RETRY: Backoff = { min: 100, max: 1000, factor: 1.12, jitter: 0.5 };

/** The minimum delay between polls, in milliseconds, so that a `retry` of 0 cannot cause a busy loop. */
const SHORTEST_DELAY = 5;

/**
 * Returns the delay before attempt `attempt + 1`, in milliseconds. `random` is between 0 and 1.
 *
 * This is based on "Exponential Backoff And Jitter" (AWS Architecture Blog, 2015), except that jitter preserves the
 * average delay as long as no delay reaches `max`. Halving the average would double the number of requests per wait.
 */
export function backoff(attempt: number, random: number, retry: Backoff): number {
  const mean = Math.min(retry.max, retry.min * retry.factor ** (attempt - 1));
  return atLeastShortestDelay(Math.min(retry.max, addJitter(mean, random, retry)));
}

export function addJitter(mean: number, random: number, { jitter }: Backoff = DEFAULT_RETRY): number {
  return mean * (1 + jitter * (2 * random - 1));
}

export function atLeastShortestDelay(delay: number): number {
  return Math.max(SHORTEST_DELAY, Number(delay) || 0);
}
