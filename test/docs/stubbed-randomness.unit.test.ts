import { expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";

test("a stubbed crypto.getRandomValues gives every caller the lock, as docs/testing.md warns", async () => {
  const stub = vi.spyOn(crypto, "getRandomValues").mockImplementation((bytes) => bytes);
  onTestFinished(() => stub.mockRestore());
  await using locks = createLocks(memory());

  const leases = [await locks.tryAcquire("job"), await locks.tryAcquire("job")];
  expect(leases.map((lease) => lease?.held)).toEqual([true, true]);
});
