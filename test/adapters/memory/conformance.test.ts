// The whole suite in virtual time, so that the library's own logic is checked the same way on any machine.
import { afterEach, beforeEach, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { fullSuite } from "../../support/scenarios/on-sources.ts";
import { inVirtualTime } from "../../support/scenarios/virtual-time.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

for (const wakeups of [true, false]) {
  for (const fair of [false, true]) {
    const store = memory({ wakeups });
    const variant = `${wakeups ? "" : "polling, "}${fair ? "fair, " : ""}`;
    fullSuite({ test: (name, run) => test(variant + name, () => inVirtualTime(run)), transport: () => store, fair });
  }
}
