import { equal, ok } from "../../../src/conformance/assert.ts";
import type { Scenario } from "./fixture.ts";
import { createTap } from "./tap.ts";

/** The one path of waiting that uses `set`. test/core has the others, in virtual time. */
export function testWaiting(scenario: Scenario): void {
  scenario(
    "without a fence a null is believed only after a second request",
    async ({ transport, open, otherLocks, isQuorum }) => {
      const tapped = createTap(transport);
      const locks = open(tapped.transport, { fence: false, fair: false });
      ok(await locks.tryAcquire("b"), "tryAcquire() of a free lock is null");
      equal(tapped.requests.length, 1, "requests sent for a free lock");

      await otherLocks.acquire("a");
      equal(await locks.tryAcquire("a"), null, "tryAcquire()");
      // A quorum never sends a plain SET.
      equal(tapped.requests.length, isQuorum ? 2 : 3, "requests sent for both");
    },
  );
}
