import { atLeast, atMost, equal, ok, rejectsWithCode } from "../../../src/conformance/assert.ts";
import { sleep, startStopwatch, until } from "../../../src/conformance/time.ts";
import type { Scenario } from "./fixture.ts";
import type { Interceptor, Request } from "./tap.ts";
import { createTap, onFirstRequest, passThrough } from "./tap.ts";

/** Holds requests back until `arrive` executes them, so that later requests overtake them. */
function holdRequestsBack(): { intercept: Interceptor; arrive: () => Promise<void> } {
  const waiting: Request[] = [];
  return {
    intercept: (request) => {
      waiting.push(request);
      return new Promise(() => {});
    },
    async arrive() {
      for (const request of waiting.splice(0)) await request();
    },
  };
}

/** Requests that arrive out of order. */
export function testDelayedRequests(scenario: Scenario): void {
  scenario(
    "a shorter extend that arrives after a longer one does not lower the TTL",
    async ({ transport, open, otherLocks }) => {
      const tapped = createTap(transport);
      const lease = await open(tapped.transport).acquire("a", { ttl: "20s" });
      await lease.extend("30s");
      const shorter = tapped.requests.at(-1);

      await lease.extend("60s");
      await shorter?.();
      atLeast((await otherLocks.query("a")).remaining, 40_000, "milliseconds left");
      equal(await lease.verify(), true, "verify()");
      atMost(lease.remaining(), 60_000, "remaining()");
    },
  );

  scenario("an extend that arrives after the release does not restore the lock", async (fixture) => {
    const { transport, open, otherLocks, assertFree } = fixture;
    const tapped = createTap(transport);
    const lease = await open(tapped.transport).acquire("a");
    await lease.extend("60s");
    const extend = tapped.requests.at(-1);
    await lease.release();

    await extend?.();
    await assertFree("a", "after the late extend");

    const next = await otherLocks.acquire("a", { ttl: "20s" });
    await extend?.();
    atMost((await otherLocks.query("a")).remaining, 20_000, "milliseconds left of the next holder's lock");
    equal(await next.release(), true, "release() of the next holder");
  });

  scenario("a release that overtakes its acquire leaves nothing behind", async (fixture) => {
    const { transport, open, otherLocks, assertFree, waitUntil, cleanedUp } = fixture;
    const late = holdRequestsBack();
    const tapped = createTap(transport, onFirstRequest(late.intercept));
    // A quorum's round ends in time for another attempt.
    const options = { wait: "200ms", ttl: "60s", waitUntil, maxAttempts: fixture.isQuorum ? 1 : Infinity };
    await rejectsWithCode(open(tapped.transport).acquire("a", options), "BACKEND", "acquire() without a response");
    await cleanedUp();

    await late.arrive();
    await assertFree("a", "after the late acquire");

    const next = await otherLocks.acquire("a");
    for (const request of tapped.requests) await request();
    equal(await next.verify(), true, "verify() of the next holder");
    await next.release();
    await assertFree("a", "after the next holder");
  });

  scenario("a delayed cleanup does not release the lock that a retry acquired", async ({ transport, open }) => {
    const late = holdRequestsBack();
    const executedUnanswered: Interceptor = async (request) => {
      await request();
      return new Promise(() => {});
    };
    const tapped = createTap(transport, onFirstRequest(executedUnanswered, late.intercept));
    const locks = open(tapped.transport);

    await rejectsWithCode(
      locks.acquire("a", { wait: "200ms", ttl: "500ms" }),
      "BACKEND",
      "acquire() without a response",
    );
    await until(() => tapped.requests.length > 1, "no cleanup was sent");

    tapped.intercept = passThrough;
    const lease = await locks.acquire("a", { ttl: "20s" });
    await late.arrive();
    equal(await lease.verify(), true, "verify() after the cleanup arrived");
    equal(await lease.release(), true, "release()");
  });

  scenario(
    "a reply that arrives after the TTL does not count as an acquisition",
    async ({ transport, open, otherLocks }) => {
      const tapped = createTap(transport);
      tapped.intercept = onFirstRequest(async (request) => {
        const elapsed = startStopwatch();
        const reply = await request();
        // A command times out after the TTL. A reply just before that is also too late, because of the margin for clock
        // drift.
        await sleep(1965 - elapsed());
        return reply;
      });

      const lease = await open(tapped.transport).acquire("a", { ttl: "2s", wait: "1m" });
      equal(lease.held, true, "held");
      atMost(lease.remaining(), 2000, "remaining()");
      ok(tapped.requests.length > 1, "a reply was accepted although the lock had already expired");

      const next = await otherLocks.acquire("a");
      equal(lease.held, false, "held after another caller acquired the lock");
      equal(await next.verify(), true, "verify() of the next holder");
    },
  );

  scenario("a slow answer reduces the lease's remaining time", async ({ transport, open }) => {
    const tapped = createTap(transport);
    tapped.intercept = onFirstRequest(async (request) => {
      const reply = await request();
      await sleep(500);
      return reply;
    });

    const lease = await open(tapped.transport).acquire("a", { ttl: "30s" });
    // The margin for clock drift accounts for only 302 ms.
    atMost(lease.remaining(), 29_500, "remaining() of a 30 s lock that took 500 ms to acquire");
    equal(await lease.release(), true, "release()");
  });

  scenario("a lease's own requests are sent one at a time", async ({ transport, open, assertFree }) => {
    const tapped = createTap(transport);
    const lease = await open(tapped.transport).acquire("a", { ttl: "20s" });
    let inFlight = 0;
    let most = 0;
    tapped.intercept = async (request) => {
      most = Math.max(most, ++inFlight);
      await sleep(20);
      return request().finally(() => inFlight--);
    };

    const calls = [lease.extend("30s"), lease.verify(), lease.extend("40s"), lease.verify(), lease.release()];
    await Promise.allSettled(calls);
    equal(await calls.at(-1), true, "release()");
    equal(most, 1, "requests in flight for one lease");
    await assertFree("a", "after the release");
  });
}
