import { equal, rejectsWithCode } from "../../../src/conformance/assert.ts";
import { until } from "../../../src/conformance/time.ts";
import type { Scenario, TimedScenario } from "./fixture.ts";
import { beforeExpiry } from "./pace.ts";

/** How a holder finds out that it has lost its lock. */
export function testLoss(scenario: Scenario, timed: TimedScenario): void {
  timed("a forced release aborts the signal once", async ({ locks, otherLocks }, ms) => {
    const lease = await locks.acquire("a", { ttl: ms(3000), renew: true });
    let fired = 0;
    lease.signal.addEventListener("abort", () => fired++);

    await beforeExpiry(lease, async () => {
      equal(await otherLocks.forceRelease("a"), true, "forceRelease()");
      await until(() => lease.signal.aborted, "the signal did not abort after a forced release");
      const error = await rejectsWithCode(Promise.reject(lease.signal.reason), "LOST", "the signal's reason");
      equal(error.reason, "taken", "the loss reason");
    });

    equal(lease.held, false, "held");
    equal(await lease.verify(), false, "verify()");
    equal(await rejectsWithCode(lease.extend(), "LOST", "extend()"), lease.signal.reason, "what extend() rejects with");
    equal(await lease.release(), false, "release()");
    equal(fired, 1, "abort events");
  });

  scenario("a renewal never re-creates a key", async ({ locks, remove, assertFree }) => {
    const lease = await locks.acquire("a", { ttl: "20s" });
    await remove(lease);
    const error = await rejectsWithCode(lease.extend(), "LOST", "extend() of a deleted lock");
    equal(error.reason, "deleted", "the loss reason");
    await assertFree("a", "after extend()");
  });

  scenario(
    "a lease is lost when its key is deleted and another caller acquires the lock",
    async ({ locks, otherLocks, remove }) => {
      const lease = await locks.acquire("a", { ttl: "20s" });
      await remove(lease);
      const next = await otherLocks.acquire("a");

      equal(await lease.verify(), false, "verify() of the first lease");
      const error = await rejectsWithCode(lease.extend(), "LOST", "extend() of the first lease");
      equal(error.reason, "taken", "the loss reason");
      equal(await lease.release(), false, "release() of the first lease");
      equal(await next.verify(), true, "verify() of the second lease");
    },
  );
}
