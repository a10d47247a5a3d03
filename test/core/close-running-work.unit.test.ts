// `close` must not admit a second holder alongside running work, or fail a job that its grace lets finish.
import { describe, expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import type { Lease, Locks, SharedLease } from "../../src/index.ts";
import { lead } from "../../src/leader.ts";
import { respond } from "../../src/respond.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { mockLocks, virtualClock } from "../../src/testing.ts";
import { rejection } from "../support/outcome.ts";
import { CALLBACK_CALLS } from "../support/virtual/callbacks.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { eventsOf, startStopwatch } from "./fixtures.ts";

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

    await clock.advance("31s");
    expect(lockKeys(store)).toEqual([]);
  });
});

describe.each(CALLBACK_CALLS)("while close waits for $call", ({ run }) => {
  test("the lease stays valid beyond a short TTL, but the call rejects", async () => {
    const { clock, locks } = virtualLocks({ ttl: "3s" });
    let wasHeld: boolean | undefined;
    const call = run(locks, async (lease) => {
      await sleep(clock, 3800);
      wasHeld = lease.held;
    });
    await clock.advance(900);

    const [error] = await clock.runUntilSettled(Promise.all([rejection(call), locks.close()]));

    expect([wasHeld, error]).toMatchObject([true, { code: "LOST", reason: "closed" }]);
  });
});

const LEASES: { kind: string; keys: string[]; acquire(locks: Locks): Promise<Lease | SharedLease> }[] = [
  { kind: "a renewed lease", keys: ["lock:x"], acquire: (locks) => locks.acquire("x") },
  { kind: "an expiring lease", keys: ["lock:x"], acquire: (locks) => locks.acquire("x", { ttl: "20s" }) },
  { kind: "a short minHold", keys: ["lock:x"], acquire: (locks) => locks.acquire("x", { minHold: "1s" }) },
  { kind: "a permit", keys: ["lock:x"], acquire: (locks) => locks.acquire("x", { limit: 2 }) },
  { kind: "a multi-key lease", keys: ["lock:x", "lock:y"], acquire: (locks) => locks.acquire(["x", "y"]) },
  {
    kind: "a restored lease",
    keys: ["lock:x"],
    async acquire(locks) {
      const lease = locks.restore((await locks.acquire("x")).handOver(), { renew: true });
      await lease.verify();
      return lease;
    },
  },
];

describe.each(LEASES)("close beside $kind", ({ keys, acquire }) => {
  test("leaves it valid after the grace, and resolves at its release", async () => {
    const { clock, locks, store } = virtualLocks();
    const lease = await acquire(locks);
    const elapsed = startStopwatch(clock);

    const closed = locks.close({ grace: "1s" });
    await clock.advance("3s");
    expect([lease.signal.reason, lease.held, lockKeys(store)]).toMatchObject([{ reason: "closed" }, true, keys]);

    expect(await lease.release()).toBe(true);
    await clock.runUntilSettled(closed);
    expect([elapsed(), lockKeys(store)]).toEqual([3000, []]);
  });

  test("ends it one command timeout after the grace, and a later release still frees the lock", async () => {
    const { clock, locks, store, events } = virtualLocks();
    const lease = await acquire(locks);
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close({ grace: "1s" }));
    expect([elapsed(), lease.held, lockKeys(store), clock.pending.count]).toEqual([6000, false, keys, 0]);

    expect(await lease.release()).toBe(true);
    expect(lockKeys(store)).toEqual([]);
    expect(eventsOf(events, "lost")).toHaveLength(keys.length);
  });

  test("does not wait without a grace", async () => {
    const { locks, store } = virtualLocks();
    const lease = await acquire(locks);

    await locks.close();

    expect([lease.held, lockKeys(store)]).toEqual([false, keys]);
  });
});

test("a lease can be handed over while close waits for it", async () => {
  const { clock, locks, rival } = virtualLocks();
  const lease = await locks.acquire("x");
  const elapsed = startStopwatch(clock);
  const closed = locks.close({ grace: "1s" });
  await clock.advance("2s");

  const serialized = lease.handOver();
  await clock.runUntilSettled(closed);

  expect(elapsed()).toBe(2000);
  expect(await rival.restore(serialized).verify()).toBe(true);
});

test("close only waits its grace for a cooldown, and keeps the cooldown", async () => {
  const { clock, locks, rival } = virtualLocks();
  await locks.tryAcquire("digest", { minHold: "1h" });
  const elapsed = startStopwatch(clock);

  await clock.runUntilSettled(locks.close({ grace: "1s" }));

  expect(elapsed()).toBe(1000);
  expect(await rival.tryAcquire("digest")).toBe(null);
});

test("a callback that reaches the default maxHold while close waits is not renewed afterward", async () => {
  const { clock, locks } = virtualLocks();
  void locks.request("x", hang);
  await clock.advance(900_000 - 2000);

  await clock.runUntilSettled(locks.close());

  expect(clock.pending.count).toBe(0);
});

test("a single-flight call that close has stopped stores nothing", async () => {
  const { clock, locks, rival } = virtualLocks();
  const call = singleFlight(locks, "x", { keep: "1h" }, () => sleep(clock, 1000).then(() => "partial"));
  await clock.advance(0);

  await clock.runUntilSettled(Promise.all([rejection(call), locks.close()]));

  expect(await singleFlight(rival, "x", { keep: "1h" }, () => "whole")).toBe("whole");
});

test("a callback that awaits close releases its lock after one command timeout", async () => {
  const { clock, locks, store } = virtualLocks();
  const elapsed = startStopwatch(clock);

  const error = await clock.runUntilSettled(rejection(locks.request("x", () => locks.close())));

  expect(error).toMatchObject({ code: "LOST", reason: "closed" });
  expect([elapsed(), lockKeys(store)]).toEqual([5000, []]);
});

test.each([0, 100])("a mock's close only waits its grace of %i ms, and ends every kind of lease", async (grace) => {
  const clock = virtualClock();
  const { locks } = mockLocks(memory, { clock });
  const leases = [await locks.acquire("lease")];
  void locks.request("callback", (lease) => {
    leases.push(lease);
    return hang();
  });
  const stream = respond(locks, "stream", (lease) => {
    leases.push(lease);
    return new Response(new ReadableStream());
  });
  await clock.runUntilSettled(stream);
  const elapsed = startStopwatch(clock);

  await clock.runUntilSettled(locks.close({ grace }));
  await clock.advance(0);

  expect([elapsed(), clock.pending.count]).toEqual([grace, 0]);
  expect(leases.map(({ held }) => held)).toEqual([false, false, false]);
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
