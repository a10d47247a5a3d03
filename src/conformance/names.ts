import { equal, includes, rejectsWithCode } from "./assert.ts";
import type { Scenario } from "./fixture.ts";
import { createTap } from "./tap.ts";

const NAMES: readonly (readonly [what: string, name: string])[] = [
  ["a space", " "],
  ["leading and trailing spaces", " a b "],
  ["a hash tag", "{user:1}:lock"],
  ["an empty hash tag", "{}x}"],
  ["unclosed braces", "{{a"],
  ["reversed braces", "}{"],
  ["nested braces", "{a{b}c}"],
  ["quotes and a backslash", `"it's" \\n \`$\``],
  ["a newline, a tab and a NUL", "a\r\n\tb\0c"],
  ["non-ASCII letters", "żółć 鎖 قفل"],
  ["surrogate pairs", "🔒👩‍🔧"],
  ["a glob pattern", "*?[a-z]^"],
  ["a number", "42"],
  ["JSON", '{"a":[1,null]}'],
  ["a Redis keyword", "NX"],
  ["1,024 bytes", "x".repeat(1024)],
  ["1,024 bytes of multibyte characters", `${"鎖".repeat(341)}x`],
];

const INVALID_NAMES: readonly (readonly [what: string, name: unknown])[] = [
  ["that is empty", ""],
  ["of 1,025 bytes", "x".repeat(1025)],
  ["of 1,026 bytes in 342 characters", "鎖".repeat(342)],
  ["with a lone surrogate", "a\ud800"],
  ["that is not a string", 42],
];

/** A lock name can be any string of 1 to 1,024 bytes. */
export function testNames(scenario: Scenario): void {
  for (const [what, name] of NAMES) {
    scenario(`a name can consist of ${what}`, async ({ locks, otherLocks, assertTaken, assertFree }) => {
      const lease = await locks.acquire(name, { ttl: "20s" });
      equal(lease.name, name, "the lease's name");
      await assertTaken(name, "while it is held");
      await assertFree(`${[...name].slice(1).join("")}-`, "another name");

      const snapshot = await otherLocks.query(name);
      equal(snapshot.name, name, "the snapshot's name");
      equal(snapshot.holders[0]?.fence, lease.fence, "the fencing token from query()");

      await lease.extend("30s");
      equal(await lease.verify(), true, "verify()");
      equal(await lease.release(), true, "release()");
      await assertFree(name, "after the release");
    });
  }

  for (const [what, name] of INVALID_NAMES) {
    scenario(`a name ${what} is rejected without sending a request`, async ({ transport, open }) => {
      const tapped = createTap(transport);
      const locks = open(tapped.transport);
      const wrong = name as string;

      const error = await rejectsWithCode(locks.acquire(wrong), "OPTIONS", "acquire() with that name");
      includes(error.message, "name", "the message");
      await rejectsWithCode(locks.tryAcquire(wrong), "OPTIONS", "tryAcquire() with that name");
      await rejectsWithCode(
        locks.request(wrong, () => {}),
        "OPTIONS",
        "request() with that name",
      );
      await rejectsWithCode(locks.query(wrong), "OPTIONS", "query() with that name");
      await rejectsWithCode(locks.forceRelease(wrong), "OPTIONS", "forceRelease() with that name");
      equal(tapped.requests.length, 0, "requests sent");
    });
  }
}
