// The whole suite in virtual time, so that the library's own logic is checked the same way on any machine.
import { afterEach, beforeEach, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { conformance } from "../../../src/conformance/index.ts";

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

for (const fair of [false, true]) {
  const store = memory();
  conformance({
    test: (name, run) => test(fair ? `fair, ${name}` : name, () => inVirtualTime(run)),
    transport: () => store,
    fair,
  });
}
