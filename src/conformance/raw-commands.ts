import { atLeast, atMost, equal, includes, rejectsWithCode } from "./assert.ts";
import type { Scenario } from "./fixture.ts";
import type { Commands } from "./options.ts";
import { startStopwatch } from "./time.ts";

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

  scenario("scripts are sent again after SCRIPT FLUSH", async ({ locks, assertFree }) => {
    async function useEveryScript(beforeStep: () => unknown): Promise<void> {
      await beforeStep();
      const lease = await locks.acquire("a");
      await beforeStep();
      await lease.extend("10m");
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
