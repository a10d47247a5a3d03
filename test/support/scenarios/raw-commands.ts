import { equal, ok, rejectsWithCode } from "../../../src/conformance/assert.ts";
import type { Commands } from "../../../src/conformance/index.ts";
import type { Scenario } from "./fixture.ts";
import { createTap } from "./tap.ts";

const COMPARE_AND_DELETE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";

/** Inspects the backend directly, bypassing the library. */
export function testWithRawCommands(scenario: Scenario, commands: Commands): void {
  scenario("every key that a lock leaves behind has a TTL", async ({ transport, open, locks }) => {
    const tapped = createTap(transport);
    const watched = open(tapped.transport);

    for (const name of ["a", "b"]) await watched.request(name, () => {});
    await locks.acquire("a");
    equal(await watched.tryAcquire("a"), null, "tryAcquire()");
    await watched.forceRelease("a");
    const kept = await watched.acquire("c", { minHold: "2s" });
    await kept.release();

    ok(tapped.keys.size >= 3, "the requests used fewer than 3 keys");
    for (const key of tapped.keys) {
      const left = Number(await commands(["PTTL", key]));
      ok(left >= 0 || left === -2, `the key ${JSON.stringify(key)} has a PTTL of ${left}, so it would never expire`);
    }
  });

  scenario("fencing tokens increase even if their counter is lost", async ({ transport, open, prefix }) => {
    const tapped = createTap(transport);
    const locks = open(tapped.transport);
    let last = 0;
    for (let turn = 0; turn < 3; turn++) {
      const lease = await locks.acquire("a");
      ok(lease.fence > last, `fencing token ${lease.fence} is not larger than ${last}`);
      last = lease.fence;
      await lease.release();
      for (const key of tapped.keys) if (key !== `${prefix}a`) await commands(["DEL", key]);
    }
  });

  scenario(
    "another library's compare-and-delete frees its own lock, not ours",
    async ({ locks, prefix, assertTaken }) => {
      const key = `${prefix}a`;
      const free = (token: string) => commands(["EVAL", COMPARE_AND_DELETE, "1", key, token]);

      equal(await commands(["SET", key, "theirs", "NX", "PX", "20000"]), "OK", "their SET NX PX");
      equal(await locks.tryAcquire("a"), null, "tryAcquire() while they have the lock");
      equal(await free("theirs"), 1, "their compare-and-delete");

      const lease = await locks.acquire("a");
      equal(
        await commands(["SET", key, "theirs", "NX", "PX", "20000"]),
        null,
        "their SET NX PX while we have the lock",
      );
      equal(await free("theirs"), 0, "their compare-and-delete while we have the lock");
      await assertTaken("a", "after their attempts");
      equal(await lease.release(), true, "release()");
    },
  );

  scenario("a key that an operator deletes makes the holder lose the lock", async ({ locks, prefix }) => {
    const lease = await locks.acquire("a");
    await commands(["DEL", `${prefix}a`]);
    equal(await lease.verify(), false, "verify()");
    const error = await rejectsWithCode(lease.extend(), "LOST", "extend()");
    equal(error.reason, "deleted", "the loss reason");
  });

  scenario("a lock without expiry stays held until it is force-released", async ({ locks, prefix }) => {
    await commands(["SET", `${prefix}a`, "by hand"]);
    equal(await locks.tryAcquire("a"), null, "tryAcquire()");
    const { held, remaining } = await locks.query("a");
    equal(held, true, "held");
    equal(remaining, Number.POSITIVE_INFINITY, "remaining");

    equal(await locks.forceRelease("a"), true, "forceRelease()");
    equal((await locks.query("a")).held, false, "held after forceRelease()");
  });
}
