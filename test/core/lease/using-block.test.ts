// An `await using` block keeps its lock past the default maxHold, as a callback does.
import { inspect } from "node:util";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { Lease, Locks, SharedLease } from "../../../src/index.ts";
import { instrument } from "../../../src/otel.ts";
import { collectGarbage } from "../../support/garbage.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";

const MINUTE = 60_000;

type Acquire = (locks: Locks) => Promise<SharedLease>;

const trace = (locks: Locks): Locks => instrument().traced(locks);

async function restore(locks: Locks): Promise<Lease> {
  const lease = locks.restore((await locks.acquire("x")).handOver(), { renew: true });
  await lease.verify();
  return lease;
}

async function isHeld(locks: Locks): Promise<boolean> {
  return (await locks.query("x")).held;
}

async function* streamUnderLock(acquire: () => Promise<SharedLease>): AsyncGenerator<void> {
  await using _ = await acquire();
  yield;
}

describe.each<[string, Acquire]>([
  ["one name", (locks) => locks.acquire("x")],
  ["a list", (locks) => locks.acquire(["w", "x"])],
  ["a permit", (locks) => locks.acquire("x", { limit: 2 })],
  ["a restored lease", restore],
  ["a traced lease", (locks) => trace(locks).acquire("x")],
  ["a traced, restored lease", (locks) => restore(trace(locks))],
])("a block with %s", (_, acquire) => {
  test("is told to stop at the default maxHold, but keeps its lock until it ends", async () => {
    const { clock, locks, rival } = virtualLocks();
    async function work(): Promise<unknown> {
      await using lease = await acquire(locks);
      await sleep(clock, 20 * MINUTE);
      return lease.signal.reason;
    }
    const working = work();

    await clock.advance("1m");
    await collectGarbage();
    await clock.advance("18m");
    expect(await isHeld(rival)).toBe(true);

    expect(await clock.runUntilSettled(working)).toMatchObject({ code: "LOST", reason: "max-hold" });
    expect([await isHeld(rival), clock.pending.count]).toEqual([false, 0]);
  });

  test.each(["1m", "20m"])("loses its lock if it is abandoned, and collected after %s", async (age) => {
    const { clock, locks, rival } = virtualLocks();
    await streamUnderLock(() => acquire(locks)).next();

    await clock.advance(age);
    await collectGarbage();
    await clock.advance("15m");

    expect([await isHeld(rival), clock.pending.count]).toEqual([false, 0]);
  });
});

test("a block keeps its lock in a runtime without WeakRef", async () => {
  vi.stubGlobal("WeakRef", undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
  const { clock, locks, rival } = virtualLocks();
  await using _ = await locks.acquire("x");

  await clock.advance("20m");

  expect(await isHeld(rival)).toBe(true);
});

test("a later look at the disposal does not replace the block's own", async () => {
  const { clock, locks, rival } = virtualLocks();
  await using lease = await locks.acquire("x");
  expect(typeof lease[Symbol.asyncDispose]).toBe("function");

  await clock.advance("1m");
  await collectGarbage();
  await clock.advance("20m");

  expect(await isHeld(rival)).toBe(true);
});

test.each([{ maxHold: "15m" }, { ttl: "15m" }])("a block with %o still loses its lock", async (options) => {
  const { clock, locks, rival } = virtualLocks();
  await using _ = await locks.acquire("x", options);

  await clock.advance("16m");

  expect(await isHeld(rival)).toBe(false);
});

test("a lease without a block ends at the default maxHold, even if it is traced, logged and copied", async () => {
  const { clock, locks, rival } = virtualLocks();
  const lease = await trace(locks).acquire("x");
  inspect([lease, { ...lease }, JSON.stringify(lease)], { showHidden: true });

  await clock.advance("16m");

  expect(await isHeld(rival)).toBe(false);
});

test("a test can spy on the disposal, or replace it", async () => {
  const { locks, rival } = virtualLocks();
  const [spied, replaced] = [await locks.acquire("x"), await locks.acquire("y")];
  const spy = vi.spyOn(spied, Symbol.asyncDispose);
  const replacement = vi.fn(async () => void (await replaced.release()));
  replaced[Symbol.asyncDispose] = replacement;

  {
    await using _first = spied;
    await using _second = replaced;
  }

  expect([spy.mock.calls.length, replacement.mock.calls.length, await isHeld(rival)]).toEqual([1, 1, false]);
});
