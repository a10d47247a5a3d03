import { mock } from "node:test";
import { afterEach, describe, expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Lease, type Locks } from "../../src/index.ts";
import { instrument } from "../../src/otel.ts";

afterEach(() => mock.reset());

/** Each spies on `release`, and returns a function that counts its calls. */
const SPIES: Record<string, (lease: Lease) => () => number> = {
  "vi.spyOn"(lease) {
    const spy = vi.spyOn(lease, "release");
    return () => spy.mock.calls.length;
  },
  "mock.method"(lease) {
    const spy = mock.method(lease, "release");
    return () => spy.mock.callCount();
  },
};

describe.each<[string, () => Locks]>([
  ["a lease", () => createLocks(memory())],
  ["a traced lease", () => instrument().traced(createLocks(memory()))],
])("%s", (_, create) => {
  test.each(Object.entries(SPIES))("works under %s", async (_, spyOn) => {
    const locks = create();
    const [lease, other] = [await locks.acquire("a"), await locks.acquire("b")];
    const countCalls = spyOn(lease);

    expect([await lease.release(), await other.release()]).toEqual([true, true]);
    expect(countCalls()).toBe(1);
    expect((await locks.query("a")).held).toBe(false);
  });

  test("has methods that can be destructured", async () => {
    const { verify, release } = await create().acquire("a");
    expect([await verify(), await release()]).toEqual([true, true]);
  });
});
