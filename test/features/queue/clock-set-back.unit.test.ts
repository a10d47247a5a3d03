import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { inOrder, line } from "../../support/queue.ts";
import { sleep } from "../../support/unit.ts";
import { virtualClock } from "../../support/virtual-clock.ts";

test("after the server's clock was set back, a holder that dies blocks a contended name for its ttl, not for the hour", async () => {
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
  // The line is never empty.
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

test("after the server's clock was set back, a waiter that dies as it is handed the lock blocks it for 3 s, not for the hour", async () => {
  const all = await line("listening together", { fair: undefined });
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  const waiter = all.process();
  await inOrder(all.clock, [() => waiter.locks.acquire("x")]);
  all.jump(-3_600_000);
  // The waiter keeps its place by the new time.
  await all.clock.advance(2000);
  waiter.die();
  await holder.release();
  expect(all.lock()?.value).toMatch(/^\?/);
  expect(all.lock()?.pttl).toBeLessThanOrEqual(3000);
});

test("after the server's clock was set back, released places of a shared lock hold nothing", async () => {
  const all = await line("listening together", { fair: undefined });
  const { locks } = all.process();
  const [first, second] = [await locks.acquire("x", { limit: 2 }), await locks.acquire("x", { limit: 2 })];
  await first.release();
  all.jump(-3_600_000);
  expect((await locks.query("x")).holders).toHaveLength(1);
  expect(await locks.tryAcquire("x", { limit: 2 })).not.toBe(null);
  await second.release();
});
