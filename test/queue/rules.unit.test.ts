/** Without these rules the heartbeat would still serve every waiter, so the tests measure time and requests. */
import { expect, test, vi } from "vitest";
import type { AcquireOptions, Wakeups } from "../../src/index.ts";
import { type Mode, startInOrder, type VirtualQueue, virtualQueue } from "../support/virtual/queue.ts";

async function held(options: AcquireOptions = {}, way?: Mode) {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const process = all.process({}, way);
  return { all, process, holder: await process.locks.acquire("x", { ttl: "1m", ...options }) };
}

async function timeUntil({ clock }: VirtualQueue, wait: Promise<unknown> | undefined): Promise<number> {
  const began = clock.monotonic();
  await clock.runUntilSettled(wait!);
  return clock.monotonic() - began;
}

test("the response to a release grants the lock to a waiter in the same process, without another request", async () => {
  const { all, process, holder } = await held();
  const [wait] = await startInOrder(all.clock, [() => process.locks.acquire("x")]);
  const listen = vi.spyOn(process.network.wakeups as Wakeups, "listen");
  process.network.calls.length = 0;
  await holder.release();
  expect(await timeUntil(all, wait)).toBe(0);
  expect(process.network.calls.map(({ command }) => command)).toEqual(["queue-release"]);
  expect(listen).not.toHaveBeenCalled();
});

test("a caller that releases and immediately reacquires does not overtake a slower waiter", async () => {
  const { all, process, holder } = await held();
  const slow = all.process();
  const turns = await startInOrder(all.clock, [() => all.turn(slow, "waiter")]);
  slow.network.treat = () => ({ requestDelay: 50 });
  await holder.release();
  await all.clock.runUntilSettled(Promise.all([...turns, all.turn(process, "again")]));
  expect(all.served).toEqual(["waiter", "again"]);
});

test("the first waiter acquires the lock when minHold ends", async () => {
  const { all, holder } = await held({ minHold: "200ms" });
  const [wait] = await startInOrder(all.clock, [() => all.process().locks.acquire("x")]);
  await holder.release();
  expect(await timeUntil(all, wait)).toBeLessThan(210);
});

test("if the first waiter gives up, the next one acquires the lock when it expires", async () => {
  const { all } = await held({ ttl: "400ms" });
  const [, next] = await startInOrder(all.clock, [
    () => all.process().locks.acquire("x", { wait: 100 }),
    () => all.process().locks.acquire("x"),
  ]);
  expect(await timeUntil(all, next)).toBeLessThan(410);
});

test("the first waiter polls if the holder will not publish a notification", async () => {
  const { all, holder } = await held({}, "polling");
  const [wait] = await startInOrder(all.clock, [() => all.process().locks.acquire("x")]);
  await holder.release();
  expect(await timeUntil(all, wait)).toBeLessThan(50);
});

test("a waiter that finds the lock free leaves it to the first waiter", async () => {
  const { all } = await held({ ttl: "900ms" });
  const slow = all.process();
  const turns = await startInOrder(all.clock, [() => all.turn(slow, "first"), () => all.turn(all.process(), "second")]);
  slow.network.treat = () => ({ requestDelay: 500 });
  await all.clock.runUntilSettled(Promise.all(turns));
  expect(all.served).toEqual(["first", "second"]);
});
