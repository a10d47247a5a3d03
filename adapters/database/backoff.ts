/** The maximum number of attempts for a statement, step or transaction that keeps conflicting with others. */
export const MAX_TRIES = 30;

/** Exponential backoff with full jitter. */
export function pause(tries: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, Math.random() * Math.min(250, 2 ** tries)));
}
