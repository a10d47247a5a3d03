import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { runCommand } from "../../support/processes/command.ts";

/** Counts the members of sets and maps that a call iterates over. */
async function looks(call: () => Promise<unknown>): Promise<number> {
  let count = 0;
  const iterators = [new Set().values(), new Map().values()].map((iterator) => Object.getPrototypeOf(iterator));
  const originals = iterators.map(({ next }) => next);
  for (const [index, iterator] of iterators.entries())
    iterator.next = function () {
      count++;
      return originals[index].call(this);
    };
  try {
    await call();
  } finally {
    for (const [index, iterator] of iterators.entries()) iterator.next = originals[index];
  }
  return count;
}

test("acquiring one more lock costs the same with 2 or about 10,000 other locks held", async () => {
  const clock = virtualClock();
  const timer = clock.timer.bind(clock);
  let timers = 0;
  clock.timer = (...args) => {
    timers++;
    return timer(...args);
  };
  const costs = new Set<string>();
  for (const [others, more] of [
    [2, 1],
    [10_000, 64],
  ] as const) {
    const locks = createLocks(memory({ clock }), { clock });
    for (let n = 0; n < others; n++) await locks.acquire(`${n}`);
    for (let n = 0; n < more; n++) {
      timers = 0;
      costs.add(`looks: ${await looks(() => locks.request("one more", () => {}))}, timers: ${timers}`);
      await locks.acquire(`more ${n}`);
    }
  }
  expect([...costs]).toHaveLength(1);
});

test("a loop that never yields to the event loop retains no finished calls", async () => {
  const child = fileURLToPath(new URL("many-child.ts", import.meta.url));
  const { stdout } = await runCommand(process.execPath, [child]);
  const retained = Object.entries(JSON.parse(stdout));
  expect(retained).toHaveLength(6);
  for (const [use, count] of retained) expect(count, use).toBeLessThan(5);
});
