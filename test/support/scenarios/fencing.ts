import { atMost, equal, ok, rejectsWithCode } from "../../../src/conformance/assert.ts";
import { until } from "../../../src/conformance/time.ts";
import type { Scenario } from "./fixture.ts";

/** Each acquisition of a lock gets a larger fencing token than the one before. */
export function testFencing(scenario: Scenario): void {
  scenario("fencing tokens increase with every acquisition, across clients", async ({ locks, otherLocks }) => {
    let last = 0;
    for (let turn = 0; turn < 12; turn++) {
      const lease = await (turn % 2 ? locks : otherLocks).acquire("a");
      ok(Number.isSafeInteger(lease.fence), `fencing token ${lease.fence} is not a safe integer`);
      ok(lease.fence > last, `acquisition ${turn + 1}: fencing token ${lease.fence} is not larger than ${last}`);
      last = lease.fence;
      await lease.release();
    }
  });

  scenario("fencing tokens increase after expiry, deletion and forceRelease", async ({ locks, otherLocks, remove }) => {
    const first = await locks.acquire("a", { ttl: "1s" });
    const second = await otherLocks.acquire("a");
    ok(second.fence > first.fence, `after expiry: ${second.fence} is not larger than ${first.fence}`);

    await remove(second);
    const third = await locks.acquire("a");
    ok(third.fence > second.fence, `after a deletion: ${third.fence} is not larger than ${second.fence}`);

    await otherLocks.forceRelease("a");
    const fourth = await otherLocks.acquire("a");
    ok(fourth.fence > third.fence, `after forceRelease(): ${fourth.fence} is not larger than ${third.fence}`);
  });

  scenario("fencing tokens increase under contention", async ({ locks, otherLocks }) => {
    const fences: number[] = [];
    const callers = Array.from({ length: 8 }, (_, index) =>
      (index % 2 ? locks : otherLocks).request("a", { wait: "1m" }, ({ fence }) => void fences.push(fence)),
    );
    await Promise.all(callers);
    equal(fences.join(), fences.toSorted((a, b) => a - b).join(), "fencing tokens in acquisition order");
    equal(new Set(fences).size, 8, "distinct fencing tokens");
  });

  scenario("a lease keeps its fencing token, and query reports it", async ({ locks, otherLocks }) => {
    const lease = await locks.acquire("a", { ttl: "1500ms", renew: true });
    const { fence, expiresAt } = lease;
    await until(() => lease.expiresAt > expiresAt + 50 || !lease.held, "nothing was renewed");
    equal(lease.fence, fence, "the fencing token after a renewal");

    const second = await otherLocks.acquire("b", { ttl: "20s" });
    const minted = second.fence;
    await second.extend("40s");
    await second.verify();
    equal(second.fence, minted, "the fencing token after extend() and verify()");
    equal((await locks.query("b")).holders[0]?.fence, minted, "the fencing token from query()");

    await second.release();
    equal(second.fence, minted, "the fencing token after the release");
  });

  scenario(
    "with fence: false, lease.fence throws and query reports no fencing token",
    async ({ locks, otherLocks, fair }) => {
      const lease = await locks.acquire("a", { fence: false });
      await rejectsWithCode((async () => lease.fence)(), "OPTIONS", "lease.fence with fence: false");
      const { held, holders, remaining } = await otherLocks.query("a");
      equal(held, true, "held");
      if (!fair) equal(holders[0]?.fence, undefined, "the fencing token from query()");
      atMost(remaining, 30_000, "milliseconds left");

      equal(await lease.verify(), true, "verify()");
      await lease.extend("40s");
      equal(await lease.release(), true, "release()");
    },
  );

  scenario("fencing tokens increase across acquisitions with fence: false", async ({ locks, otherLocks, fair }) => {
    const first = await locks.acquire("a");
    await first.release();
    await otherLocks.request("a", { fence: false }, () => {});
    const second = await locks.acquire("a");
    ok(second.fence > first.fence, `fencing token ${second.fence} is not larger than ${first.fence}`);
    await second.release();

    const without = await otherLocks.acquire("a", { fence: false });
    const { holders } = await locks.query("a");
    if (!fair) equal(holders[0]?.fence, undefined, "the next holder's fencing token from query()");
    await without.release();
  });
}
