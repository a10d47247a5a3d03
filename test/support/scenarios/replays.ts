import { atMost, equal, ok, rejectsWithCode } from "../../../src/conformance/assert.ts";
import { sleep } from "../../../src/conformance/time.ts";
import type { Scenario } from "./fixture.ts";
import { createTap, executeTwice } from "./tap.ts";

/**
 * Networks, proxies and runtimes can duplicate a request. Executing it again, immediately or much later, changes
 * nothing.
 */
export function testReplays(scenario: Scenario): void {
  for (const fence of [true, false]) {
    const how = fence ? "with fencing" : "without fencing";

    scenario(
      `results are the same when every request is executed twice, ${how}`,
      async ({ transport, open, otherLocks, fair, assertTaken, assertFree }) => {
        const locks = open(createTap(transport, executeTwice).transport, { fence });
        const lease = await locks.acquire("a", { ttl: "20s", owner: "me" });
        const seen = await otherLocks.query("a");
        equal(seen.holders[0]?.owner, "me", "the owner in the backend");
        if (fence || !fair) {
          equal(seen.holders[0]?.fence, fence ? lease.fence : undefined, "the fencing token in the backend");
        }
        equal(await locks.tryAcquire("a"), null, "tryAcquire() of a held lock");
        await assertTaken("a", "after acquire()");

        await lease.extend("40s");
        equal(await lease.verify(), true, "verify()");
        equal((await locks.query("a")).held, true, "held");
        equal(await lease.release(), true, "release()");
        await assertFree("a", "after release()");

        equal(await locks.request("a", () => "done"), "done", "request()");
        await assertFree("a", "after request()");

        await otherLocks.acquire("a");
        equal(await locks.forceRelease("a"), true, "forceRelease()");
        equal(await locks.forceRelease("a"), false, "forceRelease() of a free lock");
        await assertFree("a", "after forceRelease()");
      },
    );

    scenario(`a duplicate acquire does not extend the lock, ${how}`, async ({ transport, open, otherLocks }) => {
      const tapped = createTap(transport);
      const lease = await open(tapped.transport, { fence }).acquire("a", { ttl: "20s" });
      const before = await otherLocks.query("a");

      await sleep(200);
      for (const request of [...tapped.requests]) await request();
      const after = await otherLocks.query("a");
      atMost(after.remaining, before.remaining - 150, "milliseconds left after the duplicate");
      equal(after.holders[0]?.fence, before.holders[0]?.fence, "the fencing token after the duplicate");
      equal(await lease.verify(), true, "verify()");
      equal(await lease.release(), true, "release()");
    });

    scenario(`late duplicates do not affect the next holder, ${how}`, async ({ transport, open, otherLocks, fair }) => {
      const { transport: tapped, requests } = createTap(transport);
      const old = await open(tapped, { fence }).acquire("a", { ttl: "4m" });
      await old.extend("6m");
      await old.release();

      const next = await otherLocks.acquire("a", { ttl: "2m", fence });
      for (const request of [...requests, ...requests.toReversed(), ...requests]) await request();

      equal(await next.verify(), true, "verify() of the next holder");
      const { holders, remaining } = await otherLocks.query("a");
      if (fence || !fair) equal(holders[0]?.fence, fence ? next.fence : undefined, "the next holder's fencing token");
      atMost(remaining, 120_000, "milliseconds left of the next holder's lock");
      equal(await next.release(), true, "release() of the next holder");
    });
  }

  scenario(
    "replaying all requests of a released lease does not reacquire the lock",
    async ({ transport, open, otherLocks, assertFree }) => {
      const tapped = createTap(transport);
      const lease = await open(tapped.transport).acquire("a", { ttl: "60s" });
      await lease.extend("90s");
      await lease.release();

      for (const request of [...tapped.requests, ...tapped.requests.toReversed()]) {
        await request();
        equal((await otherLocks.query("a")).held, false, "held after a late duplicate");
      }
      await assertFree("a", "after the late duplicates");
    },
  );

  scenario(
    "replaying the requests of many released leases does not reacquire the lock",
    async ({ transport, open, assertFree }) => {
      const tapped = createTap(transport);
      const locks = open(tapped.transport);
      let last = 0;
      for (let life = 0; life < 6; life++) {
        const lease = await locks.acquire("a", { ttl: "60s" });
        ok(lease.fence > last, "the fencing token did not increase");
        last = lease.fence;
        await lease.release();
      }

      for (const request of tapped.requests.toReversed()) await request();
      await assertFree("a", "after the late duplicates");
      const next = await locks.acquire("a");
      ok(next.fence > last, "the fencing token did not increase after the late duplicates");
    },
  );

  scenario(
    "a late duplicate of forceRelease does not affect the next holder",
    async ({ transport, open, locks, otherLocks }) => {
      await otherLocks.acquire("a");
      const tapped = createTap(transport);
      equal(await open(tapped.transport).forceRelease("a"), true, "forceRelease()");

      const next = await locks.acquire("a");
      for (const request of [...tapped.requests, ...tapped.requests.toReversed()]) await request();
      equal(await next.verify(), true, "verify() of the next holder");
      equal((await otherLocks.query("a")).holders[0]?.fence, next.fence, "the next holder's fencing token");
    },
  );

  scenario("replaying an acquire that timed out does not acquire the lock", async (fixture) => {
    const { transport, open, otherLocks, assertFree, waitUntil, cleanedUp } = fixture;
    const holder = await otherLocks.acquire("a");
    const tapped = createTap(transport);
    await rejectsWithCode(open(tapped.transport).acquire("a", { maxAttempts: 2, waitUntil }), "TIMEOUT", "acquire()");
    await cleanedUp();

    await holder.release();
    for (const request of tapped.requests) await request();
    await assertFree("a", "after replaying an acquire that timed out");
  });
}
