import { describe, expect, test } from "vitest";
import { AdapterError } from "../../src/backend/adapter-error.ts";
import { type AcquireOptions, createLocks, type Lease } from "../../src/index.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { MODES, type Process, startInOrder, type VirtualQueue, virtualQueue } from "../support/virtual/queue.ts";
import { LOST_REPLY, wire } from "../support/virtual/wire.ts";

const ENOUGH = new Error("not wanted any more");

/** Queues three waiters behind a holder. The middle one will give up. */
async function three(all: VirtualQueue, middle: AcquireOptions) {
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  const leaver = all.process();
  const calls = [
    () => all.process().locks.acquire("x"),
    () => leaver.locks.acquire("x", middle),
    () => all.process().locks.acquire("x"),
  ];
  const waits = (await startInOrder(all.clock, calls)) as [Promise<Lease>, Promise<Lease>, Promise<Lease>];
  return { holder, leaver, waits };
}

/** Each reason to give up: the waiter's options, the expected error, and an optional action that triggers it. */
const REASONS: [string, AcquireOptions, object, ((leaver: Process) => Promise<void>)?][] = [
  ["when it times out", { wait: "3s" }, { code: "TIMEOUT", lockName: "x" }],
  ["when it times out, with fence: false", { wait: "3s", fence: false }, { code: "TIMEOUT" }],
  ["when it reaches maxAttempts", { maxAttempts: 1 }, { code: "TIMEOUT", attempts: 1 }],
  ["when its locks are closed", {}, { code: "CLOSED" }, ({ locks }) => locks.close()],
];

describe.each(MODES)("%s: a waiter leaves the queue", (way) => {
  test.each(REASONS)("%s", async (_, options, reason, happens) => {
    const all = await virtualQueue(way);
    const { holder, leaver, waits } = await three(all, options);
    const happened = happens?.(leaver);
    await expect(all.clock.runUntilSettled(waits[1])).rejects.toMatchObject(reason);
    await all.clock.runUntilSettled(Promise.resolve(happened));
    await all.clock.advance(100);
    const standing = all.queued();
    await holder.release();
    for (const wait of [waits[0], waits[2]]) {
      const lease = await all.clock.runUntilSettled(wait);
      expect(standing.shift()).toBe(lease.token);
      await lease.release();
    }
    expect(standing).toEqual([]);
    await all.expectNoKeys();
    expect(all.clock.pending.count).toBe(0);
  });

  test("when its retry function throws", async () => {
    const all = await virtualQueue(way);
    await all.process().locks.acquire("x", { ttl: "1h" });
    const mistake = () => {
      throw ENOUGH;
    };
    await expect(all.clock.runUntilSettled(all.process().locks.acquire("x", { retry: mistake }))).rejects.toBe(ENOUGH);
    await all.clock.advance(100);
    expect(all.queued()).toEqual([]);
  });

  test("when it is aborted, and passes on a lock that was handed to it in the meantime", async () => {
    const all = await virtualQueue(way, { renew: true });
    const controller = new AbortController();
    const { holder, leaver, waits } = await three(all, { signal: controller.signal });
    await holder.release();
    const first = await all.clock.runUntilSettled(waits[0]);
    // The waiter receives no notifications, and its requests are delayed.
    leaver.receive = () => {};
    leaver.network.treat = ({ command }) => (command === "queue-acquire" ? { requestDelay: 5000 } : undefined);
    await first.release();
    controller.abort(ENOUGH);
    const began = all.clock.monotonic();
    await expect(waits[1]).rejects.toBe(ENOUGH);
    const third = await all.clock.runUntilSettled(waits[2]);
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(1001);
    await all.clock.advance(10_000);
    expect(third.held).toBe(true);
    await third.release();
    await all.expectNoKeys();
  });
});

// These waiters use pub/sub, because a polling waiter's entry is removed even by a cleanup that has no queue address.
describe("after an overloaded backend has refused a request, a waiter leaves the queue", () => {
  const OVERLOADED = { refuses: new AdapterError("overloaded", { definitive: true, retryAfter: 100 }) };

  test("if an earlier request had queued it", async () => {
    const all = await virtualQueue("listening");
    await all.process().locks.acquire("x");
    const { locks, network } = all.process();
    network.treat = ({ command, nth }) => (command === "queue-acquire" && nth > 1 ? OVERLOADED : undefined);
    const waiting = failsWith("TIMEOUT", locks.acquire("x", { wait: "1s" }));
    await all.clock.advance(100);
    expect(all.queued()).toHaveLength(1);

    expect((await all.clock.runUntilSettled(waiting)).cause).toMatchObject({ code: "BACKEND" });
    await all.clock.advance(0);
    expect(all.queued()).toEqual([]);
  });

  test("if it is aborted while its retry is in flight", async () => {
    const all = await virtualQueue("listening");
    await all.process().locks.acquire("x");
    const { locks, network } = all.process();
    network.treat = ({ command, nth }) => {
      if (command !== "queue-acquire") return undefined;
      return nth === 1 ? OVERLOADED : LOST_REPLY;
    };
    const controller = new AbortController();
    const waiting = rejection(locks.acquire("x", { signal: controller.signal }));
    await all.clock.advance(500);
    expect(all.queued()).toHaveLength(1);

    controller.abort(ENOUGH);
    expect(await waiting).toBe(ENOUGH);
    await all.clock.advance(0);
    expect(all.queued()).toEqual([]);
  });
});

test("a caller leaves the queue if its client sent the request twice and Redis rejected the second", async () => {
  const { clock, store, locks, rival, network } = virtualLocks({ fair: true, maxAttempts: 1 });
  await rival.acquire("x");
  network.treat = ({ command }) => (command === "queue-acquire" ? { throws: new Error("LOADING") } : undefined);
  await clock.runUntilSettled(rejection(locks.acquire("x")));
  await clock.advance(100);
  expect(store.entries().filter(({ key }) => key.startsWith("queue"))).toEqual([]);
});

test("a release removes the queue entry of a waiter that fell back to polling after NOPERM", async () => {
  const { clock, store, rival } = virtualLocks();
  const network = wire(store, clock);
  const locks = createLocks({ ...network, wakeups: store.wakeups! }, { clock, fence: false });
  await rival.acquire("x", { ttl: "1500ms" });
  const waiter = locks.acquire("x");
  await clock.advance(100);
  network.treat = ({ command }) => (command === "queue-acquire" ? { refuses: new Error("NOPERM") } : undefined);
  const lease = await clock.runUntilSettled(waiter);
  await clock.advance(1000);
  await lease.release();
  expect(store.entries().filter(({ key }) => /^(queue|lock)/.test(key))).toEqual([]);
});
