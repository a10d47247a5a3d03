import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";

test("fencing tokens increase even if the server clock goes backward", async () => {
  const clock = virtualClock();
  let ahead = 0;
  const locks = createLocks(memory({ clock: { now: () => clock.now() + ahead } }), { clock });
  let last = 0;
  for (ahead of [0, 60_000, 0, -60_000, -3_600_000, 0]) {
    const fence = await locks.request("x", (lease) => lease.fence);
    expect(fence, `${ahead} ms ahead`).toBeGreaterThan(last);
    last = fence;
  }
});

test.for(["queue-acquire", "flight-acquire"])("a %s grant without a fencing token is retried", async (script) => {
  const { clock, locks, network } = virtualLocks();
  const intercepted = ["granted", 30_000, "", "="];
  network.treat = ({ command, nth }) => (command === script && nth === 1 ? { intercepted } : undefined);

  const call =
    script === "queue-acquire"
      ? locks.request("x", { fair: true }, ({ fence }) => fence)
      : singleFlight(locks, "x", { keep: 0 }, ({ fence }) => fence);

  expect(await clock.runUntilSettled(call)).toBeGreaterThan(0);
});
