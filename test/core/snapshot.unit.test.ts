import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { virtualClock } from "../../src/testing.ts";

test("processes that are restored from one memory snapshot exclude each other", async () => {
  const backend = memory();

  // The same seed and the same history give the same memory. Only randomness from after the restore differs.
  const clones = [1, 2, 3].map(async () => {
    const clock = virtualClock(1);
    const locks = createLocks(backend, { clock });
    await locks.forceRelease("startup");
    await clock.advance(50);
    clock.randomBytes = (length) => crypto.getRandomValues(new Uint8Array(length));
    return locks.tryAcquire("job");
  });

  expect((await Promise.all(clones)).filter(Boolean)).toHaveLength(1);
});
