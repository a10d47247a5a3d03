// Polling for code that has no test's `expect` at hand, such as fixtures, hooks and scripts, and for checks whose errors
// must fail the test. Otherwise, use `expect.poll`, which retries after an error.
import { setTimeout as sleep } from "node:timers/promises";

/** Polls until `check` returns true. Rejects if it throws, or after `ms`. */
export async function until(check: () => Promise<boolean>, timeoutMessage: string, ms = 45_000): Promise<void> {
  const deadline = performance.now() + ms;
  while (!(await check())) {
    if (performance.now() > deadline) throw new Error(`${timeoutMessage} within ${ms} ms`);
    await sleep(25);
  }
}
