import { AsyncLocalStorage } from "node:async_hooks";
import { afterEach, expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { virtualClock } from "../../src/testing.ts";
import { rejection } from "../support/outcome.ts";

afterEach(() => void vi.useRealTimers());

/** Returns the random parts of a wait for a held lock: the holder's token and the time of each attempt. */
async function wait(seed?: number): Promise<unknown[]> {
  const clock = virtualClock(seed);
  const store = memory({ clock });
  const held = await createLocks(store, { clock }).acquire("x", { ttl: "1h" });
  const asked: number[] = [];
  const network = {
    ...store,
    eval: (...args: Parameters<typeof store.eval>) => {
      asked.push(clock.monotonic());
      return store.eval(...args);
    },
  };
  await clock.runUntilSettled(rejection(createLocks(network, { clock }).acquire("x", { fair: false })));
  return [held.token, asked];
}

test("the same seed gives the same jitter and the same tokens", async () => {
  expect(await wait(7)).toEqual(await wait(7));
  expect(await wait()).toEqual(await wait(1));
  const [[token, asked], [otherToken, otherAsked]] = [await wait(7), await wait(8)];
  expect(otherToken).not.toBe(token);
  expect(otherAsked).not.toEqual(asked);
});

test("a clock does not advance another clock, or a memory() that was not given it", async () => {
  const clock = virtualClock();
  const fired = vi.fn();
  virtualClock().timer(1, fired);
  const store = memory();
  const locks = createLocks(store, { clock });
  const lease = await locks.acquire("x", { ttl: "1h" });
  await clock.advance(7_200_000);
  expect(lease.held).toBe(false);
  expect(await locks.tryAcquire("x")).toBeNull();
  expect(fired).not.toHaveBeenCalled();
});

test("a clock created after fake timers are installed hangs, because the fake setImmediate never fires", async () => {
  const turn = setImmediate;
  vi.useFakeTimers();
  const settled = vi.fn();
  void virtualClock().advance(10).then(settled);
  for (let turns = 0; turns < 10; turns++) await new Promise((resolve) => turn(() => resolve(undefined)));
  expect(settled).not.toHaveBeenCalled();
});

test("timers run in order, each at its own time, and promise chains settle between them", async () => {
  const clock = virtualClock();
  const start = clock.monotonic();
  const seen: string[] = [];
  const note = (what: string) => void seen.push(`${what}@${clock.monotonic() - start}`);
  clock.timer(20, () => note("b"));
  clock.timer(10, () => {
    note("a");
    void Promise.resolve()
      .then(() => {})
      .then(() => clock.timer(5, () => note("from a promise")));
  });
  clock.timer(20, () => note("c"));
  clock.timer(31, () => note("too late"));
  await clock.advance(30);
  expect(seen).toEqual(["a@10", "from a promise@15", "b@20", "c@20"]);
  expect(clock.monotonic() - start).toBe(30);
  expect(clock.pending).toEqual({ count: 1, referenced: 1, unreferenced: 0 });
});

test("a canceled timer does not run, but an unreferenced one does", async () => {
  const clock = virtualClock();
  let ran = 0;
  clock.timer(10, () => ran++).cancel();
  clock.timer(10, () => ran++).unref();
  expect(clock.pending).toEqual({ count: 1, referenced: 0, unreferenced: 1 });
  await clock.advance(10);
  expect(ran).toBe(1);
});

test("block() advances time without running timers, and jumpWall() moves only the wall clock", async () => {
  const clock = virtualClock();
  const start = { mono: clock.monotonic(), wall: clock.now() };
  let at = 0;
  clock.timer(10, () => {
    at = clock.monotonic();
  });
  clock.block(50);
  clock.jumpWall(-3_600_000);
  expect([clock.monotonic() - start.mono, clock.now() - start.wall, at]).toEqual([50, 50 - 3_600_000, 0]);
  await clock.advance(0);
  expect(at - start.mono).toBe(50);
});

test("runUntilSettled advances until the promise settles, and rejects if no timers are left", async () => {
  const clock = virtualClock();
  const start = clock.monotonic();
  const slept = new Promise<string>((resolve) => clock.timer(12_345, () => resolve("slept")));
  expect(await clock.runUntilSettled(slept)).toBe("slept");
  expect(clock.monotonic() - start).toBe(12_345);
  const { acquire } = createLocks(memory({ clock })); // The clock is omitted here, which is a common mistake.
  const lease = await acquire("x");
  const waiting = acquire("x");
  await expect(clock.runUntilSettled(waiting)).rejects.toThrow(/no timer left.* Pass the clock to createLocks/);
  await lease.release();
  await waiting;
  await expect(clock.runUntilSettled(Promise.reject(new Error("as it did")))).rejects.toThrow("as it did");
});

test("as in Redis, a lock is free 1 ms after its TTL or minHold", async () => {
  const clock = virtualClock();
  const locks = createLocks(memory({ clock }), { clock });
  await locks.acquire("ttl", { ttl: "30s" });
  await (await locks.acquire("minHold", { minHold: "30s" })).release();
  const free = () => Promise.all(["ttl", "minHold"].map(async (name) => (await locks.query(name)).remaining === 0));
  const taken = () => Promise.all(["ttl", "minHold"].map((name) => locks.tryAcquire(name)));
  await clock.advance(30_000);
  expect(await taken()).toEqual([null, null]);
  await clock.advance(1);
  expect(await free()).toEqual([true, true]);
  expect(await taken()).not.toContain(null);
});

test("timer callbacks run in the async context of the code that advances the clock", async () => {
  const clock = virtualClock();
  const storage = new AsyncLocalStorage<string>();
  let seen: string | undefined;
  storage.run("who started it", () =>
    clock.timer(10, () => {
      seen = storage.getStore();
    }),
  );
  await storage.run("who moves it", () => clock.advance(10));
  expect(seen).toBe("who moves it");
});

test("fake timers that are installed later do not stop the clock", async () => {
  const clock = virtualClock();
  vi.useFakeTimers();
  try {
    let ran = 0;
    clock.timer(10, () => ran++);
    await clock.advance(10);
    expect(ran).toBe(1);
  } finally {
    vi.useRealTimers();
  }
});

test("promise chains settle between timers in a runtime without setImmediate", async () => {
  vi.stubGlobal("setImmediate", undefined);
  const clock = virtualClock();
  vi.unstubAllGlobals();
  const fired = vi.fn();

  clock.timer(10, () => void Promise.resolve().then(() => clock.timer(10, fired)));
  await clock.advance(20);

  expect(fired).toHaveBeenCalledOnce();
});

test("entries() shows what a memory() stores, and instances are isolated from each other", async () => {
  const clock = virtualClock();
  const [store, another] = [memory({ clock }), memory({ clock })];
  const lease = await createLocks(store, { clock }).acquire("x", { ttl: "30s" });
  await clock.advance(10_000);
  expect(store.entries()).toContainEqual({ key: "lock:x", value: lease.token, pttl: 20_000 });
  expect(await createLocks(store, { clock }).tryAcquire("x")).toBeNull();
  expect(await createLocks(another, { clock }).tryAcquire("x")).not.toBeNull();
  await clock.advance(20_001);
  expect(store.entries().map(({ key }) => key)).not.toContain("lock:x");
});

test("advance does not undo a block that outlasts it", async () => {
  const clock = virtualClock();
  const [monotonic, wall] = [clock.monotonic(), clock.now()];
  clock.timer(100, () => clock.block(60_000));
  await clock.advance(1000);
  expect([clock.monotonic() - monotonic, clock.now() - wall]).toEqual([60_100, 60_100]);
});

test("every method that takes a time accepts a duration string", async () => {
  const clock = virtualClock();
  const start = clock.now();
  const firedAfter: number[] = [];
  clock.timer("2s" as never, () => firedAfter.push(clock.now() - start));

  await clock.advance("31s");
  clock.block("1m");
  clock.jumpWall("1h");

  expect(firedAfter).toEqual([2000]);
  expect(clock.now() - start).toBe(3_691_000);
});

test.each(["soon", Number.NaN, undefined])(
  "the duration %s is rejected, and the time stays the same",
  async (value) => {
    const clock = virtualClock();
    const start = clock.now();

    await expect(clock.advance(value as never)).rejects.toThrow("clock.advance()");
    expect(() => clock.block(value as never)).toThrow("clock.block()");
    expect(() => clock.jumpWall(value as never)).toThrow("clock.jumpWall()");
    expect(clock.now()).toBe(start);
  },
);

test.each([1, 2, 3, 4])("fractional timers do not change how far the wall clock advances: seed %d", async (seed) => {
  const clock = virtualClock(seed);
  const start = clock.now();
  for (let timer = 0; timer < 100; timer++) clock.timer(clock.random() * 30_000, () => {});

  await clock.advance(30_001);
  expect(clock.now() - start).toBe(30_001);
});

test("steps from a fractional time reach a timer at their sum", async () => {
  for (let thirds = 100; thirds <= 6000; thirds += 100) {
    const clock = virtualClock();
    await clock.advance(thirds / 3);
    clock.timer(60_000, () => {});

    for (let step = 0; step < 60; step++) await clock.advance("1s");

    expect(clock.pending.count).toBe(0);
  }
});

test("runUntilSettled does not overtake an advance", async () => {
  const clock = virtualClock();
  const began = clock.now();

  await clock.runUntilSettled(createLocks(memory({ clock }), { clock }).request("job", () => clock.advance(100)));

  expect(clock.now() - began).toBe(100);
});

test("runUntilSettled drives a job that polls with advance(0)", async () => {
  const clock = virtualClock();
  const locks = createLocks(memory({ clock }), { clock, onEvent() {} });

  const job = locks.request("job", { maxHold: "1m" }, async ({ signal }) => {
    while (!signal.aborted) await clock.advance(0);
  });

  expect(await rejection(clock.runUntilSettled(job))).toMatchObject({ reason: "max-hold" });
});
