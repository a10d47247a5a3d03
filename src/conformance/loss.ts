import { equal, ok, rejects, rejectsWithCode } from "./assert.ts";
import type { Scenario, TimedScenario } from "./fixture.ts";
import { assumeInTime, beforeExpiry, releaseInTime } from "./pace.ts";
import { createTap, loseRequest, neverRespond, passThrough } from "./tap.ts";
import { sleep, untilAborted } from "./time.ts";

/** How a holder finds out that it has lost its lock. */
export function testLoss(scenario: Scenario, timed: TimedScenario): void {
  timed("a forced release aborts the signal once", async ({ locks, otherLocks }, ms) => {
    const lease = await locks.acquire("a", { ttl: ms(3000), renew: true });
    let fired = 0;
    lease.signal.addEventListener("abort", () => fired++);

    await beforeExpiry(lease, async () => {
      equal(await otherLocks.forceRelease("a"), true, "forceRelease()");
      await untilAborted(lease.signal, "the signal did not abort after a forced release");
      const error = await rejectsWithCode(Promise.reject(lease.signal.reason), "LOST", "the signal's reason");
      equal(error.reason, "taken", "the loss reason");
    });

    equal(lease.held, false, "held");
    equal(await lease.verify(), false, "verify()");
    equal(await rejectsWithCode(lease.extend(), "LOST", "extend()"), lease.signal.reason, "what extend() rejects with");
    equal(await lease.release(), false, "release()");
    equal(fired, 1, "abort events");
  });

  timed("a renewal detects that the key was deleted", async ({ locks, remove }, ms) => {
    const lease = await locks.acquire("a", { ttl: ms(3000), renew: true });
    const { signal } = lease;

    await beforeExpiry(lease, async () => {
      await remove(lease);
      await untilAborted(signal, "the signal did not abort after a deletion");
      const error = await rejectsWithCode(Promise.reject(signal.reason), "LOST", "the signal's reason");
      equal(error.reason, "deleted", "the loss reason");
    });
    equal(await lease.release(), false, "release()");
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

  scenario(
    "request rejects with the result when the lock was lost during the callback",
    async ({ locks, otherLocks }) => {
      const result = { any: "value" };
      const request = locks.request("a", async () => {
        await otherLocks.forceRelease("a");
        return result;
      });

      const error = await rejectsWithCode(request, "LOST", "request() whose lock was lost");
      equal(error.reason, "taken", "the loss reason");
      equal(error.result, result, "result");
      equal(error.lockName, "a", "lockName");
    },
  );

  scenario("request rejects with the result when the callback outlasts the lock", async ({ locks }) => {
    const request = locks.request("a", { ttl: "1s", renew: false }, async ({ signal }) => {
      await untilAborted(signal, "the signal did not abort at the deadline");
      return "done";
    });

    const error = await rejectsWithCode(request, "LOST", "request() without renewal");
    equal(error.reason, "expired", "the loss reason");
    equal(error.result, "done", "result");
  });

  scenario("the callback's own error is never replaced by a loss", async ({ locks, otherLocks }) => {
    const own = new Error("the callback's");
    const request = locks.request("a", async () => {
      await otherLocks.forceRelease("a");
      throw own;
    });
    equal(await rejects(request, "request()"), own, "what request() rejects with");
  });

  scenario(
    "a lease has ended and aborted its signal before another caller acquires the lock",
    async ({ locks, otherLocks }) => {
      const lease = await locks.acquire("a", { ttl: "1s" });
      const { signal } = lease;
      await otherLocks.acquire("a");
      equal(lease.held, false, "held after another caller acquired the lock");
      ok(signal.aborted, "another caller acquired the lock before the signal aborted");
    },
  );

  for (const [what, intercept] of [
    ["hang", neverRespond],
    ["fail", loseRequest],
  ] as const) {
    timed(`renewals that ${what} lose the lock at the deadline`, async ({ transport, open, otherLocks }, ms) => {
      const tapped = createTap(transport);
      const lease = await open(tapped.transport).acquire("a", { ttl: ms(1500), renew: true });

      tapped.intercept = intercept;
      await untilAborted(lease.signal, "the signal did not abort");
      const error = await rejectsWithCode(Promise.reject(lease.signal.reason), "LOST", "the signal's reason");
      assumeInTime(error.reason !== "expired", "the lease expired before a renewal had failed");
      equal(error.reason, "unreachable", "the loss reason");

      tapped.intercept = passThrough;
      await otherLocks.acquire("a");
      equal(await releaseInTime(lease, ms(1500)), false, "release()");
    });
  }

  timed("one failed renewal does not lose the lock", async ({ transport, open, assertTaken }, ms) => {
    const tapped = createTap(transport);
    const lease = await open(tapped.transport).acquire("a", { ttl: ms(2000), renew: true });
    const sent = tapped.requests.length;
    tapped.intercept = (request, number) => (number === sent + 1 ? loseRequest : passThrough)(request, number);

    await sleep(ms(2300));
    await beforeExpiry(lease, async () => {
      equal(lease.held, true, "held");
      await assertTaken("a", "after its first TTL");
      equal(await lease.release(), true, "release()");
    });
  });

  timed("renewal stops and the signal aborts at maxHold", async ({ locks }, ms) => {
    const lease = await locks.acquire("a", { ttl: ms(1500), renew: true, maxHold: ms(2000) });
    await untilAborted(lease.signal, "the signal did not abort at maxHold");
    const error = await rejectsWithCode(Promise.reject(lease.signal.reason), "LOST", "the signal's reason");
    await beforeExpiry(lease, () => equal(error.reason, "max-hold", "the loss reason"));
    equal(lease.held, false, "held");
    await releaseInTime(lease, ms(1500));
  });
}
