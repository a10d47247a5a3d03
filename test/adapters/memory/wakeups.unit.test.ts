import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";

test.each([
  { wakeups: undefined, queued: 1 },
  { wakeups: false, queued: 0 },
])("with wakeups: $wakeups, the queue has $queued waiters", async ({ wakeups, queued }) => {
  const clock = virtualClock();
  const locks = createLocks(memory({ clock, wakeups }), { clock });
  const holder = await locks.acquire("x");
  const waiter = locks.request("x", () => "ran");

  await clock.advance(2000);
  expect((await locks.query("x")).waiting ?? 0).toBe(queued);

  await holder.release();
  expect(await clock.runUntilSettled(waiter)).toBe("ran");
});
