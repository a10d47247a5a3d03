import type { Lease, LockEvent } from "../index.ts";
import { atLeast, atMost, equal, ok, rejects } from "./assert.ts";
import type { Scenario, TimedScenario } from "./fixture.ts";
import { beforeExpiry, releaseInTime, unlessExpired, unlessSlowerThan } from "./pace.ts";
import { createTap } from "./tap.ts";
import { sleep, startStopwatch, until, untilAborted } from "./time.ts";

/** `request` and automatic renewal. */
export function testRenewal(scenario: Scenario, timed: TimedScenario): void {
  scenario(
    "request returns the callback's result and releases the lock",
    async ({ locks, assertTaken, assertFree }) => {
      const result = { any: "value" };
      let lease: Lease | undefined;
      const returned = await locks.request("a", async (held) => {
        lease = held;
        equal(held.held, true, "held in the callback");
        await assertTaken("a", "while the callback runs");
        return result;
      });

      equal(returned, result, "what request() resolves to");
      equal(lease?.held, false, "held after the callback");
      equal(lease?.signal.aborted, false, "signal.aborted after the release");
      await assertFree("a", "after the callback");

      equal(await locks.request("a", () => 42), 42, "what request() resolves to for a callback that is not async");
      equal(await locks.request("a", () => undefined), undefined, "what request() resolves to for no value");
    },
  );

  scenario("request rethrows the callback's error and releases the lock", async ({ locks, assertFree }) => {
    const error = new Error("the callback's");
    const thrown = locks.request("a", () => {
      throw error;
    });
    equal(await rejects(thrown, "request()"), error, "what request() rejects with when the callback throws");
    await assertFree("a", "after the callback threw");

    const rejected = locks.request("a", async () => Promise.reject("no error object"));
    equal(await rejects(rejected, "request()"), "no error object", "what request() rejects with");
    await assertFree("a", "after the callback rejected");
  });

  scenario("options passed to request override the defaults", async ({ open, transport }) => {
    const locks = open(transport, { owner: "default", ttl: "20s" });
    await locks.request("a", { owner: undefined }, (lease) => equal(lease.owner, "default", "owner"));
    await locks.request("a", { owner: "own" }, (lease) => equal(lease.owner, "own", "owner"));
    await locks.request("a", { ttl: "40s" }, (lease) => atLeast(lease.remaining(), 30_000, "remaining()"));
  });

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

  timed("acquire renews only with renew: true", async ({ locks, assertTaken }, ms) => {
    const renewed = await locks.acquire("a", { ttl: `${ms(1200)}ms`, renew: true });
    const left = await locks.acquire("b", { ttl: `${ms(1200)}ms` });
    await untilAborted(left.signal, "the signal of a lease without renewal did not abort");
    equal(left.held, false, "held without renewal");

    await sleep(ms(300));
    await beforeExpiry(renewed, async () => {
      equal(renewed.held, true, "held with renewal");
      await assertTaken("a", "after its TTL");
      equal(await renewed.release(), true, "release()");
    });
  });

  timed("a ttl of 100 ms is renewed at most about four times per TTL", async ({ transport, open }, ms) => {
    const tapped = createTap(transport);
    const options = { ttl: `${ms(100)}ms`, renew: true, wait: ms(2000) } as const;
    // A response that takes longer than the TTL is discarded, so a slow backend may use up the wait.
    const lease = await unlessSlowerThan(ms(1000), () => open(tapped.transport).acquire("a", options));

    const before = tapped.requests.length;
    const elapsed = startStopwatch();
    await sleep(ms(600));
    atMost(tapped.requests.length - before, (4 * elapsed()) / ms(100) + 2, `renewals in ${Math.round(elapsed())} ms`);

    // On a slow machine such a short lock may be lost, and `release` could then reject.
    await lease[Symbol.asyncDispose]();
  });

  timed("nothing is sent after request has resolved", async ({ transport, open }, ms) => {
    const tapped = createTap(transport);
    const locks = open(tapped.transport);
    await unlessExpired(locks.request("a", { ttl: ms(1500) }, () => sleep(ms(700))));
    const after = tapped.requests.length;
    await sleep(ms(700));
    equal(tapped.requests.length, after, "requests sent later");
  });

  timed("nothing is sent after a release with a renewal in flight", async ({ transport, open, assertFree }, ms) => {
    const tapped = createTap(transport);
    const lease = await open(tapped.transport).acquire("a", { ttl: `${ms(1200)}ms`, renew: true });
    tapped.intercept = async (request) => {
      await sleep(100);
      return request();
    };

    await until(() => tapped.requests.length > 1 || !lease.held, "nothing was renewed");
    await releaseInTime(lease, ms(1200));

    const after = tapped.requests.length;
    await assertFree("a", "after the release");
    await sleep(ms(700));
    equal(tapped.requests.length, after, "requests sent later");
  });

  scenario("events report the name and owner but not the token", async ({ transport, open }) => {
    const events: LockEvent[] = [];
    const locks = open(transport, { owner: "me", onEvent: (event) => void events.push(event) });
    const token = await locks.request("a", ({ token }) => token);
    equal(events.map(({ type }) => type).join(), "acquired,released", "events of an uncontended request");
    ok(
      events.every(({ name, owner }) => name === "a" && owner === "me"),
      "an event lacks the name or the owner",
    );
    ok(!JSON.stringify(events).includes(token.slice(0, 23)), "an event contains the token");
  });

  scenario("an error thrown by onEvent does not affect the call", async ({ transport, open }) => {
    const locks = open(transport, {
      onEvent() {
        throw new Error("the handler's own");
      },
    });
    equal(await locks.request("a", () => 1), 1, "what request() resolves to");
  });
}
