import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { startInOrder, virtualQueue } from "../support/virtual/queue.ts";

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
