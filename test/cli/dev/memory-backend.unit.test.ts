import { expect, test } from "vitest";
import { createMemoryBackend } from "../../../cli/dev/memory-backend.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";
import { countHoldersAfterLateExtension, READS_BEFORE_EXPIRY } from "../../support/virtual/last-millisecond.ts";

test.for(READS_BEFORE_EXPIRY)("a lock that expires during an extension has one holder: %d", async (reads) => {
  const backend = createMemoryBackend();
  const transport: Transport = {
    set: (key, value, { px }) => backend.run({ name: "SET", args: [key, value, "NX", "PX", `${px}`] }),
    eval: (script, keys, args) => backend.run({ name: "EVAL", args: [script, `${keys.length}`, ...keys, ...args] }),
  };
  const clock = virtualClock();

  expect(await countHoldersAfterLateExtension(reads, { locks: createLocks(transport, { clock }), clock })).toBe(1);
});

test("MGET returns the values in order, so that a multi-key lock can prove its grant", async () => {
  const backend = createMemoryBackend();
  await backend.run({ name: "SET", args: ["b", "token", "NX", "PX", "60000"] });

  expect(await backend.run({ name: "MGET", args: ["a", "b"] })).toEqual([null, "token"]);
});
