// The locks keep track of their waits, leases and releases, so that `close` can end them.
import { expect, test } from "vitest";
import { createLocks, type Timer } from "../../src/index.ts";
import { rejection } from "../support/outcome.ts";
import { startStopwatch } from "../support/virtual/inspect.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

test("close waits for a release that starts after it was called", async () => {
  const { clock, locks, network, store } = virtualLocks({ commandTimeout: "5s" });
  const sender = createLocks(store, { clock });
  const leases = await Promise.all(["x", "y", "z"].map((name) => sender.acquire(name)));
  network.treat = () => ({ responseDelay: 500 });
  const results: boolean[] = [];
  // Each release starts while only the one before it is in flight.
  for (const [index, lease] of leases.entries()) {
    const restored = locks.restore(lease.handOver());
    clock.timer(index * 300, async () => results.push(await restored.release()));
  }
  await clock.advance(0);

  await clock.runUntilSettled(locks.close());

  expect(results).toEqual([true, true, true]);
});

test("close ends a wait that is overdue because its timers are late", async () => {
  const { clock, store } = virtualLocks();
  await createLocks(store, { clock }).acquire("x", { ttl: "1m" });
  const lateTimer: typeof clock.timer = (ms, callback) => clock.timer(ms + 5000, callback);
  const locks = createLocks(store, { clock: { ...clock, timer: lateTimer } });
  const waiting = rejection(locks.acquire("x", { wait: 100 }));
  await clock.advance("1s");
  // New work prunes the work that looks abandoned.
  await (await locks.acquire("y")).release();
  const elapsed = startStopwatch(clock);

  await clock.runUntilSettled(locks.close());

  expect(await waiting).toMatchObject({ code: "CLOSED" });
  expect(elapsed()).toBe(0);
});

test("abandoned work is pruned twice as fast as new work is added", async () => {
  const { clock, network } = virtualLocks();
  const timers: Timer[] = [];
  const recordTimer: typeof clock.timer = (ms, callback) => {
    const timer = clock.timer(ms, callback);
    timers.push(timer);
    return timer;
  };
  let stopped = 0;
  const locks = createLocks(network, {
    clock: { ...clock, timer: recordTimer },
    ttl: "1s",
    commandTimeout: "1s",
    onEvent: ({ reason }) => (stopped += Number(reason === "closed")),
  });
  for (let index = 0; index < 60; index++) await locks.acquire(`old${index}`);
  // When a Worker's request ends, its timers never fire.
  for (const timer of timers) timer.cancel();
  await clock.advance("62s");

  for (let index = 0; index < 40; index++) await locks.acquire(`new${index}`);
  await clock.runUntilSettled(locks.close());

  // Only the leases that are still tracked are stopped.
  expect(stopped).toBe(40);
});
