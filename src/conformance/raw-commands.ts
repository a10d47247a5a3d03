import { atLeast, atMost, equal, includes, ok, rejectsWithCode } from "./assert.ts";
import type { Scenario } from "./fixture.ts";
import { createTap } from "./tap.ts";
import { startStopwatch } from "./time.ts";

/** Sends a raw command and resolves to its reply: a string, an integer or `null`. On a cluster, route it by its key. */
export type Commands = (args: string[]) => Promise<unknown>;

const COMPARE_AND_DELETE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";

/** Inspects the backend directly, bypassing the library. */
export function testWithRawCommands(scenario: Scenario, commands: Commands): void {
  scenario("the key is the prefix plus the name, and its value is the token", async ({ locks, prefix }) => {
    for (const fence of [true, false]) {
      const lease = await locks.acquire("a", { fence, owner: "me" });
      equal(await commands(["GET", `${prefix}a`]), lease.token, "the value of the key");
      await lease.release();
      equal(await commands(["EXISTS", `${prefix}a`]), 0, "EXISTS after the release");
    }
  });

  scenario("the key has the lock's TTL", async ({ locks, prefix }) => {
    for (const fence of [true, false]) {
      const elapsed = startStopwatch();
      const lease = await locks.acquire("a", { fence, ttl: "20s" });
      const left = Number(await commands(["PTTL", `${prefix}a`]));
      atMost(left, 20_000, "PTTL after acquire()");
      atLeast(left, 20_000 - elapsed() - 200, "PTTL after acquire()");

      await lease.extend("60s");
      atLeast(Number(await commands(["PTTL", `${prefix}a`])), 60_000 - elapsed() - 200, "PTTL after extend()");
      await lease.release();
    }
  });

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

  scenario("scripts are sent again after SCRIPT FLUSH", async ({ locks, assertFree }) => {
    async function useEveryScript(beforeStep: () => unknown): Promise<void> {
      await beforeStep();
      const lease = await locks.acquire("a");
      await beforeStep();
      await lease.extend("40s");
      await beforeStep();
      equal(await lease.verify(), true, "verify()");
      await beforeStep();
      equal((await locks.query("a")).held, true, "held");
      await beforeStep();
      equal(await lease.release(), true, "release()");
      await beforeStep();
      equal(await locks.forceRelease("a"), false, "forceRelease()");
    }

    // An adapter may only switch to EVALSHA for a script that it has sent more than once.
    await useEveryScript(() => {});
    await useEveryScript(() => {});
    await useEveryScript(() => commands(["SCRIPT", "FLUSH"]));
    await assertFree("a", "at the end");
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

  scenario("a key that has the wrong type is reported and left unchanged", async ({ locks, prefix }) => {
    await commands(["HSET", `${prefix}a`, "field", "value"]);
    try {
      for (const fence of [true, false]) {
        // Retrying cannot help, so this fails immediately despite the long wait.
        const call = locks.acquire("a", { fence, wait: "1h" });
        const error = await rejectsWithCode(call, "BACKEND", "acquire() of a key that is a hash");
        includes(error.message, "WRONGTYPE", "the message of acquire()");
      }

      const error = await rejectsWithCode(locks.query("a"), "BACKEND", "query() of a key that is a hash");
      includes(error.message, "WRONGTYPE", "the message of query()");
      equal(await commands(["HGET", `${prefix}a`, "field"]), "value", "the hash's value");
    } finally {
      await commands(["DEL", `${prefix}a`]);
    }
  });
}
