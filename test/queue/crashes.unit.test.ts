import { describe, expect, test } from "vitest";
import type { Lease } from "../../src/index.ts";
import { MODES, type Mode, startInOrder, virtualQueue } from "../support/virtual/queue.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";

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
