/** Checks how docs/operate/errors.md and docs/operate/runbook.md tell what has happened to a holder. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, isLockError } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";

const HOUR = 3_600_000;

type Work = (signal: AbortSignal) => unknown;

test.for<[string, Work]>([
  ["returns", () => {}],
  ["throws the signal's reason", (signal) => signal.throwIfAborted()],
  ["throws an AbortError", (signal) => sleep(0, null, { signal })],
])("the catch example reports a lost lock if the work %s", async ([, work]) => {
  const locks = createLocks(memory());
  const logError = vi.fn();
  async function charge({ signal }: { signal: AbortSignal }): Promise<void> {
    await locks.close();
    await work(signal);
  }

  const scope = { locks, isLockError, charge, console: { error: logError } };
  await new AsyncFunction(...Object.keys(scope), sampleBody("docs/operate/errors.md", "isLockError"))(
    ...Object.values(scope),
  );
  expect(logError.mock.calls).toEqual([[expect.stringContaining("closed")]]);
});

test("a live holder with a minHold of 12 hours counts down for four hours", async () => {
  const clock = virtualClock();
  const locks = createLocks(memory({ clock }), { clock });
  const hoursLeft = async () => Number((await locks.query("job")).remaining) / HOUR;
  await locks.acquire("job", { minHold: "12h", maxHold: Infinity, renew: true });

  await clock.advance(3.5 * HOUR);
  expect(await hoursLeft()).toBeCloseTo(8.5);

  await clock.advance(0.6 * HOUR);
  expect(await hoursLeft()).toBeGreaterThan(11);
  await locks.close();
});
