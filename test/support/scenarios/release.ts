import { atMost, equal, ok, rejectsWithCode } from "../../../src/conformance/assert.ts";
import { sleep, startStopwatch, until } from "../../../src/conformance/time.ts";
import type { Scenario, TimedScenario } from "./fixture.ts";
import { unlessSlowerThan } from "./pace.ts";
import { createTap, loseRequest } from "./tap.ts";

/** Releasing a lock, and `minHold`. */
export function testRelease(scenario: Scenario, timed: TimedScenario): void {
  scenario("a released lock is free", async ({ locks, otherLocks, assertFree }) => {
    const lease = await locks.acquire("a");
    equal(await lease.release(), true, "release()");
    const { held, kept, holders, remaining } = await otherLocks.query("a");
    ok(!held && !kept && holders.length === 0 && remaining === 0, "query() did not report a released lock as free");
    await assertFree("a", "after the release");
  });

  scenario("release is idempotent", async ({ locks, otherLocks }) => {
    const lease = await locks.acquire("a");
    equal((await Promise.all([lease.release(), lease.release()])).join(), "true,true", "two concurrent releases");
    const next = await otherLocks.acquire("a");
    equal(await lease.release(), true, "a third release");
    equal(await next.verify(), true, "verify() of the next holder's lease");
  });

  scenario("a released lease cannot be extended or verified", async ({ transport, open, assertFree }) => {
    const tapped = createTap(transport);
    const lease = await open(tapped.transport).acquire("a");
    await lease.release();

    const sent = tapped.requests.length;
    await rejectsWithCode(lease.extend(), "LOST", "extend() after the release");
    equal(await lease.verify(), false, "verify() after the release");
    equal(tapped.requests.length, sent, "requests sent after the release");
    await assertFree("a", "after the release");
  });

  scenario("a lease is disposable, and its disposal never throws", async ({ transport, open, locks, assertFree }) => {
    const lease = await locks.acquire("a");
    await lease[Symbol.asyncDispose]();
    await assertFree("a", "after the disposal");
    await lease[Symbol.asyncDispose]();

    const failures: (string | undefined)[] = [];
    const tapped = createTap(transport);
    const cut = open(tapped.transport, { onEvent: ({ type, during }) => type === "failed" && failures.push(during) });
    const lost = await cut.acquire("b");

    tapped.intercept = refuseRequest;
    await lost[Symbol.asyncDispose]();
    equal(failures.join(), "release", "the failures reported to onEvent");
    equal(await locks.forceRelease("b"), true, "forceRelease()");
  });

  scenario("a failed release does not replace the result of request", async ({ transport, open, locks }) => {
    const tapped = createTap(transport);
    const result = await open(tapped.transport).request("a", () => {
      tapped.intercept = refuseRequest;
      return "done";
    });
    equal(result, "done", "what request() resolves to");
    equal(await locks.forceRelease("a"), true, "forceRelease()");
  });

  scenario("release rejects if its outcome is unknown", async ({ transport, open }) => {
    const tapped = createTap(transport);
    const lease = await open(tapped.transport).acquire("a", { ttl: "1s" });
    tapped.intercept = loseRequest;
    await rejectsWithCode(lease.release(), "BACKEND", "release() without a connection");
  });

  for (const fence of [true, false]) {
    timed(`minHold keeps the lock after the release, ${fence ? "with" : "without"} fencing`, async (fixture, ms) => {
      const { transport, open, otherLocks, assertTaken } = fixture;
      const tapped = createTap(transport);
      const locks = open(tapped.transport, { minHold: ms(2500), fence });

      const elapsed = startStopwatch();
      const lease = await locks.acquire("a");
      const sent = tapped.requests.length;
      equal(await lease.release(), true, "release()");
      const releases = tapped.requests.slice(sent);

      const kept = await otherLocks.query("a");
      equal(kept.held, false, "held");
      atMost(kept.remaining, ms(2500), "milliseconds left");
      await unlessSlowerThan(ms(2500) - elapsed(), async () => {
        equal(kept.kept, true, "kept");
        await assertTaken("a", "within minHold");
        equal(await locks.tryAcquire("a"), null, "tryAcquire() of the same caller");
      });

      const copy = () => otherLocks.restore({ name: "a", token: lease.token });
      equal(await copy().verify(), false, "verify() of a kept lock");
      await rejectsWithCode(copy().extend("60s"), "LOST", "extend() of a kept lock");

      await sleep(150);
      for (const request of releases) await request();
      atMost(
        (await otherLocks.query("a")).remaining,
        Math.max(0, kept.remaining - 100),
        "milliseconds left after a duplicate release",
      );

      const next = await otherLocks.acquire("a", { ttl: "20s" });
      for (const request of releases) await request();
      equal(await next.verify(), true, "verify() of the next holder after another duplicate release");
      atMost((await otherLocks.query("a")).remaining, 20_000, "milliseconds left of the next holder's lock");
    });
  }

  scenario("a release after minHold frees the lock immediately", async ({ locks, assertFree }) => {
    const lease = await locks.acquire("a", { minHold: "100ms", ttl: "20s" });
    await sleep(120);
    equal(await lease.release(), true, "release()");
    await assertFree("a", "after minHold");
  });

  timed("minHold keeps the lock after its holder crashes", async ({ transport, open, locks, assertTaken }, ms) => {
    const tapped = createTap(transport);
    const elapsed = startStopwatch();
    await open(tapped.transport).acquire("a", { ttl: "200ms", minHold: ms(2000) });

    tapped.intercept = refuseRequest;
    await sleep(300);
    await unlessSlowerThan(ms(2000) - elapsed(), () => assertTaken("a", "within minHold"));
    atMost((await locks.query("a")).remaining, ms(2000), "milliseconds left");
    await until(async () => !(await locks.query("a")).held, "the lock did not expire");
  });
}

/** Fails with a definitive error, so that the library does not retry. */
async function refuseRequest(): Promise<never> {
  throw Object.assign(new Error("conformance: refused"), { definitive: true });
}
