import { atMost, equal, fails, ok } from "./assert.ts";
import type { Scenario } from "./fixture.ts";
import { until } from "./time.ts";

/** Each acquisition of a lock gets a larger fencing token than the one before. */
export function testFencing(scenario: Scenario): void {
  scenario("fencing tokens increase with every acquisition, across clients", async ({ locks, others }) => {
    let last = 0;
    for (let turn = 0; turn < 12; turn++) {
      const lease = await (turn % 2 ? locks : others).acquire("a");
      ok(Number.isSafeInteger(lease.fence), `fencing token ${lease.fence} is not a safe integer`);
      ok(lease.fence > last, `acquisition ${turn + 1}: fencing token ${lease.fence} is not larger than ${last}`);
      last = lease.fence;
      await lease.release();
    }
  });

  scenario("fencing tokens increase after expiry, deletion and forceRelease", async ({ locks, others, remove }) => {
    const first = await locks.acquire("a", { ttl: "1s" });
    const second = await others.acquire("a");
    ok(second.fence > first.fence, `after expiry: ${second.fence} is not larger than ${first.fence}`);

    await remove(second);
    const third = await locks.acquire("a");
    ok(third.fence > second.fence, `after a deletion: ${third.fence} is not larger than ${second.fence}`);

    await others.forceRelease("a");
    const fourth = await others.acquire("a");
    ok(fourth.fence > third.fence, `after forceRelease(): ${fourth.fence} is not larger than ${third.fence}`);
  });

  scenario("fencing tokens increase under contention", async ({ locks, others }) => {
    const fences: number[] = [];
    const callers = Array.from({ length: 8 }, (_, index) =>
      (index % 2 ? locks : others).request("a", { wait: "1m" }, ({ fence }) => void fences.push(fence)),
    );
    await Promise.all(callers);
    equal(fences.join(), [...fences].sort((a, b) => a - b).join(), "fencing tokens in acquisition order");
    equal(new Set(fences).size, 8, "distinct fencing tokens");
  });

  scenario("a lease keeps its fencing token, and query reports it", async ({ locks, others }) => {
    const lease = await locks.acquire("a", { ttl: "1500ms", renew: true });
    const { fence, expiresAt } = lease;
    await until(() => lease.expiresAt > expiresAt + 50 || !lease.held, "nothing was renewed");
    equal(lease.fence, fence, "the fencing token after a renewal");

    const second = await others.acquire("b", { ttl: "20s" });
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
    async ({ locks, others, fair }) => {
      const lease = await locks.acquire("a", { fence: false });
      await fails((async () => lease.fence)(), "OPTIONS", "lease.fence with fence: false");
      const { held, holders, remaining } = await others.query("a");
      equal(held, true, "held");
      if (!fair) equal(holders[0]?.fence, undefined, "the fencing token from query()");
      atMost(remaining, 30_000, "milliseconds left");

      equal(await lease.verify(), true, "verify()");
      await lease.extend("40s");
      equal(await lease.release(), true, "release()");
    },
  );

  scenario("fencing tokens increase across acquisitions with fence: false", async ({ locks, others, fair }) => {
    const first = await locks.acquire("a");
    await first.release();
    await others.request("a", { fence: false }, () => {});
    const second = await locks.acquire("a");
    ok(second.fence > first.fence, `fencing token ${second.fence} is not larger than ${first.fence}`);
    await second.release();

    const without = await others.acquire("a", { fence: false });
    const { holders } = await locks.query("a");
    if (!fair) equal(holders[0]?.fence, undefined, "the next holder's fencing token from query()");
    await without.release();
  });
}
