/**
 * Checks `lockManager` against the specification, section by section: https://w3c.github.io/web-locks/.
 * The docstring of lockManager lists the guarantees that cannot hold across machines.
 */
import { setTimeout as wait } from "node:timers/promises";
import * as fc from "fast-check";
import { describe, expect, inject, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { lockManager } from "../../src/web-locks.ts";
import { rejection } from "../support/outcome.ts";
import { CLIENTS, type Connect } from "../support/redis/clients.ts";
import { BLACK_HOLE, wire } from "../support/virtual/wire.ts";
import { follows, histories } from "./history.ts";
import { PROGRAMS, run } from "./programs.ts";

/** Two agents that share a lock manager, modeled as two machines with one Redis. */
function world() {
  const clock = virtualClock();
  const store = memory({ clock });
  const network = wire(store, clock);
  const locks = lockManager(createLocks(network, { clock }), { clientId: "here" });
  const there = lockManager(createLocks(store, { clock }), { clientId: "there" });
  return { clock, network, locks, there, never: new Promise<never>(() => {}) };
}

const nameOf = (lock: Lock | null) => lock?.name;
const unreachable = () => expect.unreachable();

describe("Resource names", () => {
  test("any string is a valid name, and different strings are different locks", async () => {
    const { locks, there } = world();
    const names = ["", "a", "A", "a\0", "\ud800", "\udc00", "\udc00\ud800", "\ufffd", "\uffff", "\\ud800", '"', "😀"];
    const all = names.reduceRight<() => Promise<unknown>>(
      (inner, name) => () =>
        locks.request(name, async (lock) => {
          expect(lock?.name).toBe(name);
          expect(await there.request(name, { ifAvailable: true }, nameOf)).toBeUndefined();
          await inner();
        }),
      async () => {
        const { held = [] } = await there.query();
        expect(held.map(({ name }) => name).sort()).toEqual([...names].sort());
      },
    );
    await all();
  });

  test("names that start with a hyphen are reserved", async () => {
    for (const name of ["-", "-a", "-\ud800"])
      expect(await rejection(world().locks.request(name, unreachable))).toMatchObject({ name: "NotSupportedError" });
  });
});

test("Lock managers: agents that share one exclude each other, and others do not", async () => {
  const { locks, there } = world();
  await locks.request("a", async () => {
    expect(await there.request("a", { ifAvailable: true }, (lock) => lock)).toBeNull();
    expect(await world().there.request("a", { ifAvailable: true }, nameOf)).toBe("a");
  });
});

test.each([
  ["exclusive", "exclusive", false],
  ["exclusive", "shared", false],
  ["shared", "exclusive", false],
  ["shared", "shared", true],
] as const)(
  "Modes and scheduling: while the lock is held as %s, a request for %s is granted: %s",
  async (held, wanted, isGranted) => {
    const { locks, there } = world();
    await locks.request("a", { mode: held }, async (lock) => {
      expect(lock?.mode).toBe(held);
      expect(await there.request("a", { mode: wanted, ifAvailable: true }, (other) => !!other)).toBe(isGranted);
    });
  },
);

describe("Locks", () => {
  test("the lock is held until the waiting promise settles, and the released promise then has its outcome", async () => {
    const { clock, locks, there } = world();
    const outcomes: unknown[] = [];
    for (const settle of [() => Promise.resolve("value"), () => Promise.reject("reason"), () => "no promise"]) {
      const waiting = new Promise<void>((resolve) => void clock.timer(1000, resolve)).then(settle);
      waiting.catch(() => {});
      const released = locks.request("a", () => waiting).catch((reason) => reason);
      await clock.advance(100);
      expect(await there.request("a", { ifAvailable: true }, (lock) => lock)).toBeNull();
      outcomes.push(await clock.runUntilSettled(released));
      expect(await there.request("a", { ifAvailable: true }, nameOf)).toBe("a");
    }
    expect(outcomes).toEqual(["value", "reason", "no promise"]);
  });

  test("a callback that throws releases the lock, like one that rejects", async () => {
    const { locks, there } = world();
    const error = new Error("mine");
    const thrown = locks.request("a", () => {
      throw error;
    });
    expect(await rejection(thrown)).toBe(error);
    expect(await there.request("a", { ifAvailable: true }, nameOf)).toBe("a");
  });
});

test("Termination of locks: a terminated agent no longer holds or waits once its TTL has passed", async () => {
  const { clock, network, locks, there, never } = world();
  void locks.request("a", () => never).catch(() => {});
  await clock.advance(100);
  void locks.request("b", () => never).catch(() => {});
  const holder = there.request("b", () => new Promise<void>((resolve) => void clock.timer(60_000, resolve)));
  await clock.advance(100);
  void locks.request("b", () => never).catch(() => {});
  await clock.advance(100);
  network.treat = () => BLACK_HOLE;
  expect(await clock.runUntilSettled(there.request("a", nameOf))).toBe("a");
  expect(await clock.runUntilSettled(Promise.all([holder, there.request("b", nameOf)]))).toEqual([undefined, "b"]);
});

describe("The request() method", () => {
  const options: LockOptions = { steal: true, ifAvailable: true, mode: "shared", signal: AbortSignal.abort("reason") };
  const without = (...names: (keyof LockOptions)[]) =>
    Object.fromEntries(Object.entries(options).filter(([name]) => !names.includes(name as keyof LockOptions)));

  test("validates in the specified order, and rejects with the first failure", async () => {
    const { locks } = world();
    const request = locks.request.bind(locks) as (...args: unknown[]) => Promise<unknown>;
    const calls: [unknown[], unknown][] = [
      [["-", { ...options, mode: "foo" }, unreachable], { name: "TypeError" }],
      [["-", { ...options, signal: {} }, unreachable], { name: "TypeError" }],
      [["-", options, "no function"], { name: "TypeError" }],
      [["-", options, unreachable], { message: expect.stringContaining('begin with "-"') }],
      [["a", options, unreachable], { message: expect.stringContaining('"steal" and "ifAvailable"') }],
      [["a", without("ifAvailable"), unreachable], { message: expect.stringContaining("exclusive") }],
      [["a", without("ifAvailable", "mode"), unreachable], { message: expect.stringContaining("signal") }],
      [["a", without("steal"), unreachable], { message: expect.stringContaining("signal") }],
    ];
    for (const [call, error] of calls) expect(await rejection(request(...call))).toMatchObject(error as object);
    expect(await rejection(request("a", without("steal", "ifAvailable"), unreachable))).toBe("reason");
  });

  test("reads each option once, in alphabetical order", async () => {
    const { locks } = world();
    const read: PropertyKey[] = [];
    const watched = new Proxy({}, { get: (_, name) => void read.push(name) });
    await locks.request("a", watched, () => {});
    expect(read).toEqual(["ifAvailable", "mode", "signal", "steal"]);
  });
});

test("The query() method: reports the locks of every agent, each with its clientId", async () => {
  const { clock, locks, there, never } = world();
  void locks.request("a", () => never);
  void there.request("b", { mode: "shared" }, () => never);
  await clock.advance(100);
  for (const manager of [locks, there]) {
    const { held = [], pending } = await clock.runUntilSettled(manager.query());
    expect(held.map(({ name, mode, clientId }) => `${name} ${mode} ${clientId}`).sort()).toEqual([
      "a exclusive here",
      "b shared there",
    ]);
    expect(pending).toEqual([]);
  }
});

test("The Lock class: has a read-only name and mode", async () => {
  const { locks } = world();
  await locks.request("a", (lock) => {
    expect([lock?.name, lock?.mode]).toEqual(["a", "exclusive"]);
    expect(() => Object.assign(lock as Lock, { name: "b" })).toThrow(TypeError);
  });
});

describe("Algorithms", () => {
  test("every request follows the specified algorithms for random histories of three agents", {
    timeout: 600_000,
  }, async () => {
    await fc.assert(fc.asyncProperty(histories, follows), { numRuns: 5000 });
  });

  test("a callback is never called before request() has returned", async () => {
    const { locks } = world();
    let returned = false;
    const request = locks.request("a", () => returned);
    returned = true;
    expect(await request).toBe(true);
  });

  test("an abort between the grant and the callback skips the callback and releases the lock", async () => {
    const { clock, locks, there } = world();
    // Try every microtask delay, so that some aborts fall between the grant and the callback.
    for (let ticks = 0; ticks < 60; ticks++) {
      const controller = new AbortController();
      let called = false;
      const request = there.request("a", { signal: controller.signal }, () => {
        called = true;
      });
      const outcome = request.then(
        () => "granted",
        (error) => error.name,
      );
      for (let tick = 0; tick < ticks; tick++) await undefined;
      const calledBefore = called;
      controller.abort();
      expect(await clock.runUntilSettled(outcome)).toBe(calledBefore ? "granted" : "AbortError");
      expect(called).toBe(calledBefore);
      expect(await clock.runUntilSettled(locks.request("a", nameOf))).toBe("a");
    }
  });
});

describe.each(["ioredis 6", "node-redis 6"])("on a real Redis with %s", (kind) => {
  test.for(Object.keys(PROGRAMS))("matches the native lock manager: %s", async (program) => {
    const expected = await run(program, { locks: navigator.locks, sleep: wait });
    const client = await (CLIENTS[kind] as Connect)(inject("redisUrl"));
    const locks = createLocks(client.transport, { prefix: `${inject("redisPrefix")}${kind} ${program}:` });
    // Scale the sleeps so that they outlast a request on a busy machine.
    const said = await run(program, { locks: lockManager(locks), sleep: (ms) => wait(20 * ms) });
    expect(said).toEqual(expected);
    await locks.close();
    client.close();
  });
});
