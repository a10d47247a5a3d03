/** Tests examples/patterns/reentrant.ts in virtual time. */
import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { reentrant } from "../../../examples/patterns/reentrant.ts";
import { createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";

function setUp() {
  const clock = virtualClock();
  const locks = createLocks(memory({ clock }), { clock });
  const withLock = reentrant(locks);
  const sleep = (ms: number) => new Promise<void>((resolve) => void clock.timer(ms, resolve));
  let running = 0;
  /** Resolves to the number of calls that were running when this one began, including itself. */
  async function work(): Promise<number> {
    const atOnce = ++running;
    await sleep(1000);
    running--;
    return atOnce;
  }
  return { clock, locks, withLock, sleep, work };
}

test("reuses a lease through other locks, and releases it only when the outer call returns", async () => {
  const { clock, locks, withLock } = setUp();
  const call = withLock("a", async (outer) => {
    const inner = await withLock("b", () => withLock("a", async (lease) => lease));
    return [inner === outer, (await locks.query("a")).held, (await locks.query("b")).held];
  });
  expect(await clock.runUntilSettled(call)).toEqual([true, true, false]);
  expect((await locks.query("a")).held).toBe(false);
});

test("excludes unrelated calls, but not concurrent nested calls", async () => {
  const { clock, withLock, work } = setUp();
  const twice = () => Promise.all([withLock("a", work), withLock("a", work)]);
  expect(await clock.runUntilSettled(twice())).toEqual([1, 1]);
  expect(await clock.runUntilSettled(withLock("a", twice))).toEqual([1, 2]);
});

test("acquires the lock again in a call that starts after the outer one has returned", async () => {
  const { clock, withLock, sleep } = setUp();
  const first = withLock("a", async ({ fence }) => ({
    fence,
    later: sleep(1000).then(() => withLock("a", async (lease) => lease.fence)),
  }));
  const { fence, later } = await clock.runUntilSettled(first);
  expect(await clock.runUntilSettled(later)).toBeGreaterThan(fence);
});

test.each(["is stolen", "expires while the event loop is blocked"])(
  "a nested call rejects instead of acquiring the lock again if the outer lease %s",
  async (loss) => {
    const { clock, locks, withLock, sleep } = setUp();
    const write = vi.fn(async () => {});
    const call = withLock("a", async () => {
      if (loss === "is stolen") await locks.request("a", { steal: true }, () => sleep(11_000));
      else clock.block(31_000);
      await withLock("a", write);
    });
    await expect(clock.runUntilSettled(call)).rejects.toMatchObject({ code: "LOST" });
    expect(write).not.toHaveBeenCalled();
  },
);
