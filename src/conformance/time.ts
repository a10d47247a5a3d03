import { ok } from "./assert.ts";

/** The timeout of `until`, in milliseconds. It suits the slowest machine, because no test measures speed. */
const TIMEOUT = 25_000;

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Returns a function that reports the elapsed milliseconds. */
export function startStopwatch(): () => number {
  const start = performance.now();
  return () => performance.now() - start;
}

/** Polls until the condition is true, and fails with the message `what` on timeout. */
export async function until(condition: () => unknown, what: string): Promise<void> {
  const elapsed = startStopwatch();
  while (!(await condition())) {
    ok(elapsed() < TIMEOUT, `timed out after ${TIMEOUT} ms: ${what}`);
    // Back off, because each check may send a request.
    await sleep(Math.min(100, 5 + elapsed() / 5));
  }
}
