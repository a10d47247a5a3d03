import { expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type LocksOptions } from "../../src/index.ts";
import { type LeaderOptions, lead } from "../../src/leader.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { DOWN } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

const SLOW = { ttl: "5m", pollInterval: "1m" };

function election(wakeups = true) {
  const clock = virtualClock();
  const store = memory({ clock, wakeups });

  async function join(options: LeaderOptions, defaults?: LocksOptions) {
    const [requests, callback] = [vi.fn(store.eval), vi.fn()];
    const locks = createLocks({ ...store, eval: requests }, { clock, ...defaults });
    void lead(locks, "x", options, callback);
    await clock.advance(10);
    return { locks, requests, callback };
  }
  return { clock, join };
}

test.each([
  { wakeups: true, fair: undefined },
  { wakeups: false, fair: undefined },
  { wakeups: false, fair: true },
])("a standby polls once per interval, and takes over within one: %j", async ({ wakeups, fair }) => {
  const { clock, join } = election(wakeups);
  const leader = await join(SLOW, { fair });
  const standby = await join(SLOW, { fair });
  await clock.advance("1h");
  expect(standby.requests.mock.calls.length).toBeLessThan(90);
  // A poll from the wait queue bills four times as many commands.
  expect(standby.requests.mock.calls.filter(([script]) => script.includes("ZADD"))).toHaveLength(0);

  await leader.locks.close();
  await clock.advance(60_000);

  expect(standby.callback).toHaveBeenCalledOnce();
});

test("a standby with only the instance's retry still queues, and overtakes one that polls", async () => {
  const { clock, join } = election();
  const leader = await join(SLOW);
  const polling = await join(SLOW);
  const queued = await join({}, { ttl: "5m", retry: { min: 60_000 } });
  await clock.advance("5m");

  await leader.locks.close();
  await clock.advance(10);
  expect(queued.callback).toHaveBeenCalledOnce();

  await clock.advance("5m");
  expect(polling.callback).not.toHaveBeenCalled();
});

test("an interval below a second does not grow", async () => {
  const { clock, join } = election();
  await join({});
  const standby = await join({ pollInterval: "200ms" });

  await clock.advance("1m");

  expect(standby.requests.mock.calls.length).toBeGreaterThanOrEqual(300);
});

test("a failed request at startup is retried within seconds", async () => {
  const { locks, clock, network } = virtualLocks();
  const callback = vi.fn();
  network.treat = () => DOWN;
  void lead(locks, "x", SLOW, callback);
  await clock.advance(100);

  network.treat = () => undefined;
  await clock.advance(1500);

  expect(callback).toHaveBeenCalledOnce();
});

test("a leader that steps down makes way for a standby that polls", async () => {
  const { clock, join } = election();
  const leader = await join({ pollInterval: "1m" });
  const standby = await join({ pollInterval: "1m" });
  await clock.advance("5m");
  standby.requests.mockClear();
  while (standby.requests.mock.calls.length === 0) await clock.advance(100);

  await leader.callback.mock.lastCall?.[0].release();
  await clock.advance("1m");

  expect(standby.callback).toHaveBeenCalledOnce();
});
