import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";

const HOUR = 3_600_000;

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
