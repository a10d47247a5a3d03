/** Runs waiter-limit.ts from examples/patterns under contention, with a process per caller. */
import { describe, expect, test, vi } from "vitest";
import { withWaiterLimit } from "../../../examples/patterns/waiter-limit.ts";
import type { Lease, Locks } from "../../../src/index.ts";
import { rejection } from "../../support/outcome.ts";
import { MODES, virtualQueue } from "../../support/virtual/queue.ts";

type Work = (options: Pick<Lease, "signal">) => Promise<unknown>;

const OUTER_NAME = "admitted:x";

/** A third of the default TTL, after which a holder has noticed a forced release. */
const RENEWAL_INTERVAL = 10_000;

const untilAborted: Work = ({ signal }) => new Promise((resolve) => signal.addEventListener("abort", resolve));

describe.each(MODES)("with waiters that are %s", (mode) => {
  async function setUp() {
    const queue = await virtualQueue(mode, { fair: undefined });
    const sleep = (ms: number) => new Promise<void>((resolve) => void queue.clock.timer(ms, resolve));
    return { ...queue, sleep, newLocks: () => queue.process().locks };
  }

  test.each([0, 1, 5])("a limit of %i waiters admits that many of each crowd, plus the holder", async (maxWaiters) => {
    const { clock, sleep, newLocks, expectNoKeys } = await setUp();
    let holderCount = 0;
    async function work(): Promise<string> {
      holderCount++;
      await sleep(1000);
      expect(holderCount).toBe(1);
      holderCount--;
      return "ran";
    }

    for (let crowd = 0; crowd < 2; crowd++) {
      const results: unknown[] = [];
      const call = async () => results.push(await withWaiterLimit(newLocks(), "x", maxWaiters, work));
      const calls = Promise.all(Array.from({ length: 50 }, call));
      await clock.advance(100);
      expect(results.splice(0)).toEqual(Array(49 - maxWaiters).fill(undefined));

      await clock.runUntilSettled(calls);
      expect(results).toEqual(Array(maxWaiters + 1).fill("ran"));
    }
    await expectNoKeys();
  });

  test("a crashed waiter counts against the limit until its TTL expires", async () => {
    const { clock, sleep, newLocks, process } = await setUp();
    const call = (locks: Locks) => withWaiterLimit(locks, "x", 1, () => sleep(40_000).then(() => "ran"));
    void call(newLocks());
    await clock.advance(100);

    const waiter = process();
    void rejection(call(waiter.locks));
    await clock.advance(100);
    waiter.die();

    await clock.advance(29_000);
    expect(await clock.runUntilSettled(call(newLocks()))).toBeUndefined();
    await clock.advance(2000);
    expect(await clock.runUntilSettled(call(newLocks()))).toBe("ran");
  });

  describe("inside the outer lock", () => {
    async function expectStopAfterLosing(name: string, work: Work, queue: Awaited<ReturnType<typeof setUp>>) {
      const { clock, newLocks } = queue;
      const onRejected = vi.fn();
      withWaiterLimit(newLocks(), "x", 3, work).catch(onRejected);
      await clock.advance(2000);
      expect(onRejected).not.toHaveBeenCalled();

      await clock.runUntilSettled(newLocks().forceRelease(name));
      await clock.advance(RENEWAL_INTERVAL);
      expect(onRejected.mock.calls).toMatchObject([[{ code: "LOST" }]]);
    }

    test.each([OUTER_NAME, "x"])("losing %s stops the work, and releases the other lock", async (name) => {
      const queue = await setUp();
      await expectStopAfterLosing(name, untilAborted, queue);

      const locks = await queue.clock.runUntilSettled(
        Promise.all([OUTER_NAME, "x"].map((each) => queue.newLocks().query(each))),
      );
      expect(locks).toMatchObject([{ held: false }, { held: false }]);
    });

    test("losing the outer lock ends the wait for the inner one", async () => {
      const queue = await setUp();
      const work = vi.fn();
      await queue.clock.runUntilSettled(queue.newLocks().acquire("x", { ttl: "1m" }));

      await expectStopAfterLosing(OUTER_NAME, work, queue);
      expect(work).not.toHaveBeenCalled();
    });
  });
});
