// Without `getMany`, an adapter may only have a few connections, so a long list goes in batches.
import { describe, expect, test } from "vitest";
import type { Locks } from "../../../src/index.ts";
import { failsWith } from "../../support/outcome.ts";
import { DOWN } from "../../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks, virtualLocksWithoutGetMany } from "../../support/virtual/locks.ts";

const SEATS = Array.from({ length: 150 }, (_, index) => `seat:${index}`);

describe.each<[string, (locks: Locks) => Promise<unknown>]>([
  ["query", (locks) => locks.query(SEATS)],
  ["forceRelease", (locks) => locks.forceRelease(SEATS)],
])("%s of a long list", (_, call) => {
  test.each([
    { adapter: "without getMany", setUp: virtualLocksWithoutGetMany, atOnce: 40 },
    { adapter: "with getMany", setUp: virtualLocks, atOnce: SEATS.length },
  ])("sends $atOnce requests at a time $adapter", async ({ setUp, atOnce }) => {
    const { clock, locks, network } = setUp();
    network.treat = () => ({ requestDelay: 100 });

    const calling = call(locks);
    await clock.advance(50);
    expect(network.calls).toHaveLength(atOnce);

    await clock.runUntilSettled(calling);
    expect(network.calls).toHaveLength(SEATS.length);
  });

  test("stops once a whole batch has failed", async () => {
    const { clock, locks, network } = virtualLocksWithoutGetMany();
    network.treat = () => DOWN;

    await clock.runUntilSettled(failsWith("BACKEND", call(locks)));

    expect(new Set(network.calls.map(({ keys }) => keys[0])).size).toBe(40);
  });
});

test("query keeps the order of the names across its batches", async () => {
  const { locks } = virtualLocksWithoutGetMany();

  const snapshots = await locks.query(SEATS);

  expect(snapshots.map(({ name }) => name)).toEqual(SEATS);
});

test("one failing name does not stop the later batches of forceRelease", async () => {
  const { clock, locks, rival, network, store } = virtualLocksWithoutGetMany();
  await rival.acquire(SEATS, { ttl: "1h" });
  network.treat = ({ keys }) => (keys[0] === "lock:seat:3" ? DOWN : undefined);

  await clock.runUntilSettled(failsWith("BACKEND", locks.forceRelease(SEATS)));

  expect(lockKeys(store)).toEqual(["lock:seat:3"]);
});

test.for([
  { slow: 20, isStarted: true },
  { slow: 21, isStarted: false },
])("with $slow slow names in a batch, the next one starts before they end: $isStarted", async ({ slow, isStarted }) => {
  const { clock, locks, network } = virtualLocksWithoutGetMany();
  network.treat = ({ nth }) => (nth <= slow ? { requestDelay: 1000 } : undefined);

  const calling = locks.forceRelease(SEATS);
  await clock.advance(500);

  expect(network.calls).toHaveLength(isStarted ? SEATS.length : 40);
  await clock.runUntilSettled(calling);
});
