import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";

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
