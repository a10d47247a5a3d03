import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { EXTEND } from "../../../src/protocol/lock-scripts.ts";
import { RESERVED } from "../../../src/protocol/token.ts";
import { virtualClock } from "../../../src/testing.ts";
import { countHoldersAfterLateExtension, READS_BEFORE_EXPIRY } from "../../support/virtual/last-millisecond.ts";

test.each(["worker", "worker-$$", "$&"])("a renewal confirms a lock that is reserved for owner %j", async (owner) => {
  const transport = memory({ clock: { now: () => 0 } });
  const token = `t${"a".repeat(22)}: ${owner}`;
  await transport.set("lock", RESERVED + token, { nx: true, px: 1000 });

  expect(await transport.eval(EXTEND, ["lock"], [token, "5000"])).toEqual(["held", 5000, "", "="]);
  expect(transport.entries()).toEqual([{ key: "lock", value: token, pttl: 5000 }]);
});

test.for(READS_BEFORE_EXPIRY)("a lock that expires during an extension has one holder: %d", async (reads) => {
  const clock = virtualClock();
  const locks = createLocks(memory(), { clock });

  expect(await countHoldersAfterLateExtension(reads, { locks, clock })).toBe(1);
});
