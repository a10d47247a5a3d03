/** When `verify` is sent again in a Worker, and for how long. test/workers shows that this helps. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { platformClock } from "../../../src/api/clock.ts";
import { createLocks, type LocksOptions } from "../../../src/index.ts";
import { type VirtualClock, virtualClock } from "../../../src/testing/virtual-clock.ts";
import { failsWith } from "../../support/outcome.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { BLACK_HOLE, wire } from "../../support/virtual/wire.ts";

const COMMAND_TIMEOUT = 5000;

let clock: VirtualClock;
/** How far the clock jumps at each of the next calls of `scheduler.wait`, in milliseconds. */
let jumps: number[];
const wait = vi.fn(() => sleep(clock, jumps.shift() ?? 0));

beforeEach(() => {
  clock = virtualClock();
  jumps = [];
  wait.mockClear();
  for (const method of ["now", "monotonic"] as const) vi.spyOn(platformClock, method).mockImplementation(clock[method]);
  vi.spyOn(platformClock, "timer").mockImplementation(clock.timer);
  vi.stubGlobal("scheduler", { wait });
  vi.stubGlobal("navigator", { userAgent: "Cloudflare-Workers" });
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

async function acquireLease(options: LocksOptions = {}) {
  const network = wire(memory({ clock }), clock);
  const lease = await createLocks(network, { onEvent() {}, ...options }).acquire("x", { ttl: "5m" });
  return { network, lease };
}

test("a healthy verify is sent once, even if the clock was behind", async () => {
  const { network, lease } = await acquireLease();
  jumps = [2000];

  expect(await clock.runUntilSettled(lease.verify())).toBe(true);
  await clock.advance("10s");

  expect(network.sent("extend")).toBe(1);
});

test("the clock is checked before the request can fail, which would move it", async () => {
  const { lease } = await acquireLease();

  const verified = lease.verify();

  expect(wait).toHaveBeenCalledOnce();
  await clock.runUntilSettled(verified);
});

test("a clock that only jumps at the second step was behind too", async () => {
  const { network, lease } = await acquireLease();
  network.treat = ({ nth }) => (nth === 1 ? BLACK_HOLE : undefined);
  jumps = [0, 6000];

  expect(await clock.runUntilSettled(lease.verify())).toBe(true);
});

test.each([0, 200, 3000, 6000])("an outage rejects one command timeout after a jump of %i ms", async (jump) => {
  const { network, lease } = await acquireLease();
  network.treat = () => BLACK_HOLE;
  jumps = [jump];
  const began = clock.monotonic();

  await clock.runUntilSettled(failsWith("BACKEND", lease.verify()));

  expect(clock.monotonic() - began).toBe(jump + COMMAND_TIMEOUT);
});

test("the application's own clock is not checked", async () => {
  const { lease } = await acquireLease({ clock });

  await clock.runUntilSettled(lease.verify());

  expect(wait).not.toHaveBeenCalled();
});

test("the clock is not checked outside workerd", async () => {
  vi.stubGlobal("navigator", { userAgent: "Node.js/24" });
  const { lease } = await acquireLease();

  await clock.runUntilSettled(lease.verify());

  expect(wait).not.toHaveBeenCalled();
});
