/** Releases a lock after CPU work, on a model of a deployed Worker's clock, which only advances with I/O. */
import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { type Clock, createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { findCode } from "../../support/docs/prose.ts";
import { AsyncFunction } from "../../support/docs/samples.ts";
import { wire } from "../../support/virtual/wire.ts";

/** Longer than the default `commandTimeout`, and shorter than a renewal's interval. */
const CPU_MS = 6000;

test.each([
  { ending: "nothing", code: "", events: ["acquired", "failed", "released"] },
  {
    ending: "a wait",
    code: findCode("docs/platforms/workers-runtime.md", "scheduler.wait"),
    events: ["acquired", "released"],
  },
])("CPU work followed by $ending reports $events", async ({ code, events }) => {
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
      await new AsyncFunction("scheduler", `return ${code}`)(scheduler);
    }),
  );
  await time.advance(1000);

  expect(reported).toEqual(events);
});
