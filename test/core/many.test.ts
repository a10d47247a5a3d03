import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { runCommand } from "../support/processes/command.ts";

/** Counts the members of sets and maps that a call iterates over. */
async function countIterations(call: () => Promise<unknown>): Promise<number> {
  let count = 0;
  const prototypes = [new Set().values(), new Map().values()].map((iterator) => Object.getPrototypeOf(iterator));
  const originals = prototypes.map(({ next }) => next);
  for (const [index, prototype] of prototypes.entries()) {
    prototype.next = function () {
      count++;
      return originals[index].call(this);
    };
  }

  try {
    await call();
  } finally {
    for (const [index, prototype] of prototypes.entries()) prototype.next = originals[index];
  }
  return count;
}

/** Measures the cost of a request while other locks are held. One more lock is held for each further sample. */
async function measureRequests({ held, samples }: { held: number; samples: number }) {
  const clock = virtualClock();
  let timers = 0;
  const timer: typeof clock.timer = (ms, callback) => {
    timers++;
    return clock.timer(ms, callback);
  };
  const locks = createLocks(memory({ clock }), { clock: { ...clock, timer } });
  for (let index = 0; index < held; index++) await locks.acquire(`${index}`);

  const costs: { iterations: number; timers: number }[] = [];
  for (let index = 0; index < samples; index++) {
    timers = 0;
    const iterations = await countIterations(() => locks.request("one more", () => {}));
    costs.push({ iterations, timers });
    await locks.acquire(`more ${index}`);
  }
  return costs;
}

test("a request costs the same with 2 or 10,000 other locks held", async () => {
  const [costWithFew] = await measureRequests({ held: 2, samples: 1 });

  const costsWithMany = await measureRequests({ held: 10_000, samples: 64 });

  expect(costsWithMany).toEqual(Array(64).fill(costWithFew));
});

test("a loop that never yields to the event loop retains no finished calls", async () => {
  const child = fileURLToPath(new URL("many-child.ts", import.meta.url));

  const { stdout } = await runCommand(process.execPath, [child]);

  const retained = Object.entries(JSON.parse(stdout));
  expect(retained).toHaveLength(6);
  for (const [use, count] of retained) expect(count, use).toBeLessThan(5);
});
