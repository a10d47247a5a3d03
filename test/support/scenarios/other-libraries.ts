import { atLeast, equal, ok, rejectsWithCode } from "../../../src/conformance/assert.ts";
import { until } from "../../../src/conformance/time.ts";
import type { Scenario, TimedScenario } from "./fixture.ts";
import { releaseInTime } from "./pace.ts";

/** Lock values that other libraries might write. Some of them are valid JSON. */
const TOKENS = ["6f1d0e2c-3b1a-4f0e-9f53-2d7c8c9c1a55", "12345", "true", "null", "[1]", '{"a":1}', " "];

/** holdfast and any library that locks the same key with `SET key value NX PX` exclude each other. */
export function testOtherLibraries(scenario: Scenario, timed: TimedScenario): void {
  for (const token of TOKENS) {
    scenario(
      `another library's lock with the value ${JSON.stringify(token)} excludes holdfast`,
      async ({ otherTransport, prefix, locks, assertTaken, waitUntil, cleanedUp }) => {
        equal(await otherTransport.set(`${prefix}a`, token, { nx: true, px: 20_000 }), "OK", "their SET NX PX");
        equal(await locks.tryAcquire("a"), null, "tryAcquire()");
        equal(await locks.tryAcquire("a", { fence: false }), null, "tryAcquire() with fence: false");
        const error = await rejectsWithCode(locks.acquire("a", { maxAttempts: 2, waitUntil }), "TIMEOUT", "acquire()");
        await cleanedUp();
        equal(error.holder, undefined, "error.holder for a holder without a label");

        const { held, holders } = await locks.query("a");
        equal(held, true, "held");
        equal(holders[0]?.owner, undefined, "owner");
        equal(holders[0]?.fence, undefined, "fence");
        await assertTaken("a", "after our attempts");

        ok(await locks.forceRelease("a"), "forceRelease() found nothing");
        equal((await locks.query("a")).held, false, "held after forceRelease()");
      },
    );
  }

  scenario("acquire waits for another library's lock to expire", async ({ otherTransport, prefix, locks }) => {
    await otherTransport.set(`${prefix}a`, "theirs", { nx: true, px: 300 });
    const lease = await locks.acquire("a", { wait: "1m", ttl: "20s" });
    equal(await lease.verify(), true, "verify()");
    atLeast(lease.remaining(), 5000, "remaining()");
  });

  timed("an expired lease does not release another library's lock", async ({ otherTransport, prefix, locks }, ms) => {
    const lease = await locks.acquire("a", { ttl: ms(1000) });
    const theirs = () => otherTransport.set(`${prefix}a`, "theirs", { nx: true, px: 20_000 });
    await until(async () => (await theirs()) === "OK", "our lock did not expire");
    equal(await releaseInTime(lease, ms(1000)), false, "release() of our lease");
    equal((await locks.query("a")).held, true, "held");
    await locks.forceRelease("a");
  });
}
