/** Runs the example of docs/operate/errors.md. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, isLockError } from "../../../src/index.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";

type Work = (signal: AbortSignal) => unknown;

test.for<[string, Work]>([
  ["returns", () => {}],
  ["throws the signal's reason", (signal) => signal.throwIfAborted()],
  ["throws an AbortError", (signal) => sleep(0, null, { signal })],
])("the catch example reports a lost lock if the work %s", async ([, work]) => {
  const locks = createLocks(memory());
  const logError = vi.fn();
  async function syncShop(_shop: number, { signal }: { signal: AbortSignal }): Promise<void> {
    await locks.close();
    await work(signal);
  }

  const scope = { locks, isLockError, syncShop, console: { error: logError } };
  await new AsyncFunction(...Object.keys(scope), sampleBody("docs/operate/errors.md", "isLockError"))(
    ...Object.values(scope),
  );
  expect(logError.mock.calls).toEqual([[expect.stringContaining("closed")]]);
});
