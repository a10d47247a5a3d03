// These are too slow for unit tests: the clock only gives up after 200,000 timers, and node:test needs its own process.
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { type VirtualClock, virtualClock } from "../../src/testing.ts";
import { runCommand } from "../support/processes/command.ts";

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

const program = fileURLToPath(new URL("with-node-test.ts", import.meta.url));

test("node:test's fake timers work as docs/start/testing-clocks.md describes", async () => {
  const { stdout } = await runCommand(process.execPath, ["--test-reporter=tap", program]);
  expect(stdout).toMatch(/^# pass 4$/m);
  expect(stdout).toMatch(/^# fail 0$/m);
});
