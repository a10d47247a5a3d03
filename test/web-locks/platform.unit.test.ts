import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { lockManager } from "../../src/web-locks.ts";
import { PROGRAMS, run } from "./programs.ts";

test.for(Object.keys(PROGRAMS))("matches the native lock manager: %s", async (program) => {
  const expected = await run(program, { locks: navigator.locks, sleep });
  expect(expected.length).toBeGreaterThan(0);
  const clock = virtualClock();
  const locks = createLocks(memory({ clock }), { clock });
  const virtual = (ms: number) => new Promise<void>((resolve) => void clock.timer(ms, resolve));
  const said = await clock.runUntilSettled(run(program, { locks: lockManager(locks), sleep: virtual }));
  expect(said).toEqual(expected);
});
