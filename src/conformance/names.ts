import { equal } from "./assert.ts";
import type { Scenario } from "./fixture.ts";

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

/** A lock name can be any string of 1 to 1,024 bytes. */
export function testNames(scenario: Scenario): void {
  for (const [what, name] of NAMES) {
    scenario(`a name can consist of ${what}`, async ({ locks, otherLocks, assertTaken, assertFree }) => {
      const lease = await locks.acquire(name);
      equal(lease.name, name, "the lease's name");
      await assertTaken(name, "while it is held");
      await assertFree(`${[...name].slice(1).join("")}-`, "another name");

      const snapshot = await otherLocks.query(name);
      equal(snapshot.name, name, "the snapshot's name");
      equal(snapshot.holders[0]?.fence, lease.fence, "the fencing token from query()");

      await lease.extend("10m");
      equal(await lease.verify(), true, "verify()");
      equal(await lease.release(), true, "release()");
      await assertFree(name, "after the release");
    });
  }
}
