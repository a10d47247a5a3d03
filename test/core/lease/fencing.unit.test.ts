// Each acquisition gets a higher fencing token, so that a resource can reject the writes of a stale holder.
import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Lease, type Locks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";

const readFence = ({ fence }: Lease): number => fence;

test("each acquisition gets a higher fencing token", async () => {
  const { locks, rival } = virtualLocks();

  const first = await locks.request("x", readFence);
  const second = await rival.request("x", readFence);

  expect(second).toBeGreaterThan(first);
});

test("a stale holder has a lower fencing token than the next holder", async () => {
  const { clock, locks, rival } = virtualLocks();
  const stale = await locks.acquire("x", { ttl: "30s" });
  await clock.advance("31s");

  const next = await rival.acquire("x");

  expect(stale.fence).toBeLessThan(next.fence);
});

test("a renewal keeps the fencing token", async () => {
  const { clock, locks, rival } = virtualLocks();
  const { fence } = await locks.acquire("x", { ttl: "30s", renew: true });

  await clock.advance("1m");

  expect((await rival.query("x")).holders).toMatchObject([{ fence }]);
});

test("with fence: false, reading the fencing token throws", async () => {
  const { locks } = virtualLocks();

  const lease = await locks.acquire("x", { fence: false });

  expect(() => lease.fence).toThrow(/fence: false/);
});

test("fencing tokens increase even if the server clock goes backward", async () => {
  const clock = virtualClock();
  let serverOffset = 0;
  const locks = createLocks(memory({ clock: { now: () => clock.now() + serverOffset } }), { clock });
  let lastFence = 0;

  for (serverOffset of [0, 60_000, 0, -60_000, -3_600_000, 0]) {
    const fence = await locks.request("x", readFence);

    expect(fence, `with the server ${serverOffset} ms ahead`).toBeGreaterThan(lastFence);
    lastFence = fence;
  }
});

test("duplicated requests make one acquisition with one fencing token", async () => {
  const { locks, network, rival, store } = virtualLocks();
  network.treat = () => ({ twice: true });

  const lease = await locks.acquire("x");
  const { holders } = await rival.query("x");
  const released = await lease.release();

  expect(holders).toMatchObject([{ fence: lease.fence }]);
  expect(released).toBe(true);
  expect(lockKeys(store)).toEqual([]);
});

test.each<[string, (locks: Locks) => Promise<number>]>([
  ["queue-acquire", (locks) => locks.request("x", { fair: true }, readFence)],
  ["flight-acquire", (locks) => singleFlight(locks, "x", { keep: 0 }, readFence)],
])("a %s grant without a fencing token is retried", async (script, call) => {
  const { clock, locks, network } = virtualLocks();
  const intercepted = ["granted", 30_000, "", "="];
  network.treat = ({ command, nth }) => (command === script && nth === 1 ? { intercepted } : undefined);

  const fence = await clock.runUntilSettled(call(locks));

  expect(fence).toBeGreaterThan(0);
});
