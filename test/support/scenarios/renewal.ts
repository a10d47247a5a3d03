import { atLeast, equal } from "../../../src/conformance/assert.ts";
import { sleep } from "../../../src/conformance/time.ts";
import type { LockEvent } from "../../../src/index.ts";
import type { Scenario, TimedScenario } from "./fixture.ts";
import { beforeExpiry, unlessExpired } from "./pace.ts";

/** One renewal on a real clock. test/core has the others, in virtual time. */
export function testRenewal(_: Scenario, timed: TimedScenario): void {
  timed(
    "a lock is renewed for as long as the callback runs",
    async ({ transport, open, assertTaken, assertFree }, ms) => {
      const events: LockEvent["type"][] = [];
      const locks = open(transport, { onEvent: ({ type }) => events.push(type) });

      const request = locks.request("a", { ttl: ms(1000) }, async (lease) => {
        const { fence } = lease;
        await sleep(ms(2050));
        await beforeExpiry(lease, async () => {
          equal(lease.held, true, "held after two TTLs");
          equal(lease.signal.aborted, false, "signal.aborted");
          equal(lease.fence, fence, "the fencing token after renewals");
          await assertTaken("a", "after two TTLs");
        });
      });

      await unlessExpired(request);
      atLeast(events.filter((type) => type === "renewed").length, 2, "renewals in two TTLs");
      await assertFree("a", "after the callback");
    },
  );
}
