import { describe, expect, test } from "vitest";
import type { LocksOptions } from "../../src/index.ts";
import {
  MODES,
  type Mode,
  type Process,
  startInOrder,
  type VirtualQueue,
  virtualQueue,
} from "../support/virtual/queue.ts";

const NAMES = [..."abcdefgh"];

/** Queues all callers in order, round-robin across `count` processes. Resolves when each has held the lock. */
async function everyone(all: VirtualQueue, count: number, hold?: number): Promise<Process[]> {
  const processes = Array.from({ length: count }, () => all.process());
  const turn = (who: string, index: number) => () => all.turn(processes[index % count] as Process, who, hold);
  await all.clock.runUntilSettled(Promise.all(await startInOrder(all.clock, NAMES.map(turn))));
  return processes;
}

describe.each(MODES)("%s", (way) => {
  test.each<[LocksOptions, number]>([
    [{ renew: false }, 20],
    [{ fence: false }, 20],
    [{ ttl: "2s" }, 1500],
    [{ ttl: "100ms" }, 250],
  ])("waiters are served in FIFO order, within and across processes: %o, held for %i ms", async (options, hold) => {
    const all = await virtualQueue(way, { renew: true, ...options });
    await everyone(all, 3, hold);
    expect(all.served).toEqual(NAMES);
    await all.expectNoKeys();
    expect(all.clock.pending.count).toBe(0);
  });

  test("a release within minHold does not hand off the lock, and the order is preserved", async () => {
    const all = await virtualQueue(way, { minHold: "2s", ttl: "3s" });
    const began = all.clock.monotonic();
    const turns = await startInOrder(
      all.clock,
      [..."abc"].map((who) => () => all.turn(all.process(), who, 5)),
    );
    await all.clock.advance(500);
    expect(await all.process().locks.query("x")).toMatchObject({ held: false, kept: true });
    await all.clock.runUntilSettled(Promise.all(turns));
    expect(all.served).toEqual([..."abc"]);
    expect(all.clock.monotonic() - began).toBeGreaterThanOrEqual(4000);
  });

  test("the first waiter acquires the lock within one poll after its key is deleted", async () => {
    const all = await virtualQueue(way);
    const holder = await all.process().locks.acquire("x", { ttl: "1h" });
    const turns = await startInOrder(
      all.clock,
      [..."abc"].map((who) => () => all.turn(all.process(), who)),
    );
    await all.clock.advance(3000);
    await all.process({ fair: false }).locks.restore({ name: "x", token: holder.token }).release();
    const began = all.clock.monotonic();
    await all.clock.runUntilSettled(turns[0] as Promise<void>);
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(1000 + 20);
    await all.clock.runUntilSettled(Promise.all(turns));
    expect(all.served).toEqual([..."abc"]);
  });
});

test.each<[Mode, number]>([
  ["listening", 100],
  ["shared subscription", 100],
  ["shared subscription", 700],
])("%s: a lock with a minHold of %i ms is granted as soon as it is free", async (way, minHold) => {
  const all = await virtualQueue(way, { minHold: `${minHold}ms` });
  const began = all.clock.monotonic();
  await everyone(all, 3, 5);
  // Seven holders each keep the lock for minHold before the last one acquires it.
  expect(all.clock.monotonic() - began).toBeLessThanOrEqual(7 * (minHold + 10));
  expect(all.served).toEqual(NAMES);
});

// A waiter with its own subscription sends one extra request once it is subscribed. Waiters that share a subscription
// send only one between them.
test.each<[Mode, number, number]>([
  ["listening", 2, 4 * 8],
  ["shared subscription", 2, 3 * 8 + 3],
  ["shared subscription", 1, 2 * 8 + 1],
])(
  "%s: a handoff is immediate and takes one request, or none within a process: %i processes",
  async (way, count, most) => {
    const all = await virtualQueue(way, { renew: true });
    const began = all.clock.monotonic();
    const processes = await everyone(all, count, 5);
    // Eight consecutive holds, starting one millisecond after the first call.
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(1 + 8 * 5);
    expect(processes.flatMap(({ network }) => network.calls).length).toBeLessThanOrEqual(most);
    if (count === 1) expect(processes[0]?.messages).toEqual([]);
  },
);

test("nothing is published when no waiter is subscribed", async () => {
  const all = await virtualQueue("polling");
  const bystander = all.process({}, "shared subscription");
  await everyone(all, 8);
  expect(bystander.messages).toEqual([]);
});

test("query() reports the number of waiters without an extra request", async () => {
  const all = await virtualQueue("polling");
  const { locks, network } = all.process();
  expect(await locks.query("x")).toMatchObject({ held: false, waiting: 0 });
  await all.process().locks.acquire("x", { ttl: "1h" });
  expect(await locks.withOptions({ fair: false }).query("x")).not.toHaveProperty("waiting");
  await startInOrder(
    all.clock,
    [1, 2].map(() => () => all.process().locks.acquire("x")),
  );
  expect(await locks.query("x")).toMatchObject({ held: true, waiting: 2 });
  expect(await locks.withOptions({ fair: false }).query("x")).toMatchObject({ held: true, waiting: 2 });
  expect(network.calls).toHaveLength(4);
});

test.each([120, 135, 150])("a long retry does not cost a polling waiter its turn after %i s", async (seconds) => {
  const all = await virtualQueue("polling", { renew: true, retry: { min: 5000, max: 30_000 } });
  const turn = (who: string) => () => all.turn(all.process(), who, who === "a" ? seconds * 1000 : 20);
  await all.clock.runUntilSettled(Promise.all(await startInOrder(all.clock, [..."abcd"].map(turn))));
  expect(all.served).toEqual([..."abcd"]);
});

test("a queued caller that is not fair polls as rarely as its retry asks", async () => {
  const all = await virtualQueue("polling", { fair: undefined, limit: 2, renew: true, wait: "15m" });
  for (const who of "ab") void all.turn(all.process(), who, 600_000);
  await all.clock.advance(1);

  const frugal = all.process({ retry: { min: 5000, max: 30_000 }, maxAttempts: 45 });
  await all.clock.runUntilSettled(all.turn(frugal, "c"));
  expect(all.served).toEqual([..."abc"]);
});
