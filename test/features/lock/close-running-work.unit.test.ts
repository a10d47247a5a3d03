// `close` must not admit a second holder alongside a callback, or fail a job that its grace lets finish.
import { describe, expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import type { Lease } from "../../../src/index.ts";
import { lead } from "../../../src/leader.ts";
import { mockLocks, virtualClock } from "../../../src/testing.ts";
import { rejection } from "../../support/outcome.ts";
import { CALLBACK_CALLS } from "../../support/virtual/callbacks.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { startStopwatch } from "./fixtures.ts";

const hang = (): Promise<never> => new Promise(() => {});

const CALLS: typeof CALLBACK_CALLS = [
  ...CALLBACK_CALLS,
  { call: "lead", keys: ["lock:x"], run: (locks, work) => lead(locks, "x", work) },
];

describe.each(CALLS)("close during $call", ({ keys, run }) => {
  test("aborts the signal, but only releases the lock when the callback returns", async () => {
    const { clock, locks, store } = virtualLocks();
    let running: Lease | undefined;
    const call = run(locks, (lease) => {
      running = lease;
      return sleep(clock, 2000);
    }).catch(() => {});
    await clock.advance(0);
    const elapsed = startStopwatch(clock);

    const closed = locks.close();
    await clock.advance(1999);
    expect([running?.signal.aborted, lockKeys(store)]).toEqual([true, keys]);

    await clock.runUntilSettled(closed);
    expect([elapsed(), lockKeys(store)]).toEqual([2000, []]);
    await call;
  });

  test("waits one command timeout for a callback that hangs, and lets its lock expire", async () => {
    const { clock, locks, store } = virtualLocks();
    void run(locks, hang);
    await clock.advance(0);
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close());
    expect([elapsed(), lockKeys(store), clock.pending.count]).toEqual([5000, keys, 0]);

    await clock.advance("26s");
    expect(lockKeys(store)).toEqual([]);
  });
});

test("a callback that awaits close releases its lock after one command timeout", async () => {
  const { clock, locks, store } = virtualLocks();
  const elapsed = startStopwatch(clock);

  const error = await clock.runUntilSettled(rejection(locks.request("x", () => locks.close())));

  expect(error).toMatchObject({ code: "LOST", reason: "closed" });
  expect([elapsed(), lockKeys(store)]).toEqual([5000, []]);
});

test("a mock's close does not wait for a callback", async () => {
  const clock = virtualClock();
  const { locks } = mockLocks(memory, { clock });
  void locks.request("x", hang);
  await clock.advance(0);

  await locks.close();

  expect(clock.pending.count).toBe(0);
});

describe("during the grace", () => {
  test.each([["next"], [["next", "other"]]])("a running job gets its next lock: %j", async (names) => {
    const { clock, locks } = virtualLocks();
    const job = locks.request("job", () => sleep(clock, 1000).then(() => locks.request(names, () => "done")));
    await clock.advance(0);

    await clock.runUntilSettled(locks.close({ grace: "10s" }));

    expect(await job).toBe("done");
  });

  test("a running job keeps waiting, until the grace ends", async () => {
    const { clock, locks, rival, store } = virtualLocks();
    await rival.acquire("next");
    const job = rejection(locks.request("job", () => locks.request("next", { wait: "1h" }, () => {})));
    await clock.advance(0);
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close({ grace: "10s" }));

    expect(await job).toMatchObject({ code: "CLOSED" });
    expect([elapsed(), lockKeys(store)]).toEqual([10_000, ["lock:next"]]);
  });

  test("a later lease may finish, but does not prolong the time in which calls are served", async () => {
    const { clock, locks } = virtualLocks();
    const earlier = await locks.acquire("earlier");
    const closed = locks.close({ grace: "10s" });
    const later = locks.request("later", () => sleep(clock, 3000).then(() => "done"));
    await clock.advance(1000);

    await earlier.release();
    await clock.advance(0);

    await expect(locks.tryAcquire("new")).rejects.toMatchObject({ code: "CLOSED" });
    await clock.runUntilSettled(closed);
    expect(await later).toBe("done");
  });

  test("an idle instance refuses calls immediately", async () => {
    const { locks } = virtualLocks();

    void locks.close({ grace: "10s" });

    await expect(locks.tryAcquire("x")).rejects.toMatchObject({ code: "CLOSED" });
  });

  test("a multi-key call that is still waiting does not count as a running job", async () => {
    const { clock, locks, rival } = virtualLocks();
    await rival.acquire("y");
    const waiting = rejection(locks.acquire(["x", "y"]));
    await clock.advance(100);
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close({ grace: "10s" }));

    expect([await waiting, elapsed()]).toMatchObject([{ code: "CLOSED" }, 0]);
  });
});
