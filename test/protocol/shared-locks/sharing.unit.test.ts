import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { type AcquireOptions, createLocks, type LocksOptions } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { rejection } from "../../support/outcome.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import { startInOrder, virtualQueue } from "../../support/virtual/queue.ts";

/** Options for callers that do not set `fair`. */
const DEFAULT: LocksOptions = { fair: undefined };

test("minHold reserves the permit of a holder that has released", async () => {
  const all = await virtualQueue("polling", DEFAULT);
  const { locks } = all.process();
  await (await locks.acquire("x", { limit: 2, minHold: "10s" })).release();
  expect(await locks.query("x")).toMatchObject({ held: false, kept: true, holders: [] });
  const second = await locks.acquire("x", { limit: 2 });
  expect(await locks.tryAcquire("x", { limit: 2 })).toBe(null);
  await second.release();
  await all.clock.advance(10_001);
  await all.expectNoKeys();
});

test("steal acquires the lock immediately, and all previous holders learn that they lost it", async () => {
  const all = await virtualQueue("shared subscription", DEFAULT);
  const [old, thief, waiting] = [all.process(), all.process(), all.process()];
  const leases = [
    await old.locks.acquire("x", { mode: "shared", renew: true, owner: "first" }),
    await old.locks.acquire("x", { mode: "shared", renew: false, owner: "second" }),
  ];
  expect(leases.map(({ mode }) => mode)).toEqual(["shared", "shared"]);
  expect((await thief.locks.query("x")).holders.map(({ owner }) => owner).sort()).toEqual(["first", "second"]);
  const turn = waiting.locks.acquire("x");
  await all.clock.advance(100);
  const began = all.clock.monotonic();
  const stolen = await thief.locks.acquire("x", { steal: true });
  expect(all.clock.monotonic()).toBe(began);
  expect(stolen.fence).toBeGreaterThan(leases[0]!.fence);
  await all.clock.advance(10_000);
  expect(leases.map(({ signal }) => signal.reason?.code)).toEqual(["LOST", undefined]);
  expect(await leases[1]?.verify()).toBe(false);
  await stolen.release();
  await (await turn).release();
  await all.expectNoKeys();
});

test("a queued polling caller is admitted as a shared holder, not an exclusive one", async () => {
  const all = await virtualQueue("polling", DEFAULT);
  const { locks } = all.process();
  for (const held of [3000, 3250, 3500, 3750]) {
    const writer = await locks.acquire("x");
    const turn = locks.acquire("x", { limit: 2 });
    await all.clock.advance(held);
    await writer.release();
    const first = await all.clock.runUntilSettled(turn);
    const second = await locks.tryAcquire("x", { limit: 2 });
    expect(second?.fence).toBe(first.fence);
    expect(await first.verify()).toBe(true);
    await Promise.all([first.release(), second?.release()]);
  }
  await all.expectNoKeys();
});

test.each<[string, AcquireOptions, number]>([
  ["gives up", { wait: 500 }, 10],
  ["dies", {}, 3000],
])("a queued writer that %s delays readers only briefly: %o, at most %i ms", async (how, options, longest) => {
  for (const later of [100, 250, 400]) {
    const all = await virtualQueue("shared subscription", DEFAULT);
    await all.process().locks.acquire("x", { mode: "shared", ttl: "1m" });
    const writer = all.process();
    const gaveUp = writer.locks.acquire("x", options).catch(() => {});
    await all.clock.advance(later);
    const reader = all.process().locks.acquire("x", { mode: "shared" });
    if (how === "dies") writer.die();
    else await all.clock.runUntilSettled(gaveUp);
    const began = all.clock.monotonic();
    await all.clock.runUntilSettled(reader);
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(longest);
  }
});

test("a waiter that is first in Redis but not in its process acquires within 5 s if it misses its notification", async () => {
  const all = await virtualQueue("shared subscription", DEFAULT);
  const [holder, writer, process] = [all.process(), all.process(), all.process()];
  await holder.locks.acquire("x", { limit: 2, ttl: "10m" });
  const controller = new AbortController();
  const calls = [
    () => writer.locks.acquire("x", { signal: controller.signal }),
    () => process.locks.acquire("x", { limit: 2 }),
    () => process.locks.acquire("x"),
  ];
  process.network.treat = ({ nth, command }) =>
    command === "shared-acquire" && nth === 1 ? { responseDelay: 500 } : undefined;
  // The process receives no notifications.
  process.receive = () => {};
  const [left, first] = await startInOrder<unknown>(all.clock, calls);
  await all.clock.advance(1000);
  controller.abort("enough");
  expect(await rejection(left as Promise<unknown>)).toBe("enough");
  const began = all.clock.monotonic();
  await all.clock.runUntilSettled(first as Promise<unknown>);
  expect(all.clock.monotonic() - began).toBeLessThanOrEqual(5000);
});

test("the first waiter in a process sends a request every second, and the others every 5 s", async () => {
  const all = await virtualQueue("shared subscription");
  const { locks, network } = all.process();
  await locks.acquire("x", { ttl: "10m" });
  await startInOrder(all.clock, [() => locks.acquire("x"), () => locks.acquire("x")]);
  network.calls.length = 0;
  await all.clock.advance(10_000);
  expect(all.queued().map((each) => network.calls.filter(({ token }) => token === each).length)).toEqual([10, 2]);
});

test("a single attempt to steal gets a lock that is released between its requests", async () => {
  const { clock, locks, network, rival } = virtualLocks();
  const first = await rival.acquire("x");
  network.treat = ({ command }) => (command === "force" ? { requestDelay: 10 } : undefined);
  const stealing = locks.tryAcquire("x", { steal: true });
  await clock.advance(5);
  await first.release();
  expect(await clock.runUntilSettled(stealing)).not.toBeNull();
});

test("query does not take a semaphore whose last holder has just left for one that minHold keeps", async () => {
  const { clock, locks, network, rival } = virtualLocks();
  const lease = await rival.acquire("x", { limit: 2 });
  network.treat = () => ({ responseDelay: 50 });

  const snapshot = locks.query("x");
  await clock.advance(1);
  await lease.release();
  expect(await clock.runUntilSettled(snapshot)).toMatchObject({ held: false, kept: false, remaining: 0 });
});

test("query ends although a semaphore has lost its permits", async () => {
  const { locks, network, rival } = virtualLocks();
  await rival.acquire("x", { limit: 2 });
  network.treat = ({ command }) => (command === "shared-query" ? { replacementReply: [] } : undefined);

  expect(await locks.query("x")).toMatchObject({ held: false, kept: true });
  expect(network.sent("query")).toBe(2);
});

test("query ends although holders come and go in step with its requests", async () => {
  const { clock, locks, network, rival } = virtualLocks();
  network.treat = () => ({ responseDelay: 50 });
  let lease = await rival.acquire("x", { limit: 2 });

  const snapshot = locks.query("x");
  await clock.advance(25);
  await lease.release();
  await clock.advance(50);
  lease = await rival.acquire("x", { limit: 2 });
  await clock.advance(50);
  await lease.release();

  expect(await clock.runUntilSettled(snapshot)).toMatchObject({ held: true, holders: [{ fence: lease.fence }] });
  expect(network.sent("query")).toBe(2);
});

// Shows how an expired permit can return, as "Shared locks" in docs/internals/protocol.md describes.

/** A permit expires, the `successors` acquire its lock, and the backend's clock is then set back to before the expiry. */
async function afterClockStep(expiring: AcquireOptions, successors: AcquireOptions[]) {
  const clock = virtualClock();
  let setBack = 0;
  const locks = createLocks(memory({ clock: { now: () => clock.now() - setBack } }), {
    clock,
    ttl: "6s",
    renew: false,
  });

  const expired = await locks.acquire("x", { ...expiring, owner: "killed" });
  await clock.advance(8000);
  const holders = await Promise.all(successors.map((options) => locks.acquire("x", options)));
  setBack = 3900;

  return { clock, locks, expired, holders, restored: locks.restore({ name: "x", token: expired.token }) };
}

const READER = { mode: "shared" } as const;
const ONE_OF_TWO = { limit: 2 };

test("query lists an expired reader with the new fencing token, until it expires again", async () => {
  const { clock, locks, expired, holders } = await afterClockStep(READER, [READER]);
  const listed = async () => (await locks.query("x")).holders.find(({ owner }) => owner === "killed");

  expect(holders[0]?.fence).toBeGreaterThan(expired.fence);
  expect(await listed()).toMatchObject({ fence: holders[0]?.fence });

  await clock.advance(2000);
  expect(await listed()).toBeUndefined();
});

test("the lease of an expired permit stays lost", async () => {
  const { expired } = await afterClockStep(ONE_OF_TWO, [ONE_OF_TWO, ONE_OF_TWO]);

  expect(await expired.verify()).toBe(false);
});

test("restore can revive an expired permit beyond the limit", async () => {
  const { restored, holders } = await afterClockStep(ONE_OF_TWO, [ONE_OF_TWO, ONE_OF_TWO]);

  await restored.extend();

  expect(await Promise.all([restored, ...holders].map((lease) => lease.verify()))).toEqual([true, true, true]);
});

test("restore cannot revive an expired reader alongside a writer", async () => {
  const { restored } = await afterClockStep(READER, [{}]);

  expect(await restored.verify()).toBe(false);
});
