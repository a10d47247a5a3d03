/** Releases a lock after CPU work, on a model of a deployed Worker's clock, which only advances with I/O. */
import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { type Clock, createLocks } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { wire } from "../support/virtual/wire.ts";

/** Longer than the default `commandTimeout`, and shorter than a renewal's interval. */
const CPU_MS = 6000;

test.each([
  { ending: "nothing", events: ["acquired", "failed", "released"] },
  { ending: "a wait", events: ["acquired", "released"] },
])("CPU work followed by $ending reports $events", async ({ ending, events }) => {
  const time = virtualClock();
  let unnoticedMs = 0;
  const clock: Clock = {
    ...time,
    now: () => time.now() - unnoticedMs,
    monotonic: () => time.monotonic() - unnoticedMs,
    timer: (ms, callback) =>
      time.timer(ms - unnoticedMs, () => {
        unnoticedMs = 0;
        callback();
      }),
  };
  const scheduler = { wait: (ms: number) => new Promise<void>((resolve) => void clock.timer(ms, resolve)) };
  const network = wire(memory({ clock: time }), time, () => ({ requestDelay: 5, responseDelay: 5 }));
  const reported: string[] = [];
  const locks = createLocks(network, { clock, onEvent: ({ type }) => void reported.push(type) });

  await time.runUntilSettled(
    locks.request("job", async () => {
      time.block(CPU_MS);
      unnoticedMs = CPU_MS;
      if (ending === "a wait") await scheduler.wait(0);
    }),
  );
  await time.advance(1000);

  expect(reported).toEqual(events);
});
