import { describe, expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { type AcquireOptions, createLocks, type Lease } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { rejection } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import {
  MODES,
  type Mode,
  type Process,
  startInOrder,
  type VirtualQueue,
  virtualQueue,
} from "../support/virtual/queue.ts";
import { BLACK_HOLE, wire } from "../support/virtual/wire.ts";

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

/** The longest time that a crashed waiter may delay the others, in milliseconds. */
const LONGEST: Record<Mode, number> = { polling: 11_000, listening: 3000, "shared subscription": 3000 };
/** The longest polling interval of a waiter further back in the queue. */
const POLL: Record<Mode, number> = { polling: 5000, listening: 1000, "shared subscription": 1000 };

describe.each(MODES)("%s: crashed waiters cost one queue entry expiry, plus one poll if there are many", (way) => {
  test.each([
    [1, 0],
    [1, 500],
    [1, 4000],
    [1, 40_000],
    [20, 30_000],
  ])("%i crashed after waiting for %i ms", async (count, waited) => {
    const all = await virtualQueue(way, { renew: true });
    const holder = await all.process().locks.acquire("x", { ttl: "10s" });
    const processes = Array.from({ length: count + 1 }, () => all.process());
    const calls = processes.map((each) => () => each.locks.acquire("x"));
    const waits = await startInOrder(all.clock, calls);
    await all.clock.advance(waited);
    for (const each of processes.slice(0, count)) each.die();
    await holder.release();
    const began = all.clock.monotonic();
    expect((await all.clock.runUntilSettled(waits[count]!)).held).toBe(true);
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(LONGEST[way] + (count > 1 ? POLL[way] : 0) + 50);
  });
});

test.each([0, 1000, 2500, 4000])(
  "a waiter that crashed %i ms before the release delays the next one only for the rest of its 3 s",
  async (ago) => {
    const all = await virtualQueue("shared subscription", { fair: undefined });
    const holder = await all.process().locks.acquire("x", { ttl: "1m" });
    const dies = all.process();
    const [, next] = await startInOrder(all.clock, [
      () => dies.locks.acquire("x"),
      () => all.process().locks.acquire("x"),
    ]);
    dies.die();
    await all.clock.advance(ago);
    await holder.release();
    const began = all.clock.monotonic();
    await all.clock.runUntilSettled(next as Promise<Lease>);
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(Math.max(0, 3000 - ago));
  },
);

test.each(MODES)("%s: a waiter that stalls during a handoff is next once it resumes", async (way) => {
  const all = await virtualQueue(way);
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  const stalled = all.process({ commandTimeout: "500ms" });
  const turns = await startInOrder(all.clock, [
    () => all.turn(stalled, "stalled"),
    () => all.turn(all.process(), "second", 8000),
    () => all.turn(all.process(), "third"),
  ]);
  await all.clock.advance(500);
  stalled.network.treat = () => BLACK_HOLE;
  await holder.release();
  while (!all.served.length) await all.clock.advance(100);
  stalled.network.treat = () => undefined;
  await all.clock.runUntilSettled(Promise.all(turns));
  expect(all.served).toEqual(["second", "stalled", "third"]);
  await all.expectNoKeys();
});

test("after the server clock is set back an hour, a crashed holder blocks a contended lock only for its TTL", async () => {
  const clock = virtualClock();
  let set = 0;
  const store = memory({ clock: { now: () => clock.now() + set } });
  let stopped = false;
  const dead = new Set<object>();
  const never = new Promise<never>(() => {});
  const processes = [1, 2].map(() => {
    const own = {};
    const alive =
      <Args extends unknown[]>(call: (...args: Args) => Promise<unknown>) =>
      (...args: Args) =>
        dead.has(own) ? never : call(...args);
    const transport = { ...store, sharesProcess: true, set: alive(store.set), eval: alive(store.eval) };
    return { own, holds: false, locks: createLocks(transport, { clock, ttl: "10s", wait: "10m" }) };
  });
  const work = async (one: (typeof processes)[number]) => {
    while (!stopped)
      await one.locks.request("hot", async () => {
        one.holds = true;
        await sleep(clock, 500);
        one.holds = false;
      });
  };
  // Two callers per process, so that the queue is never empty.
  for (const one of [...processes, ...processes]) work(one).catch(() => {});
  await clock.advance(5000);
  set = -3_600_000;
  await clock.advance(60_000);
  const [first] = processes;
  while (!first?.holds) await clock.advance(10);
  dead.add(first.own);
  stopped = true;
  expect(store.entries().find(({ key }) => key === "lock:hot")?.pttl).toBeLessThanOrEqual(10_000);
});

test("after the server clock is set back an hour, a waiter that crashes during a handoff blocks the lock for only 3 s", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  const waiter = all.process();
  await startInOrder(all.clock, [() => waiter.locks.acquire("x")]);
  all.jump(-3_600_000);
  // The waiter refreshes its queue entry using the new time.
  await all.clock.advance(2000);
  waiter.die();
  await holder.release();
  expect(all.lock()?.value).toMatch(/^\?/);
  expect(all.lock()?.pttl).toBeLessThanOrEqual(3000);
});

test("after the server clock is set back, a released permit stays released", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const { locks } = all.process();
  const [first, second] = [await locks.acquire("x", { limit: 2 }), await locks.acquire("x", { limit: 2 })];
  await first.release();
  all.jump(-3_600_000);
  expect((await locks.query("x")).holders).toHaveLength(1);
  expect(await locks.tryAcquire("x", { limit: 2 })).not.toBe(null);
  await second.release();
});

test("after the server clock is set back, a waiter that has refreshed its entry overtakes one that has not", async () => {
  const all = await virtualQueue("shared subscription");
  const holder = await all.process().locks.acquire("x");
  const turns = [all.turn(all.process(), "first")];
  await all.clock.advance(500);
  turns.push(all.turn(all.process(), "second"));

  // Each waiter refreshes its entry once a second, so only the second one does between the jump and the release.
  await all.clock.advance(750);
  all.jump(-10_000);
  await all.clock.advance(500);
  await holder.release();
  await all.clock.runUntilSettled(Promise.all(turns));

  expect(all.served).toEqual(["second", "first"]);
});
