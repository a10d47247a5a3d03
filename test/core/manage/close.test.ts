// `close` ends every wait and every lease, and leaves nothing running.
// See also core/lease/release-on-close for releases that are in flight, core/pending-work for what it waits for,
// respond/close for response bodies, and adapters/redis/backlog for a client that is reconnecting.
import { describe, expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { type Lease, LockClosedError, type Locks, type SharedLease } from "../../../src/index.ts";
import { lead } from "../../../src/leader.ts";
import { respond } from "../../../src/respond.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { mockLocks, virtualClock } from "../../../src/testing.ts";
import { rejection } from "../../support/outcome.ts";
import { CALLBACK_CALLS } from "../../support/virtual/callbacks.ts";
import { DOWN, recordAborts, sleep } from "../../support/virtual/faults-and-timing.ts";
import { eventsOf, listFirst, recordWaitUntil, startStopwatch } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { MODES, startInOrder, virtualQueue } from "../../support/virtual/queue.ts";
import { BLACK_HOLE } from "../../support/virtual/wire.ts";

const ignoreError = (): void => {};

describe("close", () => {
  test("leaves the locks that are held to expire", async () => {
    const { clock, locks, store } = virtualLocks();
    await locks.acquire("x", { renew: true });
    await locks.acquire("y");

    await clock.runUntilSettled(locks.close());

    expect(lockKeys(store)).toEqual(["lock:x", "lock:y"]);
    expect(clock.pending.count).toBe(0);
    await clock.advance("31s");
    expect(lockKeys(store)).toEqual([]);
  });

  test("tells each holder that its lease is lost", async () => {
    const { clock, locks, events } = virtualLocks();
    const leases = [await locks.acquire("x", { renew: true }), await locks.acquire("y")];
    const signals = leases.map(({ signal }) => signal);

    await clock.runUntilSettled(locks.close());

    const closed = [{ reason: "closed" }, { reason: "closed" }];
    expect(signals.map(({ reason }) => reason)).toMatchObject(closed);
    expect(eventsOf(events, "lost")).toMatchObject(closed);
    expect(leases).toMatchObject([{ held: false }, { held: false }]);
  });

  test("rejects waiting calls immediately", async () => {
    const { clock, locks, rival } = virtualLocks();
    await rival.acquire("x");
    const errors = Promise.all([locks.acquire("x"), locks.request("x", () => "never")].map(rejection));
    await clock.advance("1s");
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close());

    expect(await errors).toEqual([expect.any(LockClosedError), expect.any(LockClosedError)]);
    expect(elapsed()).toBe(0);
  });

  test("leaves nothing of the waiting calls behind", async () => {
    const { clock, locks, rival, store } = virtualLocks();
    const holder = await rival.acquire("x");
    void Promise.allSettled([locks.acquire("x"), locks.request("x", () => "never")]);
    await clock.advance("1s");

    await clock.runUntilSettled(locks.close());
    await holder.release();

    expect(lockKeys(store)).toEqual([]);
    expect(clock.pending.count).toBe(0);
  });

  test("leaves a handed-over lock for another process to restore", async () => {
    const { clock, locks, rival, store } = virtualLocks();
    const serialized = (await locks.acquire("x", { renew: true })).handOver();

    await clock.runUntilSettled(locks.close());

    expect(lockKeys(store)).toEqual(["lock:x"]);
    const restored = rival.restore(serialized);
    expect(await restored.verify()).toBe(true);
    expect(await restored.release()).toBe(true);
  });

  test.each([70, 200])("ends all of %i leases, however often they were renewed", async (count) => {
    const { clock, locks } = virtualLocks({ renew: true });
    const leases: Lease[] = [];
    for (let index = 0; index < count; index++) {
      leases.push(await locks.acquire(`${index}`));
      if (index % 40 === 39) await clock.advance("31s");
    }
    expect(leases.filter(({ held }) => !held)).toEqual([]);

    await clock.runUntilSettled(locks.close());

    expect(leases.filter(({ signal }) => signal.reason?.reason !== "closed")).toEqual([]);
    expect(leases.filter(({ held }) => held)).toEqual([]);
    expect(clock.pending.count).toBe(0);
  });
});

describe("after close", () => {
  /** Closes the locks while two calls are waiting. */
  async function closeDuringWaits() {
    const { clock, locks, rival, network } = virtualLocks();
    const holder = await rival.acquire("held");
    void Promise.allSettled([locks.acquire("held"), locks.request("held", () => "never")]);
    await clock.advance("1s");
    await clock.runUntilSettled(locks.close());
    await holder.release();
    return { clock, locks, network, requestsAtClose: network.calls.length };
  }

  test.each<[string, (locks: Locks) => Promise<unknown>]>([
    ["acquire", (locks) => locks.acquire("x")],
    ["tryAcquire", (locks) => locks.tryAcquire("x")],
    ["request", (locks) => locks.request("x", () => {})],
    ["query", (locks) => locks.query("x")],
    ["forceRelease", (locks) => locks.forceRelease("x")],
    ["a call through withOptions", (locks) => locks.withOptions({ ttl: "1m" }).acquire("x")],
    ["list", listFirst],
  ])("%s rejects without a request", async (_, call) => {
    const { clock, locks, network, requestsAtClose } = await closeDuringWaits();

    const error = await rejection(call(locks));

    expect(error).toMatchObject({ code: "CLOSED" });
    expect(network.calls).toHaveLength(requestsAtClose);
    expect(clock.pending.count).toBe(0);
  });

  test("restore throws without a request", async () => {
    const { locks, network, requestsAtClose } = await closeDuringWaits();

    expect(() => locks.restore({ name: "x", token: `t${"a".repeat(22)}` })).toThrow(LockClosedError);
    expect(network.calls).toHaveLength(requestsAtClose);
  });
});

describe("with a grace period", () => {
  test("close waits for every callback, however old its lease is", async () => {
    const { clock, locks, store } = virtualLocks();
    const oldCalls = Array.from({ length: 60 }, (_, n) => locks.request(`old ${n}`, () => sleep(clock, 120_000)));
    await clock.advance("40s");
    const newCalls = Array.from({ length: 10 }, (_, n) => locks.request(`new ${n}`, () => sleep(clock, 1000)));
    await clock.advance("5s");
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close({ grace: "5m" }));
    await Promise.all([...oldCalls, ...newCalls]);

    expect(elapsed()).toBe(75_000);
    expect(lockKeys(store)).toEqual([]);
    expect(clock.pending.count).toBe(0);
  });

  test.each([
    ["30s", 30_000],
    ["1500ms", 1500],
    [30_000, 30_000],
    // These are the arguments of listeners: a signal's name, and nothing.
    ["SIGTERM", 0],
    ["", 0],
    [null, 0],
  ])("close(%j) gives a running job %i ms", async (argument, grace) => {
    const { clock, locks } = virtualLocks({ ttl: "1m" });
    const aborts = recordAborts({ clock }, await locks.acquire("x"));
    const began = clock.monotonic();

    await clock.runUntilSettled(locks.close(argument as never));

    expect(aborts).toEqual([began + grace]);
  });
});

describe("in an outage", () => {
  test("close settles within a few command timeouts", async () => {
    const { promises, waitUntil } = recordWaitUntil();
    const { clock, locks, network } = virtualLocks({ commandTimeout: "2s", waitUntil });
    await locks.acquire("x", { ttl: "1h" });
    network.treat = () => BLACK_HOLE;
    const waiting = rejection(locks.acquire("y", { wait: "1h" }));
    const forcing = rejection(locks.forceRelease("z"));
    await clock.advance(100);
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close());

    expect(elapsed()).toBeLessThanOrEqual(10_000);
    expect(await waiting).toBeInstanceOf(LockClosedError);
    await clock.runUntilSettled(Promise.all([forcing, ...promises]));
    expect(clock.pending.count).toBe(0);
  });

  test("close ends a running release after one command timeout", async () => {
    const { clock, locks, network } = virtualLocks({ commandTimeout: "1s" });
    const lease = await locks.acquire("x", { ttl: "1h" });
    network.treat = () => DOWN;
    const releasing = rejection(lease.release());
    await clock.advance(10);
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close());

    expect(elapsed()).toBe(1000);
    expect(await releasing).toMatchObject({ code: "BACKEND" });
    expect(clock.pending.count).toBe(0);
  });

  test("the holder's own release delays close by one command timeout", async () => {
    const { clock, locks, network } = virtualLocks({ commandTimeout: "5s" });
    const lease = await locks.acquire("x", { ttl: "1h" });
    lease.signal.addEventListener("abort", () => lease.release().catch(ignoreError));
    network.treat = () => BLACK_HOLE;
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close());

    expect(elapsed()).toBe(5000);
  });

  test("the holder's own release delays request by one command timeout", async () => {
    const { clock, locks, network } = virtualLocks({ commandTimeout: "5s" });
    const elapsed = startStopwatch(clock);

    const call = locks.request("x", { ttl: "1h" }, (lease) => {
      network.treat = () => BLACK_HOLE;
      lease.release().catch(ignoreError);
    });
    await clock.runUntilSettled(call);

    expect(elapsed()).toBe(5000);
  });

  test("a release that starts during close does not prolong it", async () => {
    const { clock, locks, rival, network } = virtualLocks({ commandTimeout: "5s" });
    const first = await locks.acquire("x");
    const second = locks.restore((await rival.acquire("y")).handOver());
    network.treat = () => BLACK_HOLE;
    first.release().catch(ignoreError);
    clock.timer(4000, () => second.release().catch(ignoreError));
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close());

    expect(elapsed()).toBe(5000);
  });
});

test.each(MODES)("close never strands a lock that was just handed to a %s waiter", async (mode) => {
  for (let closesAfter = 0; closesAfter <= 60; closesAfter += 3) {
    const { clock, process, lock } = await virtualQueue(mode, { fair: undefined, renew: true });
    const { locks, network, die } = process();
    network.treat = () => ({ requestDelay: 5, responseDelay: 5 });
    const request = () => locks.request("x", () => sleep(clock, 13));
    const calls = await startInOrder(clock, [request, request, request]);
    await clock.advance(closesAfter);

    await clock.runUntilSettled(locks.close());
    die();
    await clock.runUntilSettled(Promise.allSettled(calls));

    expect(lock(), `closed after ${closesAfter} ms`).toBeUndefined();
  }
});

// `close` must not admit a second holder alongside running work, or fail a job that its grace lets finish.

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
