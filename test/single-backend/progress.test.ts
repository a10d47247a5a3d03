import { describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type LocksOptions } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { startInOrder, type VirtualQueue, virtualQueue } from "../support/virtual/queue.ts";

/** A process whose requests take `latency` milliseconds in each direction. */
function remote(all: VirtualQueue, latency: number, options?: LocksOptions) {
  const process = all.process(options);
  process.network.treat = () => ({ requestDelay: latency, responseDelay: latency });
  return process;
}

test.each<[string, LocksOptions, LocksOptions]>([
  ["exclusive callers", {}, {}],
  ["exclusive callers, if it shares the lock", {}, { limit: 2 }],
  ["callers with minHold", { minHold: "500ms" }, {}],
  ["callers of a semaphore", { limit: 2 }, { limit: 2 }],
  ["callers of a semaphore, if it is exclusive", { limit: 2 }, {}],
])("a default polling caller is not starved by fair polling %s", async (_, theirs, its) => {
  const all = await virtualQueue("polling");
  let isOver = false;
  const loops = [1, 2, 3, 4].map(async () => {
    const process = remote(all, 1);
    while (!isOver) await all.turn(process, "fair", theirs.minHold ? 1 : 50, theirs);
  });
  await all.clock.advance(500);
  const turn = all.turn(remote(all, 20, { fair: undefined, wait: "5s" }), "default", 1, its);
  await all.clock.runUntilSettled(turn).finally(() => {
    isOver = true;
  });
  await all.clock.runUntilSettled(Promise.all(loops));
  await all.clock.advance(theirs.minHold ? "1s" : 0);
  await all.expectNoKeys();
});

test.each([
  { hold: 3000, limit: 1, within: 5000 },
  { hold: 3000, limit: 3, within: 5000 },
  { hold: 30_000, limit: 1, within: 12_000 },
])(
  "50 fair polling callers with limit $limit finish within $within ms after one holder took $hold ms",
  async ({ hold, limit, within }) => {
    const all = await virtualQueue("polling");
    const holder = await all.process().locks.acquire("x", { ttl: "1m" });
    const callers = Array.from({ length: 50 }, () => () => all.turn(remote(all, 5), "quick", 5, { limit }));
    const turns = await startInOrder(all.clock, callers);
    await all.clock.advance(hold);
    const began = all.clock.monotonic();
    await holder.release();
    await all.clock.runUntilSettled(Promise.all(turns));
    expect(all.clock.monotonic() - began).toBeLessThan(within);
  },
);

test("20 fair polling callers that hold the lock for 2 s each send fewer than 30 requests each", async () => {
  const all = await virtualQueue("polling");
  const processes = Array.from({ length: 20 }, () => remote(all, 5));
  await all.clock.runUntilSettled(Promise.all(processes.map((process) => all.turn(process, "slow", 2000))));
  expect(processes.flatMap(({ network }) => network.calls).length / 20).toBeLessThan(30);
});

test.each([1, 2])(
  "behind 2,000 expired entries, waiters with limit %i are delayed by only one heartbeat",
  async (limit) => {
    const all = await virtualQueue("shared subscription");
    const holder = await all.process().locks.acquire("x");
    const [doomed, living] = [all.process(), all.process()];
    const abort = new AbortController();
    const dead = Array.from({ length: 2000 }, () =>
      doomed.locks.acquire("x", { signal: abort.signal }).catch(() => {}),
    );
    await all.clock.advance(1);
    const turns = Array.from({ length: 10 }, () => all.turn(living, "living", 1, { limit }));
    doomed.die();
    await all.clock.advance(3500);
    const began = all.clock.monotonic();
    await holder.release();
    await all.clock.runUntilSettled(Promise.all(turns));
    expect(all.clock.monotonic() - began).toBeLessThan(1100);
    abort.abort();
    await Promise.all(dead);
  },
);

test("a shared waiter that is restored ahead of an earlier exclusive one in its process is admitted", async () => {
  const all = await virtualQueue("shared subscription");
  await all.process().locks.acquire("x", { mode: "shared", ttl: "1m" });
  const { locks, network } = all.process();
  const abort = new AbortController();
  // The writer is queued first, although the reader's call began earlier.
  network.treat = ({ command }) => (command === "shared-acquire" ? { requestDelay: 20 } : undefined);
  const [reader, writer] = await startInOrder(all.clock, [
    () => locks.acquire("x", { mode: "shared" }),
    () => locks.acquire("x", { signal: abort.signal }),
  ]);
  await all.clock.advance(100);
  network.treat = () => undefined;
  // The entries expire, and another caller removes them. The holder's lock outlasts them.
  all.jump(4000);
  await all.process().locks.tryAcquire("x", { mode: "shared" });
  expect(all.queued()).toEqual([]);
  const began = all.clock.monotonic();
  await all.clock.runUntilSettled(reader as Promise<unknown>);
  expect(all.clock.monotonic() - began).toBeLessThan(2100);
  abort.abort();
  await expect(writer).rejects.toThrow();
});

describe("the memory adapter", () => {
  test.each([1, 5, Infinity])("does not serialize its sorted sets for each request with limit %d", async (limit) => {
    const clock = virtualClock();
    const locks = createLocks(memory({ clock }), { clock });
    const options = limit === Infinity ? ({ mode: "shared" } as const) : { limit };
    const parse = vi.spyOn(JSON, "parse");
    onTestFinished(() => parse.mockRestore());
    await clock.runUntilSettled(Promise.all(Array.from({ length: 300 }, () => locks.request("x", options, () => {}))));
    const parsed = parse.mock.calls.reduce((sum, [text]) => sum + text.length, 0);
    expect(parsed / 300).toBeLessThan(100);
    await locks.close();
  });
});
