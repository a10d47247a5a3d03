import { assertRefusedByQuorum, equal, ok, rejectsWithCode } from "../../../src/conformance/assert.ts";
import type { Scenario } from "./fixture.ts";

/** Semaphores, read-write locks, `steal` and multi-key locks. */
export function testSharing(scenario: Scenario): void {
  scenario(
    "limit, shared mode and steal work on one server and are rejected by a quorum",
    async ({ locks, isQuorum }) => {
      const variants = [{ limit: 2 }, { mode: "shared" }, { steal: true }] as const;
      for (const options of variants) {
        if (isQuorum) {
          await rejectsWithCode(locks.acquire("x", options), "OPTIONS", `acquire() with ${JSON.stringify(options)}`);
        } else await (await locks.acquire("x", options)).release();
      }
      if (isQuorum) await rejectsWithCode(locks.acquire(["x", "y"]), "OPTIONS", "acquire() of two names");
    },
  );

  scenario("a permit's owner may contain a NUL", async ({ locks, otherLocks, assertFree, isQuorum }) => {
    const options = { limit: 2, owner: "tenant\0job" };
    if (isQuorum) return assertRefusedByQuorum(locks.acquire("x", options));

    await locks.acquire("x", options);

    equal((await otherLocks.query("x")).holders[0]?.owner, options.owner, "the owner");
    equal(await otherLocks.forceRelease("x", { owner: options.owner }), true, "forceRelease()");
    await assertFree("x", "after forceRelease()");
  });

  scenario("a weight takes several permits, all or none", async ({ locks, otherLocks, assertFree, isQuorum }) => {
    const heavy = { limit: 5, weight: 3, ttl: "1m" };
    if (isQuorum) return assertRefusedByQuorum(locks.acquire("x", heavy));

    const first = await locks.acquire("x", heavy);
    await first.extend("2m");
    equal(await otherLocks.tryAcquire("x", heavy), null, "tryAcquire() of three permits while two are free");
    const light = await otherLocks.acquire("x", { ...heavy, weight: 2 });
    equal(await otherLocks.tryAcquire("x", { limit: 5 }), null, "tryAcquire() while all permits are in use");
    const { holders } = await otherLocks.query("x");
    equal(holders.map(({ weight }) => weight).join(), "3,2", "the weights of the holders");

    equal(await first.release(), true, "release()");
    const second = await otherLocks.acquire("x", heavy);
    for (const lease of [light, second]) equal(await lease.release(), true, "release() of a later holder");
    await assertFree("x", "after all of them");
  });

  scenario(
    "readers share the lock, and a writer holds it exclusively",
    async ({ locks, otherLocks, assertTaken, assertFree, isQuorum }) => {
      if (isQuorum) return assertRefusedByQuorum(locks.acquire("x", { mode: "shared" }));

      const first = await locks.acquire("x", { mode: "shared" });
      const second = await otherLocks.acquire("x", { mode: "shared" });
      await assertTaken("x", "with two readers");

      equal(await first.release(), true, "release() of the first");
      await assertTaken("x", "with one reader");
      equal(await second.verify(), true, "verify() of the second");
      await second.extend("1m");
      equal(await second.release(), true, "release() of the second");
      await assertFree("x", "after both");

      const writer = await locks.acquire("x");
      ok(writer.fence > first.fence, "the writer's fencing token is not larger than that of the earlier readers");
      equal(
        await otherLocks.tryAcquire("x", { mode: "shared" }),
        null,
        "shared tryAcquire() while a writer holds the lock",
      );
      await writer.release();
    },
  );

  scenario("steal immediately takes the lock from one or many holders", async ({ locks, otherLocks, isQuorum }) => {
    if (isQuorum) return assertRefusedByQuorum(locks.acquire("x", { steal: true }));

    const old = [await locks.acquire("x", { limit: 2 }), await locks.acquire("x", { limit: 2 })];
    const first = await otherLocks.acquire("x", { steal: true });
    const second = await locks.acquire("x", { steal: true });

    ok(second.fence > first.fence && first.fence > (old[0]?.fence ?? 0), "the fencing tokens did not increase");
    for (const lease of [...old, first]) equal(await lease.verify(), false, "verify() of an old holder");
    equal(await second.release(), true, "release()");
  });
}
