import { assertRefusedByQuorum, atLeast, atMost, equal, ok, rejectsWithCode } from "../../../src/conformance/assert.ts";
import { sleep } from "../../../src/conformance/time.ts";
import type { LockHolder } from "../../../src/index.ts";
import type { Scenario, TimedScenario } from "./fixture.ts";
import { beforeExpiry, unlessSlowerThan } from "./pace.ts";

const WRONG_TOKEN = `t${"0123456789-_abcdefghij"}`;

/** Handing over leases, inspecting locks and force-releasing them. */
export function testOperatorMethods(scenario: Scenario, timed: TimedScenario): void {
  scenario("handOver transfers a lease to another process", async ({ locks, otherLocks, assertTaken, assertFree }) => {
    const lease = await locks.acquire("a", { ttl: "20s", owner: "me" });
    const { fence } = lease;
    const serialized = JSON.parse(JSON.stringify(lease.handOver()));
    equal(lease.held, false, "held after handOver()");
    equal(await lease.release(), false, "release() after handOver()");
    equal(await lease.verify(), false, "verify() after handOver()");
    await rejectsWithCode(lease.extend(), "LOST", "extend() after handOver()");
    await assertTaken("a", "after handOver()");

    const restored = otherLocks.restore(serialized);
    equal(restored.held, false, "held of a restored lease that was not verified");
    equal(restored.remaining(), 0, "remaining() of a restored lease that was not verified");
    equal(restored.signal.aborted, false, "signal.aborted");

    equal(await restored.verify(), true, "verify() of the restored lease");
    equal(restored.held, true, "held after verify()");
    atLeast(restored.remaining(), 1000, "remaining() after verify()");
    atMost(restored.remaining(), 20_000, "remaining() after verify()");
    equal(restored.fence, fence, "the fencing token");
    equal(restored.owner, "me", "the owner");

    await restored.extend("40s");
    atLeast((await locks.query("a")).remaining, 25_000, "milliseconds left after extend()");
    equal(await restored.release(), true, "release() of the restored lease");
    await assertFree("a", "after the release");
  });

  scenario("a restored lease needs no verify before extend or release", async ({ locks, otherLocks, assertFree }) => {
    const first = otherLocks.restore((await locks.acquire("a", { ttl: "20s" })).handOver());
    await first.extend("40s");
    equal(first.held, true, "held after extend()");

    const second = locks.restore(first.handOver());
    equal(await second.release(), true, "release()");
    await assertFree("a", "after the release");
  });

  timed("a restored lease can be renewed", async ({ locks, otherLocks, assertTaken }, ms) => {
    // The lease counts the remaining TTL from before `verify` was sent, so a slow request uses it up twice as fast.
    const restored = await unlessSlowerThan(ms(900), async () => {
      const lease = otherLocks.restore((await locks.acquire("a", { ttl: ms(2000) })).handOver(), { renew: true });
      equal(await lease.verify(), true, "verify()");
      return lease;
    });

    await sleep(ms(2300));
    await beforeExpiry(restored, async () => {
      equal(restored.held, true, "held after its TTL");
      await assertTaken("a", "after its TTL");
      equal(await restored.release(), true, "release()");
    });
  });

  scenario("a wrong token cannot verify, extend or release a lock", async ({ locks, otherLocks }) => {
    const lease = await locks.acquire("a", { ttl: "2m" });
    for (const token of [WRONG_TOKEN, `${WRONG_TOKEN} me`, `${lease.token} me`]) {
      const forged = () => otherLocks.restore({ name: "a", token });
      equal(await forged().verify(), false, "verify() with a wrong token");
      await rejectsWithCode(forged().extend("4m"), "LOST", "extend() with a wrong token");
      equal(await forged().release(), false, "release() with a wrong token");
      equal(forged().signal.aborted, false, "signal.aborted");
    }

    equal(await lease.verify(), true, "verify() of the holder");
    atMost((await otherLocks.query("a")).remaining, 120_000, "milliseconds left");
    equal(await lease.release(), true, "release() of the holder");
  });

  scenario("restore rejects an invalid serialized lease", async ({ locks }) => {
    for (const wrong of [
      {},
      { name: "a" },
      { name: "a", token: "" },
      { name: "a", token: "x" },
      { token: WRONG_TOKEN },
    ]) {
      const restore = async () => locks.restore(wrong as { name: string; token: string });
      await rejectsWithCode(restore(), "OPTIONS", `restore(${JSON.stringify(wrong)})`);
    }
  });

  scenario(
    "forceRelease with a condition only frees the holder that matches it",
    async ({ locks, otherLocks, assertFree }) => {
      const old = await locks.acquire("a", { owner: "old", ttl: "1m", minHold: "1m" });
      equal(await otherLocks.forceRelease("a", { fence: old.fence }), true, "forceRelease() by fencing token");

      const next = await locks.acquire("a", { owner: "next", ttl: "1m" });
      for (const holder of [{ owner: "old" }, { fence: old.fence }, { owner: "next", fence: old.fence }]) {
        equal(await otherLocks.forceRelease("a", holder), false, `forceRelease() with ${JSON.stringify(holder)}`);
      }
      equal(await next.verify(), true, "verify() of the next holder");

      equal(await otherLocks.forceRelease("a", { owner: "next" }), true, "forceRelease() by owner");
      await assertFree("a", "after forceRelease()");
    },
  );

  scenario(
    "forceRelease by owner frees only that owner's permits",
    async ({ locks, otherLocks, isQuorum, assertFree }) => {
      if (isQuorum) return assertRefusedByQuorum(locks.acquire("a", { limit: 3 }));

      const permit = (owner: string) => locks.acquire("a", { limit: 3, owner, ttl: "1m" });
      const leases = [await permit("stuck"), await permit("stuck"), await permit("healthy")];
      const fence = leases[0]?.fence ?? 0;

      equal(await otherLocks.forceRelease("a", { owner: "stuck", fence: fence + 1 }), false, "another fencing token");
      equal(await otherLocks.forceRelease("a", { owner: "stuck" }), true, "forceRelease() by owner");
      equal(await otherLocks.forceRelease("a", { owner: "stuck" }), false, "the second forceRelease()");
      equal(
        `${await Promise.all(leases.map((lease) => lease.verify()))}`,
        "false,false,true",
        "verify() of the holders",
      );

      equal(await otherLocks.forceRelease("a", { fence }), true, "forceRelease() by fencing token");
      await assertFree("a", "after forceRelease()");
    },
  );

  scenario("forceRelease of a listed holder frees only its permit", async ({ locks, otherLocks, isQuorum }) => {
    if (isQuorum) return assertRefusedByQuorum(locks.acquire("a", { limit: 3 }));

    const permit = () => locks.acquire("a", { limit: 3, owner: "web-1", ttl: "1m" });
    const stuck = await permit();
    const { holders } = await otherLocks.query("a");
    const healthy = await permit();

    equal(await otherLocks.forceRelease("a", holders[0] as LockHolder), true, "forceRelease() of the holder");
    equal(await stuck.verify(), false, "verify() of that holder");
    equal(await healthy.release(), true, "release() of the other holder");
  });

  scenario(
    "after forceRelease a waiter acquires the lock, and the stale holder cannot release it",
    async ({ locks, otherLocks }) => {
      const old = await locks.acquire("a", { ttl: "60s" });
      const wait = otherLocks.acquire("a", { wait: "1m" });
      await sleep(30);

      equal(await locks.forceRelease("a"), true, "forceRelease()");
      const next = await wait;
      equal(await old.release(), false, "release() of the old holder");
      equal(await next.verify(), true, "verify() of the next holder");
      ok(next.fence > old.fence, "the next holder's fencing token is not larger");
    },
  );
}
