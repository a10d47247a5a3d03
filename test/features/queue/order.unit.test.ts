import { describe, expect, test } from "vitest";
import type { LocksOptions } from "../../../src/index.ts";
import { inOrder, type Line, line, type Process, WAYS, type Way } from "../../support/queue.ts";

const NAMES = [..."abcdefgh"];

/** All of them want the lock, one after another, from some processes in turns; resolves when each has had it. */
async function everyone(all: Line, count: number, hold?: number): Promise<Process[]> {
  const processes = Array.from({ length: count }, () => all.process());
  const turn = (who: string, index: number) => () => all.turn(processes[index % count] as Process, who, hold);
  await all.clock.runUntilSettled(Promise.all(await inOrder(all.clock, NAMES.map(turn))));
  return processes;
}

describe.each(WAYS)("%s", (way) => {
  test.each<[LocksOptions, number]>([
    [{ renew: false }, 20],
    [{ fence: false }, 20],
    [{ ttl: "2s" }, 1500],
    [{ ttl: "100ms" }, 250],
  ])("who came first is served first, from one process or many: %o, held for %i ms", async (options, hold) => {
    const all = await line(way, { renew: true, ...options });
    await everyone(all, 3, hold);
    expect(all.served).toEqual(NAMES);
    await all.nothingLeft();
    expect(all.clock.pending.count).toBe(0);
  });

  test("minHold hands nothing over, and the order stays", async () => {
    const all = await line(way, { minHold: "2s", ttl: "3s" });
    const began = all.clock.monotonic();
    const turns = await inOrder(
      all.clock,
      [..."abc"].map((who) => () => all.turn(all.process(), who, 5)),
    );
    await all.clock.advance(500);
    expect(await all.process().locks.query("x")).toMatchObject({ held: false, kept: true });
    await all.clock.runUntilSettled(Promise.all(turns));
    expect(all.served).toEqual([..."abc"]);
    expect(all.clock.monotonic() - began).toBeGreaterThanOrEqual(4000);
  });

  test("a key that was deleted is had by the first in line, within a poll", async () => {
    const all = await line(way);
    const holder = await all.process().locks.acquire("x", { ttl: "1h" });
    const turns = await inOrder(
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

test.each<[Way, number]>([
  ["listening", 100],
  ["listening together", 100],
  ["listening together", 700],
])("%s: a name that minHold keeps for %i ms is granted as soon as it is free", async (way, minHold) => {
  const all = await line(way, { minHold });
  const began = all.clock.monotonic();
  await everyone(all, 3, 5);
  // Seven holders keep it before the last has it.
  expect(all.clock.monotonic() - began).toBeLessThanOrEqual(7 * (minHold + 10));
  expect(all.served).toEqual(NAMES);
});

// Who listens alone asks once more when that has begun; together they do that once.
test.each<[Way, number, number]>([
  ["listening", 2, 4 * 8],
  ["listening together", 2, 3 * 8 + 3],
  ["listening together", 1, 2 * 8 + 1],
])(
  "%s: a waiter has the lock at once by one request, or by a release of its process: %i processes",
  async (way, count, most) => {
    const all = await line(way, { renew: true });
    const began = all.clock.monotonic();
    const processes = await everyone(all, count, 5);
    // Eight holds, one after another, from a millisecond after the first was begun.
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(1 + 8 * 5);
    expect(processes.flatMap(({ network }) => network.calls).length).toBeLessThanOrEqual(most);
    if (count === 1) expect(processes[0]?.messages).toEqual([]);
  },
);

test("nothing is published where nobody listens", async () => {
  const all = await line("polling");
  const bystander = all.process({}, "listening together");
  await everyone(all, 8);
  expect(bystander.messages).toEqual([]);
});

test("a query says how many stand in line, by the same request", async () => {
  const all = await line("polling");
  const { locks, network } = all.process();
  expect(await locks.query("x")).toMatchObject({ held: false, waiting: 0 });
  await all.process().locks.acquire("x", { ttl: "1h" });
  expect(await locks.withOptions({ fair: false }).query("x")).not.toHaveProperty("waiting");
  await inOrder(
    all.clock,
    [1, 2].map(() => () => all.process().locks.acquire("x")),
  );
  expect(await locks.query("x")).toMatchObject({ held: true, waiting: 2 });
  expect(await locks.withOptions({ fair: false }).query("x")).toMatchObject({ held: true, waiting: 2 });
  expect(network.calls).toHaveLength(4);
});
