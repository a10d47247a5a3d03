// The whole suite in virtual time, so that the library's own logic is checked the same way on any machine.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { conformance } from "../../../src/conformance/index.ts";
import type { Wakeups } from "../../../src/index.ts";
import { CLIENT_SUITE, SHORT_SUITE } from "../../support/short-suite.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

async function inVirtualTime(run: () => Promise<void>): Promise<void> {
  let isDone = false;
  const running = run().finally(() => {
    isDone = true;
  });
  running.catch(() => {});
  while (!isDone) await vi.advanceTimersByTimeAsync(100);
  await running;
}

for (const wakeups of [true, false]) {
  for (const fair of [false, true]) {
    const store = memory({ wakeups });
    const variant = `${wakeups ? "" : "polling, "}${fair ? "fair, " : ""}`;
    conformance({ test: (name, run) => test(variant + name, () => inVirtualTime(run)), transport: () => store, fair });
  }
}

test.each<[string, Wakeups["listen"], RegExp]>([
  ["always rejects", () => Promise.reject(new Error("no pub/sub")), /must subscribe, but rejected .* no pub\/sub/],
  ["delivers nothing", async () => () => {}, /delivered no message/],
])("both short forms catch an adapter whose listen %s", async (_, listen, message) => {
  const transport = { ...memory(), wakeups: { listen } };
  const runs: (() => Promise<void>)[] = [];
  conformance({
    test(name, run) {
      if (SHORT_SUITE.test(name) && CLIENT_SUITE.test(name)) runs.push(run);
    },
    transport: () => transport,
  });

  const failures: string[] = [];
  for (const run of runs) await inVirtualTime(run).catch((error) => failures.push(error.message));
  expect(failures).toEqual([expect.stringMatching(message)]);
});
