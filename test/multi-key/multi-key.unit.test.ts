import { expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { platformClock } from "../../src/api/clock.ts";
import { HeldLock } from "../../src/core/lease/held-lock.ts";
import { createLocks, type Lease, type Transport } from "../../src/index.ts";
import { JOIN } from "../../src/protocol/lock-scripts.ts";
import { quorum } from "../../src/quorum.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { DOWN, sleep } from "../support/virtual/faults-and-timing.ts";
import { heldNames, lockKeys, virtualLocks, virtualLocksWithoutGetMany } from "../support/virtual/locks.ts";
import { virtualQueue } from "../support/virtual/queue.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";
import { numbered } from "./fixtures.ts";

test("acquires all locks or none, in a fixed order, ignoring duplicate names", async () => {
  const { locks, store, clock } = virtualLocks({ wait: "1s" });
  const lease = await locks.acquire(["b", "a", "b"]);
  expect([lease.name, lease.names]).toEqual(["b", ["b", "a"]]);
  expect(lockKeys(store).sort()).toEqual(["lock:a", "lock:b"]);
  expect(await locks.tryAcquire(["c", "a"])).toBe(null);
  expect(await rejection(clock.runUntilSettled(locks.acquire(["a0", "b"])))).toMatchObject({
    code: "TIMEOUT",
    lockName: "b",
  });
  expect(lockKeys(store).sort()).toEqual(["lock:a", "lock:b"]);
  await lease.release();
  expect(lockKeys(store)).toEqual([]);
});

test("every read of the signal checks the clock", async () => {
  const { locks, clock } = virtualLocks();
  const lease = await locks.acquire(["a", "b"]);
  expect(lease.signal.aborted).toBe(false);

  clock.block(30_000);

  expect(lease.signal.aborted).toBe(true);
});

test("a read of the signal notices a suspend after the clock was set back", async () => {
  const { locks, clock } = virtualLocks();
  const lease = await locks.acquire(["a", "b"], { renew: true });
  expect(lease.signal.aborted).toBe(false);
  clock.jumpWall(-3_600_000);
  await clock.advance(11_000);

  clock.jumpWall(60_000);

  expect(lease.signal.aborted).toBe(true);
});

test.each([
  ["signal", (lease: Lease) => !lease.signal.aborted],
  ["held", (lease: Lease) => lease.held],
  ["remaining()", (lease: Lease) => lease.remaining() > 0],
])("reading %s again does not check every lock", async (_, isHeld) => {
  const { locks, clock } = virtualLocks();
  const lease = await locks.acquire(Array.from({ length: 100 }, (_, index) => `name:${index}`));
  await clock.advance("1m");
  expect(isHeld(lease)).toBe(true);
  const readClock = vi.spyOn(clock, "monotonic");

  expect(isHeld(lease)).toBe(true);

  expect(readClock.mock.calls.length).toBeLessThan(10);
});

test("callers that list the same names in different orders do not deadlock", async () => {
  const { locks, clock } = virtualLocks();
  const turns: string[] = [];
  const callers = [
    ["a", "b", "c"],
    ["c", "b", "a"],
    ["b", "c"],
  ].map((names) =>
    locks.request(names, async ({ names: held = [] }) => {
      turns.push(held.join(""));
      await sleep(clock, 100);
    }),
  );
  await clock.runUntilSettled(Promise.all(callers));
  expect(turns.sort()).toEqual(["abc", "bc", "cba"]);
  expect(clock.pending.referenced).toBe(0);
});

test("the lease has one fencing token, which is above earlier tokens and below later ones for every name", async () => {
  const { locks, rival, store } = virtualLocks();
  // Simulate a node whose clock was once ahead.
  const ahead = 4_102_444_800_000_000;
  const first = await locks.acquire("b");
  await store.eval(
    (await import("../../src/protocol/lock-scripts.ts")).JOIN,
    ["lock:b", "fence.7t5:lock:b"],
    [first.token, "30000", "60000", `${ahead}`],
  );
  await first.release();
  const both = await locks.acquire(["a", "b"]);
  expect(both.fence).toBeGreaterThan(ahead);
  await both.release();
  for (const name of ["a", "b"]) expect((await rival.acquire(name)).fence).toBeGreaterThan(both.fence);
});

test("the lease is lost if any of its locks is lost", async () => {
  const { locks, rival, clock, store } = virtualLocks();
  const lease = await locks.acquire(["a", "b"], { renew: true });
  const { signal } = lease;
  await rival.forceRelease("b");
  await clock.advance(10_000);
  expect([lease.held, signal.reason]).toMatchObject([false, { code: "LOST", lockName: "b" }]);
  expect(await lease.release()).toBe(false);
  expect(lockKeys(store)).toEqual([]);
  const work = locks.request(["a", "b"], async () => {
    await rival.forceRelease("a");
    return "done";
  });
  expect(await rejection(work)).toMatchObject({ code: "LOST", reason: "taken", result: "done" });
});

test("a renewal that is still in flight does not move expiresAt of a lost lease", async () => {
  const { locks, rival, clock, network } = virtualLocks({ ttl: "30s" });
  const lease = await locks.acquire(["a", "b"], { renew: true });
  // Only "a" gets a timely response to its renewal, so "b" has the earlier deadline when "a" is lost.
  network.treat = ({ command, token }) =>
    command === "extend" && token !== lease.token ? { responseDelay: 2000 } : {};
  await clock.advance(11_000);
  await rival.forceRelease("a");
  void lease.verify();
  await clock.advance(100);
  const { held, expiresAt } = lease;

  await clock.advance(3000);
  expect([held, lease.expiresAt]).toEqual([false, expiresAt]);
});

test("extending a lost lease does not prolong its other locks", async () => {
  const { locks, rival, clock, store } = virtualLocks({ ttl: "30s" });
  const lease = await locks.acquire(["a", "b"]);
  await rival.forceRelease("a");
  expect(await lease.verify()).toBe(false);

  expect(await rejection(lease.extend("1h"))).toMatchObject({ code: "LOST", reason: "taken", lockName: "a" });
  await clock.advance(30_001);
  expect(lockKeys(store)).toEqual([]);
});

test("a call with more than 5,000 different names is rejected before it sends anything", async () => {
  const { locks, rival, network } = virtualLocks();
  const names = Array.from({ length: 5000 }, (_, index) => `${index}`);
  expect(await rejection(locks.tryAcquire([...names, "!"]))).toMatchObject({ code: "OPTIONS" });
  expect(network.calls).toEqual([]);

  await rival.acquire("0");
  expect(await locks.tryAcquire([...names, "0"])).toBe(null);
});

test("acquired locks stay held while the call waits for the rest, and the lease starts once all are held", async () => {
  const { locks, rival, clock, events } = virtualLocksWithoutGetMany({ wait: "5m" });
  const other = await rival.acquire("b", { ttl: "2m" });
  const wait = locks.acquire(["a", "b"], { ttl: "10s" });
  await clock.advance(60_000);
  expect(await rival.tryAcquire("a")).toBe(null);
  await other.release();
  const lease = await clock.runUntilSettled(wait);
  expect(lease.remaining()).toBeGreaterThan(9800);
  await clock.advance(9000);
  expect(lease.held).toBe(true);
  await clock.advance(1000);
  // The caller did not ask for renewal.
  expect(lease.held).toBe(false);
  expect(events.filter(({ type }) => type === "acquired")).toHaveLength(2);
});

test("a call ends on timeout or abort, even if the backend does not respond to the release of its partial locks", async () => {
  const { locks, rival, clock, network } = virtualLocksWithoutGetMany();
  await rival.acquire("b", { ttl: "1m" });
  const abort = new AbortController();
  const calls = [{ wait: "2s" }, { wait: "30s", signal: abort.signal }].map(async (options) => {
    const began = clock.monotonic();
    const { code, message } = Object(await rejection(locks.acquire(["a", "b"], options)));
    return [code ?? message, Math.round((clock.monotonic() - began) / 100)];
  });
  await clock.advance(1000);
  network.treat = () => BLACK_HOLE;
  await clock.advance(2000);
  abort.abort(new Error("enough"));
  expect(await clock.runUntilSettled(Promise.all(calls))).toEqual([
    ["TIMEOUT", 25],
    ["enough", 30],
  ]);
});

test.each([
  ["its wait ends", { wait: "2s" }],
  ["it does not wait", { wait: 0 }],
  ["it runs out of attempts", { maxAttempts: 2 }],
])("a call has released its earlier names when it times out because %s", async (_, options) => {
  const { locks, rival, clock, network, store } = virtualLocksWithoutGetMany();
  await rival.acquire("c", { ttl: "1m" });
  network.treat = () => ({ requestDelay: 100 });

  const call = locks.acquire(["a", "b", "c"], options).catch(({ code }) => [code, lockKeys(store)]);
  expect(await clock.runUntilSettled(call)).toEqual(["TIMEOUT", ["lock:c"]]);
});

test("a call that times out waits for its releases even if its last attempts failed", async () => {
  const { locks, rival, clock, network, store } = virtualLocksWithoutGetMany({ wait: "2s" });
  await rival.acquire("b", { ttl: "1m" });
  const call = locks.acquire(["a", "b"]).catch(({ code, cause }) => [code, cause.code, lockKeys(store)]);

  await clock.advance(500);
  network.treat = ({ command }) => (command === "acquire" ? DOWN : { requestDelay: 100 });
  expect(await clock.runUntilSettled(call)).toEqual(["TIMEOUT", "BACKEND", ["lock:b"]]);
});

test.each(["an abort", "close()"])("%s ends the wait for those releases, and keeps the timeout error", async (how) => {
  const { locks, rival, clock, network, store } = virtualLocksWithoutGetMany({ wait: "2s" });
  await rival.acquire("b", { ttl: "1m" });
  network.treat = ({ command }) => (command === "acquire" ? undefined : { requestDelay: 400 });
  const controller = new AbortController();
  const call = rejection(locks.acquire(["a", "b"], { signal: controller.signal }));
  await clock.advance(2010);

  if (how === "an abort") controller.abort();
  else void locks.close();
  expect(await call).toMatchObject({ code: "TIMEOUT", lockName: "b" });

  await clock.advance(400);
  expect(lockKeys(store)).toEqual(["lock:b"]);
});

test("maxHold does not apply while the call is still waiting for other locks", async () => {
  const { locks, rival, clock, events } = virtualLocksWithoutGetMany({ wait: "1m" });
  const other = await rival.acquire("b", { ttl: "1m" });
  const wait = locks.acquire(["a", "b"], { ttl: "2s", maxHold: "5s" });
  await clock.advance(20_000);
  expect(await rival.tryAcquire("a")).toBe(null);
  await other.release();
  await (await clock.runUntilSettled(wait)).release();
  expect(events.filter(({ type }) => type === "lost")).toEqual([]);
});

test("minHold does not apply if the call fails to acquire every lock", async () => {
  const { locks, rival, clock, store } = virtualLocksWithoutGetMany({ minHold: "50s" });
  await rival.acquire("b", { ttl: "1m" });
  expect(await locks.tryAcquire(["a", "b"])).toBe(null);
  expect(lockKeys(store)).toEqual(["lock:b"]);
  expect(await rejection(clock.runUntilSettled(locks.acquire(["a", "b"])))).toMatchObject({ code: "TIMEOUT" });
  expect(lockKeys(store)).toEqual(["lock:b"]);
  // It applies to every lock of a call that succeeds.
  await (await locks.acquire(["c", "d"])).release();
  expect(lockKeys(store).sort()).toEqual(["lock:b", "lock:c", "lock:d"]);
});

test("invalid and unsupported uses are rejected with the reason", async () => {
  const { locks, network } = virtualLocks();
  expect(await rejection(locks.acquire([]))).toMatchObject({
    code: "OPTIONS",
    message: expect.stringMatching(/names is empty/),
  });
  expect(await rejection(locks.acquire(["a", ""]))).toMatchObject({ code: "OPTIONS" });
  expect(await rejection(locks.acquire(["a", "b"], { limit: 2 }))).toMatchObject({
    message: expect.stringMatching(/does not support "limit"/),
  });
  const many = createLocks(quorum([memory(), memory(), memory()]));
  expect(await rejection(many.acquire(["a", "b"]))).toMatchObject({
    code: "OPTIONS",
    message: expect.stringMatching(/quorum/),
  });
  expect(network.calls).toEqual([]);
});

test.each(["close", "abort"])("a wait ended by %s releases the locks that it already holds", async (how) => {
  const { locks, rival, clock, store } = virtualLocksWithoutGetMany();
  const other = await rival.acquire("b", { ttl: "1m" });
  const controller = new AbortController();
  const wait = rejection(locks.acquire(["a", "b"], { signal: controller.signal }));
  await clock.advance(500);
  expect(lockKeys(store).sort()).toEqual(["lock:a", "lock:b"]);
  if (how === "close") await clock.runUntilSettled(locks.close());
  else controller.abort("enough");
  expect(await clock.runUntilSettled(wait)).toEqual(
    how === "close" ? expect.objectContaining({ code: "CLOSED" }) : "enough",
  );
  expect(lockKeys(store)).toEqual(["lock:b"]);
  await other.release();
  expect(clock.pending.referenced).toBe(0);
});

test("a lock that is lost while waiting for another is reacquired within the same wait", async () => {
  const { locks, rival, clock } = virtualLocksWithoutGetMany({ wait: "1m" });
  const other = await rival.acquire("b", { ttl: "2m" });
  const wait = locks.acquire(["a", "b"]);
  await clock.advance(1000);
  await rival.forceRelease("a");
  const thief = await rival.acquire("a", { ttl: "30s" });
  await clock.advance(15_000);
  await other.release();
  await clock.advance(1000);
  await thief.release();
  const lease = await clock.runUntilSettled(wait);
  expect(lease.fence).toBeGreaterThan(thief.fence);
  expect(await lease.release()).toBe(true);
});

test("a lock acquired after a notification counts immediately, without being released and queued for again", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const [holder, caller] = [all.process(), all.process()];
  delete caller.network.getMany;
  const held = await holder.locks.acquire("x");
  const both = caller.locks.acquire(["a", "x"]);
  await all.clock.advance(500);
  await held.release();
  const lease = await all.clock.runUntilSettled(both);
  expect([caller.network.sent("join"), caller.network.sent("queue-release")]).toEqual([2, 0]);
  expect(await lease.release()).toBe(true);
  await all.expectNoKeys();
});

test("a lost lease keeps its other locks for at most one TTL", async () => {
  const { locks, rival, clock } = virtualLocks();
  const lease = await locks.acquire(["a", "b"], { renew: true, maxHold: Infinity });
  await rival.forceRelease("a");
  await clock.advance(15_000);
  expect(lease.held).toBe(false);
  await clock.advance(30_000);
  expect((await rival.query("b")).held).toBe(false);
});

test("a late duplicate of the JOIN request does not shorten an extended lease", async () => {
  const { rival, clock, store } = virtualLocks();
  const sent: Parameters<typeof store.eval>[] = [];
  const remember: typeof store.eval = (...request) => {
    sent.push(request);
    return store.eval(...request);
  };
  const ours = createLocks({ set: store.set, eval: remember }, { clock });
  const lease = await ours.acquire(["a", "b"]);
  const copies = sent.slice(-2);
  await lease.extend("10m");
  for (const copy of copies) await store.eval(...copy);
  await clock.advance(60_000);
  expect(lease.held).toBe(true);
  for (const name of ["a", "b"]) expect(await rival.tryAcquire(name)).toBe(null);
});

test("extend() rejects if one lock expires while the response for another is in flight", async () => {
  const { locks, network, clock } = virtualLocks();
  const lease = await locks.acquire(["a", "b"], { renew: true });
  network.treat = ({ token }) => (token === lease.token ? { refuses: new Error("LOADING") } : undefined);
  await clock.advance(26_000);
  network.treat = ({ token }) => (token === lease.token ? undefined : { responseDelay: 4500 });
  const extending = rejection(lease.extend(4000));
  await clock.advance(4200);
  // Releasing must not overwrite the original reason.
  const released = lease.release();
  expect(await clock.runUntilSettled(extending)).toMatchObject({ lockName: "a", reason: "unreachable" });
  await clock.runUntilSettled(released);
});

test("a multi-key lease is not returned if it is about to expire", async () => {
  const { locks, network, clock } = virtualLocksWithoutGetMany({ ttl: 1000 });
  network.treat = ({ command, nth }) =>
    command === "extend" ? BLACK_HOLE : command === "join" && nth <= 2 ? { responseDelay: 955 } : undefined;
  const call = locks.acquire(["a", "b"]);
  await clock.advance(950);
  clock.block(25);
  const lease = await clock.runUntilSettled(call);
  expect(lease.held).toBe(true);
  expect(lease.remaining()).toBeGreaterThan(900);
  await lease.release();
});

test("close() leaves no timers from JOIN requests", async () => {
  const { locks, network, clock } = virtualLocksWithoutGetMany();
  network.treat = ({ command, nth }) =>
    command === "join" ? (nth === 1 ? { refuses: new Error("LOADING") } : BLACK_HOLE) : undefined;
  const call = rejection(locks.acquire(["a", "b"]));
  await clock.advance(1);
  expect(network.sent("join")).toBe(2);
  await locks.close();
  expect(await call).toMatchObject({ code: "CLOSED" });
  expect(clock.pending.referenced).toBe(0);
});

test("close() ends a call while its JOIN requests are in flight", async () => {
  const store = memory();
  let pauses = 0;
  const { promise: joining, resolve: joins } = Promise.withResolvers<void>();
  const transport: Transport = {
    set: store.set,
    eval(script, keys, args) {
      if (script !== JOIN) return store.eval(script, keys, args);
      joins();
      return new Promise(() => {});
    },
  };
  const locks = createLocks(transport, {
    commandTimeout: "1s",
    clock: {
      ...platformClock,
      random() {
        pauses++;
        return Math.random();
      },
    },
  });
  const call = rejection(locks.acquire(["a", "b"]));
  await joining;
  const closed = locks.close();
  expect(await call).toMatchObject({ code: "CLOSED" });
  await closed;
  // Each retry draws a random delay. Retries that reject immediately would starve the event loop.
  expect(pauses).toBe(0);
});

test("a multi-key lease stays held if extend cannot reach the backend", async () => {
  const { clock, locks, network } = virtualLocks();
  const lease = await locks.acquire(["a", "b"]);
  network.treat = ({ command, nth }) => (command === "extend" && nth > 1 ? BLACK_HOLE : undefined);

  await failsWith("BACKEND", clock.runUntilSettled(lease.extend("1m")));
  expect(lease.held).toBe(true);
  expect(lease.expiresAt - clock.now()).toBeLessThan(30_000);
});

test("a multi-key extend rejects if one lock expires before the other's response", async () => {
  const { clock, locks, network } = virtualLocks();
  const lease = await locks.acquire(["a", "b"], { ttl: "3s" });
  const treatments = [{ replacementReply: ["held", 3000, "", "="] }, { responseDelay: 10 }];
  network.treat = ({ command, nth }) => (command === "extend" ? treatments[(nth - 1) % 2] : undefined);

  await clock.runUntilSettled(lease.extend("1m"));
  const extending = failsWith("LOST", lease.extend("1m"));
  await clock.advance(5);
  clock.block(3000);
  await clock.runUntilSettled(extending);
});

test.for(["abort", "close"])("%s just before a multi-key lock is joined releases every lock", async (how) => {
  const controller = new AbortController();
  const end = (): unknown => (how === "abort" ? controller.abort() : locks.close());
  const { clock, locks, store } = virtualLocksWithoutGetMany({
    onEvent: ({ type, name }) => void (type === "acquired" && name === "b" && end()),
  });
  const work = vi.fn();

  await rejection(clock.runUntilSettled(locks.request(["a", "b"], { signal: controller.signal }, work)));
  await clock.advance(1);

  expect(work).not.toHaveBeenCalled();
  expect(lockKeys(store)).toEqual([]);
});

test("verify resolves to false once a name is lost, even if the other names cannot be checked", async () => {
  const { clock, locks, rival, network } = virtualLocks();
  const lease = await locks.acquire(["a", "b"]);
  await rival.forceRelease("a");
  network.treat = ({ token }) => (token === lease.token ? undefined : DOWN);
  expect(await clock.runUntilSettled(lease.verify())).toBe(false);

  const sent = network.calls.length;
  expect(await clock.runUntilSettled(lease.verify())).toBe(false);
  expect(network.calls).toHaveLength(sent);
});

const KEYS = 300;

test("a multi-key lock takes two requests and one release per key, which visits each key once", async () => {
  const { locks, store, network } = virtualLocks();
  let requests = 0;
  network.treat = () => void requests++;
  const stopRenewing = vi.spyOn(HeldLock.prototype, "stopRenewing");
  onTestFinished(() => stopRenewing.mockRestore());
  await locks.request(
    Array.from({ length: KEYS }, (_, index) => `key:${index}`),
    () => {},
  );
  expect(lockKeys(store)).toEqual([]);
  expect(requests).toBe(2 + KEYS);
  expect(stopRenewing.mock.calls.length).toBe(KEYS);
});

// `query` and `forceRelease` with several names.

test("query resolves to a snapshot for each name, in their order", async () => {
  const { locks } = virtualLocks();
  await locks.acquire("a");

  expect(await locks.query(["b", "a", "b"])).toMatchObject([
    { name: "b", held: false },
    { name: "a", held: true },
    { name: "b", held: false },
  ]);
  expect(await locks.query([])).toEqual([]);
});

test("forceRelease releases the matching names, and resolves to whether there were any", async () => {
  const { locks, rival, store } = virtualLocks();
  await rival.acquire(["b", "c"], { owner: "order-81" });
  await rival.acquire("d", { owner: "order-82" });

  expect(await locks.forceRelease(["a", "b", "c", "d"], { owner: "order-81" })).toBe(true);
  expect(heldNames(store)).toBe("d");
  expect(await locks.forceRelease(["a", "d"], { owner: "order-81" })).toBe(false);
  expect(await locks.forceRelease(["a", "d"])).toBe(true);
  expect(heldNames(store)).toBe("");
});

test.each([
  ["an invalid name", ["a", ""]],
  ["more than 5,000 names", numbered(5001)],
])("a list with %s is rejected before anything is sent", async (_, names) => {
  const { locks, network } = virtualLocks();

  await failsWith("OPTIONS", locks.query(names));
  await failsWith("OPTIONS", locks.forceRelease(names));

  expect(network.calls).toEqual([]);
});
