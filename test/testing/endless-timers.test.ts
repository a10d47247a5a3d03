// Not a unit test, because the clock only gives up after 200,000 timers.
import { expect, test } from "vitest";
import { type VirtualClock, virtualClock } from "../../src/testing.ts";

function repeatForever(clock: VirtualClock, ms: number): void {
  clock.timer(ms, () => repeatForever(clock, ms));
}

test("advance rejects if timers keep the time from advancing", async () => {
  const clock = virtualClock();

  repeatForever(clock, 0);

  await expect(clock.advance(10)).rejects.toThrow(/more than \d+ timers within 10 ms/);
});

test("runUntilSettled rejects if endless timers never settle the promise", async () => {
  const clock = virtualClock();

  repeatForever(clock, 1000);

  await expect(clock.runUntilSettled(new Promise(() => {}))).rejects.toThrow(/not settled after \d+ timers/);
});
