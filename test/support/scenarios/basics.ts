import { atLeast, atMost, equal, ok, rejectsWithCode } from "../../../src/conformance/assert.ts";
import { startStopwatch, until } from "../../../src/conformance/time.ts";
import type { Scenario, TimedScenario } from "./fixture.ts";
import { beforeExpiry, releaseInTime } from "./pace.ts";
import { createTap } from "./tap.ts";

const DAY = 86_400_000;

/** Mutual exclusion, expiry and extension. */
export function testBasics(scenario: Scenario, timed: TimedScenario): void {
  scenario("the backend and the lease both report the lock's TTL", async ({ locks, otherLocks }) => {
    const elapsed = startStopwatch();
    const before = Date.now();
    const lease = await locks.acquire("a", { ttl: "20s" });
    atMost(lease.expiresAt, Date.now() + 20_000, "expiresAt");
    atLeast(lease.expiresAt, before + 19_000, "expiresAt");
    atMost(lease.remaining(), 20_000, "remaining()");
    equal(lease.held, true, "held");

    const { held, remaining } = await otherLocks.query("a");
    equal(held, true, "held, as seen by another client");
    atMost(remaining, 20_000, "milliseconds left in the backend");
    atLeast(remaining, 20_000 - elapsed() - 200, "milliseconds left in the backend");

    equal(await lease.release(), true, "release()");
    equal(lease.held, false, "held after the release");
    equal(lease.remaining(), 0, "remaining() after the release");
  });

  scenario(
    "a lock has one holder, and locks with different names are independent",
    async ({ locks, otherLocks, assertTaken }) => {
      const lease = await locks.acquire("a");
      await assertTaken("a", "by another client");
      equal(await locks.tryAcquire("a"), null, "the same client, a second time");

      const second = await otherLocks.acquire("b");
      ok(second.token !== lease.token, "two leases have the same token");
      equal(await lease.release(), true, "release() of the first lock");
      equal(await second.verify(), true, "verify() of the second lock");
    },
  );

  scenario("exactly one of many concurrent callers acquires the lock", async ({ locks, otherLocks }) => {
    const calls = Array.from({ length: 16 }, (_, index) => (index % 2 ? locks : otherLocks).tryAcquire("a"));
    const leases = (await Promise.all(calls)).filter((lease) => lease !== null);
    equal(leases.length, 1, "leases granted to 16 callers");
  });

  scenario(
    "concurrent calls on one locks object do not mix up their leases",
    async ({ locks, assertFree, assertTaken }) => {
      const names = Array.from({ length: 10 }, (_, index) => `n${index}`);
      const leases = await Promise.all(names.map((name) => locks.acquire(name, { owner: `owner of ${name}` })));
      for (const [index, name] of names.entries()) {
        equal(leases[index]?.name, name, "a lease's name");
        equal(leases[index]?.owner, `owner of ${name}`, "a lease's owner");
        equal((await locks.query(name)).holders[0]?.owner, `owner of ${name}`, "the owner in the backend");
      }

      equal(new Set(leases.map(({ token }) => token)).size, 10, "distinct tokens");
      await leases[3]?.release();
      await assertFree("n3", "the released lock");
      await assertTaken("n4", "a lock that was not released");
    },
  );

  scenario("an expired lock can be acquired, but only after its lease has ended", async ({ locks, otherLocks }) => {
    const first = await locks.acquire("a", { ttl: "1s" });
    const second = await otherLocks.acquire("a");
    equal(first.held, false, "the first lease's held after the second acquisition");
    equal(first.remaining(), 0, "remaining() of the first lease");
    equal(await second.verify(), true, "verify() of the second lease");
  });

  timed("an expired lease does not affect the next holder", async ({ locks, otherLocks, assertTaken }, ms) => {
    const first = await locks.acquire("a", { ttl: ms(1000) });
    const second = await otherLocks.acquire("a", { ttl: "20s" });

    equal(await releaseInTime(first, ms(1000)), false, "release() of an expired lease");
    equal(await first.verify(), false, "verify() of an expired lease");
    const error = await rejectsWithCode(first.extend("60s"), "LOST", "extend() of an expired lease");
    equal(error.reason, "expired", "the loss reason");

    await assertTaken("a", "after the late release");
    equal(await second.verify(), true, "verify() of the next holder's lease");
    atMost((await otherLocks.query("a")).remaining, 20_000, "milliseconds left of the next holder's lock");
  });

  timed("a crashed holder's lock expires after its TTL", async ({ transport, locks, open, assertTaken }, ms) => {
    const tapped = createTap(transport);
    const doomed = await open(tapped.transport).acquire("a", { ttl: ms(1000), renew: true });

    // Simulate a crash by dropping all further requests.
    tapped.intercept = async () => {
      throw new Error("conformance: crashed");
    };
    await beforeExpiry(doomed, () => assertTaken("a", "right after the crash"));

    const { remaining } = await locks.query("a");
    atLeast(remaining, doomed.remaining(), "milliseconds left in the backend, compared with the lease");
    await until(async () => !(await locks.query("a")).held, "the crashed holder's lock did not expire");
    equal(doomed.held, false, "the crashed lease's held");
  });

  scenario("extend raises the TTL and never lowers it", async ({ locks, otherLocks }) => {
    const lease = await locks.acquire("a", { ttl: "15s" });
    const first = lease.expiresAt;
    atLeast(await lease.extend("60s"), first + 40_000, "what extend() resolves to");
    const longer = (await otherLocks.query("a")).remaining;
    atLeast(longer, 40_000, "milliseconds left after extend(60s)");

    atLeast(await lease.extend("1s"), first + 40_000, "what a shorter extend() resolves to");
    atLeast((await otherLocks.query("a")).remaining, 35_000, "milliseconds left after a shorter extend()");
    atMost((await otherLocks.query("a")).remaining, 60_000, "milliseconds left");
  });

  scenario("a lock can last 30 days, whose milliseconds exceed 31 bits", async (fixture) => {
    const { locks, otherLocks, isQuorum, assertTaken, assertFree } = fixture;

    for (const terms of isQuorum ? [{}] : [{}, { limit: 1, weight: 1 }]) {
      const reserved = await locks.acquire("a", { ...terms, ttl: "26d" });
      atLeast((await otherLocks.query("a")).remaining, 25 * DAY, "milliseconds left");
      await assertTaken("a", "during the reservation");

      const restored = otherLocks.restore(reserved.handOver());
      await restored.extend("30d");
      atLeast((await locks.query("a")).remaining, 29 * DAY, "milliseconds left after extend()");

      equal(await restored.release(), true, "release()");
      await assertFree("a", "after the release");
    }
  });
}
