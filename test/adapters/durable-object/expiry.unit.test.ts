// A deployed object's clock does not advance during a step, but that of a local workerd does.
import { expect, test } from "vitest";
import { countHoldersAfterLateExtension, READS_BEFORE_EXPIRY } from "../../support/virtual/last-millisecond.ts";
import { virtualObject } from "../../support/virtual/object.ts";

test.for(READS_BEFORE_EXPIRY)("a lock that expires during an extension has one holder: %d", async (reads) => {
  const { clock, invocation } = virtualObject();

  expect(await countHoldersAfterLateExtension(reads, { locks: invocation().locks, clock })).toBe(1);
});
