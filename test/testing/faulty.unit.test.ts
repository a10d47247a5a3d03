import { expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type LockEvent, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { type FaultyRequest, faulty, virtualClock } from "../../src/testing.ts";
import { rejection } from "../support/outcome.ts";
import { lockKeys } from "../support/virtual/locks.ts";

/** An error that the library does not retry. */
const REFUSED = Object.assign(new Error("NOAUTH"), { definitive: true });
const OUTAGE = { code: "BACKEND" };

function stage() {
  const clock = virtualClock();
  const store = memory({ clock });
  const network = faulty(store);
  const events: LockEvent[] = [];
  const locks = createLocks(network, { clock, onEvent: (event) => void events.push(event) });
  return { clock, store, network, locks, events, rival: createLocks(store, { clock }) };
}

type Stage = ReturnType<typeof stage>;

test("faulty() wraps a single adapter, and throws if it is given a quorum", () => {
  const stores = quorum([memory(), memory(), memory()]) as unknown as Transport;
  expect(() => faulty(stores)).toThrow("each adapter of the quorum");
});

test("fail: the request rejects immediately without running, and the next one succeeds", async () => {
  const { clock, store, network, locks } = stage();
  const lease = await locks.acquire("x");
  network.next("fail");
  const failed = rejection(locks.tryAcquire("y"));
  await clock.advance(0);
  expect(await failed).toMatchObject({ code: "BACKEND", message: expect.stringContaining("connection refused") });
  expect(lockKeys(store)).toEqual(["lock:x"]);
  expect(await lease.release()).toBe(true);
});

test("hang: the request does not run and stays pending until the command timeout, even after clear()", async () => {
  const { clock, store, network, locks } = stage();
  network.next("hang");
  const failed = rejection(locks.tryAcquire("x", { commandTimeout: "2s" }));
  await clock.advance(1000);
  network.clear();
  await clock.advance(999);
  expect(lockKeys(store)).toEqual([]);
  expect(clock.pending.count).toBe(1);
  await clock.advance(1);
  expect(await failed).toMatchObject({
    code: "BACKEND",
    message: expect.stringContaining("did not respond within 2000 ms"),
  });
});

test("loseReply: the request runs but its response is lost, and the library retries until it knows the outcome", async () => {
  const { clock, store, network, locks } = stage();
  network.next("loseReply");
  network.next("hang", { on: "release" });
  const message = expect.stringContaining("connection lost before the reply");
  expect(await clock.runUntilSettled(rejection(locks.tryAcquire("x")))).toMatchObject({ code: "BACKEND", message });
  expect(lockKeys(store)).toEqual(["lock:x"]);
  await clock.advance(10_000);
  expect(lockKeys(store)).toEqual([]);
  const lease = await locks.acquire("x");
  network.next("loseReply", { on: "release" });
  expect(await clock.runUntilSettled(lease.release())).toBe(true);
});

test("a lost notification never wakes the waiter, and a delayed one wakes it at clear()", async () => {
  for (const fault of ["lose", "delay"] as const) {
    const { clock, network, locks, rival } = stage();
    const held = await rival.acquire("x", { ttl: "1h", fair: true });
    const waiting = locks.acquire("x", { wait: "1h", fair: true });
    await clock.advance(60_100);
    network.next(fault);
    const began = clock.monotonic();
    await held.release();
    await clock.advance(10);
    network.clear();
    await clock.runUntilSettled(waiting);
    if (fault === "delay") expect(clock.monotonic() - began).toBe(10);
    else expect(clock.monotonic() - began).toBeGreaterThan(10);
  }
});

/** Calls that send each kind of request. They run while the same instance holds the lock named "held". */
const ASKS: [FaultyRequest, (it: Stage, lease: Awaited<ReturnType<Stage["locks"]["acquire"]>>) => Promise<unknown>][] =
  [
    ["acquire", ({ locks }) => locks.tryAcquire("other")],
    ["acquire", ({ locks }) => locks.tryAcquire("other", { fence: false })],
    ["acquire", ({ locks }) => locks.acquire("held", { fair: true, wait: "1m" })],
    ["acquire", ({ locks }) => singleFlight(locks, "other", { keep: "1m", wait: "1s" }, () => 42)],
    ["query", ({ locks }) => locks.query("held")],
    ["force", ({ locks }) => locks.forceRelease("held")],
    ["list", ({ locks }) => locks.list()[Symbol.asyncIterator]().next()],
    ["extend", (_, lease) => lease.extend()],
    ["extend", (_, lease) => lease.verify()],
    ["release", (_, lease) => lease.release()],
  ];

test.each(ASKS)("on: %s matches only that request, and without on the next request is matched", async (on, ask) => {
  for (const options of [{ on }, {}]) {
    const it = stage();
    const lease = await it.locks.acquire("held");
    const others = ASKS.map(([other]) => other).filter((other) => other !== on);
    for (const other of options.on ? others : []) it.network.next("fail", { on: other, error: new Error("not this") });
    it.network.next("fail", { ...options, error: REFUSED, times: 3 });
    const error = await it.clock.runUntilSettled(rejection(ask(it, lease)));
    expect(error).toMatchObject({ code: "BACKEND", message: expect.stringContaining("NOAUTH") });
  }
});

test("on: release also matches cleanups and the storing of a single-flight result", async () => {
  const { network, locks, clock, events, store } = stage();
  network.next("hang", { on: "acquire" });
  network.next("fail", { on: "release", error: REFUSED });
  await clock.runUntilSettled(rejection(locks.tryAcquire("x")));
  await clock.advance(1000);
  expect(events.map(({ during }) => during)).toEqual(["acquire", "clean-up"]);
  network.next("fail", { on: "release", times: Infinity });
  await clock.runUntilSettled(singleFlight(locks, "y", { keep: "1m", wait: "1s" }, () => 42).catch(() => {}));
  expect(store.entries().map(({ key }) => key)).not.toContain("result.qdb:lock:y");
});

test("faults are applied in the order in which they were added, until clear()", async () => {
  const { network, locks } = stage();
  network.next("fail", { on: "acquire", times: 2, error: "first" });
  network.next("fail", { times: Infinity, error: REFUSED });
  for (const expected of ["first", "first", "NOAUTH", "NOAUTH"])
    expect(await rejection(locks.tryAcquire("x", { commandTimeout: "1ms" }))).toMatchObject({
      message: expect.stringContaining(expected),
    });
  network.clear();
  expect((await locks.query("x")).held).toBe(false);
});

test("individual servers of a quorum can be wrapped", async () => {
  const clock = virtualClock();
  const stores = [1, 2, 3].map(() => faulty(memory({ clock })));
  const locks = createLocks(quorum(stores), { clock });
  for (const store of stores.slice(1)) store.next("fail", { on: "acquire", times: Infinity });
  const failed = await clock.runUntilSettled(rejection(locks.tryAcquire("x")));
  expect(failed).toMatchObject({ code: "BACKEND", errors: [{ position: 1 }, { position: 2 }] });
  for (const store of stores) store.clear();
  expect(await clock.runUntilSettled(locks.request("x", ({ held }) => held))).toBe(true);
});

test("faulty() covers every node of a cluster, and works with a class-based adapter", async () => {
  class Client implements Transport {
    readonly #inner = memory();
    set(key: string, value: string, options: { nx: true; px: number }) {
      return this.#inner.set(key, value, options);
    }
    eval(script: string, keys: string[], args: string[]) {
      return this.#inner.eval(script, keys, args);
    }
    nodes() {
      return [this, new Client()];
    }
  }
  const network = faulty(new Client());
  const locks = createLocks(network);
  await locks.acquire("x");
  network.next("fail", { on: "list", error: REFUSED });
  expect(await rejection(locks.list()[Symbol.asyncIterator]().next())).toMatchObject(OUTAGE);
  const names: string[] = [];
  for await (const { name } of locks.list()) names.push(name);
  expect(names).toEqual(["x"]);
});

test.each([
  ["explode", undefined, "next() expects one of fail, hang, loseReply"],
  ["fail", { on: "renew" }, "must be one of acquire, extend, release, force, query, list"],
  ["fail", { times: 0 }, "must be at least 1"],
])("invalid arguments to next(%j, %j) are rejected", (fault, options, message) => {
  expect(() => faulty(memory()).next(fault as never, options as never)).toThrow(message);
});

test("faults also apply to shared and multi-key locks", async () => {
  const network = faulty(memory());
  const locks = createLocks(network, { wait: 0, commandTimeout: "1s" });
  const failing: [FaultyRequest, () => Promise<unknown>][] = [];
  const lease = await locks.acquire("x", { limit: 2 });
  failing.push(["acquire", () => locks.acquire("x", { limit: 2 })]);
  failing.push(["extend", () => lease.verify()]);
  failing.push(["query", () => locks.query("x")]);
  failing.push(["acquire", () => locks.acquire(["a", "b"])]);
  const error = Object.assign(new Error("not now"), { definitive: true });
  for (const [on, ask] of failing) {
    network.next("fail", { on, times: Infinity, error });
    await expect(ask()).rejects.toMatchObject({ code: "BACKEND" });
    network.clear();
  }
  network.next("fail", { on: "release", times: Infinity, error });
  await expect(lease.release()).rejects.toMatchObject({ code: "BACKEND" });
  await locks.close();
});

test("faulty() passes on the plain SET of a lock without fencing", async () => {
  const clock = virtualClock();
  const locks = createLocks(faulty(memory({ clock })), { clock, fence: false });
  expect(await locks.request("x", () => locks.tryAcquire("x"))).toBeNull();
});

test("the rejection of an unsubscribe function reaches its caller", async () => {
  const listen = async () => () => Promise.reject(new Error("The client is closed"));
  const unsubscribe = await faulty({ ...memory(), wakeups: { listen } }).wakeups?.listen("news", () => {});

  await expect(async () => unsubscribe?.()).rejects.toThrow("The client is closed");
});

test("the adapter still gets each timeout, and learns of a broken subscription", async () => {
  const [send, unsubscribe] = [vi.fn(), vi.fn()];
  const network = faulty({ set: send, eval: send, wakeups: { listen: async () => unsubscribe } });

  await network.set("key", "token", { nx: true, px: 1000 }, 20_000);
  await network.eval("script", [], [], 30_000);
  const stop = await network.wakeups?.listen("channel", () => {});
  stop?.(true);

  expect(send.mock.calls.map((args) => args[3])).toEqual([20_000, 30_000]);
  expect(unsubscribe).toHaveBeenCalledWith(true);
});
