// `close` ends every wait and every lease, and leaves nothing running.
import { describe, expect, test } from "vitest";
import { createLocks, type Lease, LockClosedError, type Locks } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { rejection } from "../support/outcome.ts";
import { DOWN, recordAborts, sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { MODES, startInOrder, virtualQueue } from "../support/virtual/queue.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";
import { eventsOf, listFirst, recordWaitUntil, startStopwatch } from "./fixtures.ts";

const ignoreError = (): void => {};

describe("close", () => {
  test("leaves the locks that are held to expire", async () => {
    const { clock, locks, store } = virtualLocks();
    await locks.acquire("x", { renew: true });
    await locks.acquire("y");

    await clock.runUntilSettled(locks.close());

    expect(lockKeys(store)).toEqual(["lock:x", "lock:y"]);
    expect(clock.pending.count).toBe(0);
    await clock.advance("31s");
    expect(lockKeys(store)).toEqual([]);
  });

  test("tells each holder that its lease is lost", async () => {
    const { clock, locks, events } = virtualLocks();
    const leases = [await locks.acquire("x", { renew: true }), await locks.acquire("y")];
    const signals = leases.map(({ signal }) => signal);

    await clock.runUntilSettled(locks.close());

    const closed = [{ reason: "closed" }, { reason: "closed" }];
    expect(signals.map(({ reason }) => reason)).toMatchObject(closed);
    expect(eventsOf(events, "lost")).toMatchObject(closed);
    expect(leases).toMatchObject([{ held: false }, { held: false }]);
  });

  test("rejects waiting calls immediately", async () => {
    const { clock, locks, rival } = virtualLocks();
    await rival.acquire("x");
    const errors = Promise.all([locks.acquire("x"), locks.request("x", () => "never")].map(rejection));
    await clock.advance("1s");
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close());

    expect(await errors).toEqual([expect.any(LockClosedError), expect.any(LockClosedError)]);
    expect(elapsed()).toBe(0);
  });

  test("leaves nothing of the waiting calls behind", async () => {
    const { clock, locks, rival, store } = virtualLocks();
    const holder = await rival.acquire("x");
    void Promise.allSettled([locks.acquire("x"), locks.request("x", () => "never")]);
    await clock.advance("1s");

    await clock.runUntilSettled(locks.close());
    await holder.release();

    expect(lockKeys(store)).toEqual([]);
    expect(clock.pending.count).toBe(0);
  });

  test("leaves a handed-over lock for another process to restore", async () => {
    const { clock, locks, rival, store } = virtualLocks();
    const serialized = (await locks.acquire("x", { renew: true })).handOver();

    await clock.runUntilSettled(locks.close());

    expect(lockKeys(store)).toEqual(["lock:x"]);
    const restored = rival.restore(serialized);
    expect(await restored.verify()).toBe(true);
    expect(await restored.release()).toBe(true);
  });

  test.each([70, 200])("ends all of %i leases, however often they were renewed", async (count) => {
    const { clock, locks } = virtualLocks({ renew: true });
    const leases: Lease[] = [];
    for (let index = 0; index < count; index++) {
      leases.push(await locks.acquire(`${index}`));
      if (index % 40 === 39) await clock.advance("31s");
    }
    expect(leases.filter(({ held }) => !held)).toEqual([]);

    await clock.runUntilSettled(locks.close());

    expect(leases.filter(({ signal }) => signal.reason?.reason !== "closed")).toEqual([]);
    expect(leases.filter(({ held }) => held)).toEqual([]);
    expect(clock.pending.count).toBe(0);
  });
});

describe("after close", () => {
  /** Closes the locks while two calls are waiting. */
  async function closeDuringWaits() {
    const { clock, locks, rival, network } = virtualLocks();
    const holder = await rival.acquire("held");
    void Promise.allSettled([locks.acquire("held"), locks.request("held", () => "never")]);
    await clock.advance("1s");
    await clock.runUntilSettled(locks.close());
    await holder.release();
    return { clock, locks, network, requestsAtClose: network.calls.length };
  }

  test.each<[string, (locks: Locks) => Promise<unknown>]>([
    ["acquire", (locks) => locks.acquire("x")],
    ["tryAcquire", (locks) => locks.tryAcquire("x")],
    ["request", (locks) => locks.request("x", () => {})],
    ["query", (locks) => locks.query("x")],
    ["forceRelease", (locks) => locks.forceRelease("x")],
    ["a call through withOptions", (locks) => locks.withOptions({ ttl: "1m" }).acquire("x")],
    ["list", listFirst],
  ])("%s rejects without a request", async (_, call) => {
    const { clock, locks, network, requestsAtClose } = await closeDuringWaits();

    const error = await rejection(call(locks));

    expect(error).toMatchObject({ code: "CLOSED" });
    expect(network.calls).toHaveLength(requestsAtClose);
    expect(clock.pending.count).toBe(0);
  });

  test("restore throws without a request", async () => {
    const { locks, network, requestsAtClose } = await closeDuringWaits();

    expect(() => locks.restore({ name: "x", token: `t${"a".repeat(22)}` })).toThrow(LockClosedError);
    expect(network.calls).toHaveLength(requestsAtClose);
  });

  test.each(["after", "during"])("a restored lease stays lost if it is verified %s the call", async (when) => {
    const { clock, locks, rival, network } = virtualLocks();
    const lease = locks.restore((await rival.acquire("x")).handOver(), { renew: true });
    network.treat = () => ({ requestDelay: 100 });

    const verifying = when === "during" ? lease.verify() : undefined;
    await clock.runUntilSettled(locks.close());
    const verified = await clock.runUntilSettled(verifying ?? lease.verify());

    expect(verified).toBe(false);
    expect(lease.held).toBe(false);
    expect(await clock.runUntilSettled(rejection(lease.extend()))).toMatchObject({ code: "LOST", reason: "closed" });
    expect(clock.pending.count).toBe(0);
  });
});

describe("with a grace period", () => {
  test("close waits for every callback, however old its lease is", async () => {
    const { clock, locks, store } = virtualLocks();
    const oldCalls = Array.from({ length: 60 }, (_, n) => locks.request(`old ${n}`, () => sleep(clock, 120_000)));
    await clock.advance("40s");
    const newCalls = Array.from({ length: 10 }, (_, n) => locks.request(`new ${n}`, () => sleep(clock, 1000)));
    await clock.advance("5s");
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close({ grace: "5m" }));
    await Promise.all([...oldCalls, ...newCalls]);

    expect(elapsed()).toBe(75_000);
    expect(lockKeys(store)).toEqual([]);
    expect(clock.pending.count).toBe(0);
  });

  test.each([
    ["30s", 30_000],
    ["1500ms", 1500],
    [30_000, 30_000],
    // These are the arguments of listeners: a signal's name, and nothing.
    ["SIGTERM", 0],
    ["", 0],
    [null, 0],
  ])("close(%j) gives a running job %i ms", async (argument, grace) => {
    const { clock, locks } = virtualLocks({ ttl: "1m" });
    const aborts = recordAborts({ clock }, await locks.acquire("x"));
    const began = clock.monotonic();

    await clock.runUntilSettled(locks.close(argument as never));

    expect(aborts).toEqual([began + grace]);
  });
});

describe("close completes a release", () => {
  test("that the abort listener of another name has started", async () => {
    const { clock, locks, network, store } = virtualLocks();
    const lease = await locks.acquire(["x", "y"]);
    let released: Promise<boolean> | undefined;
    lease.signal.addEventListener("abort", () => {
      released = lease.release();
    });
    network.treat = ({ nth }) => ({ requestDelay: nth * 50 });

    await clock.runUntilSettled(locks.close());

    expect(lockKeys(store)).toEqual([]);
    expect(await released).toBe(true);
  });

  test("of a restored lease that was never verified", async () => {
    const { clock, locks, rival, network, store } = virtualLocks();
    const handedOver = [(await rival.acquire("x")).handOver(), (await rival.acquire("y")).handOver()];
    network.treat = ({ nth }) => ({ requestDelay: nth === 1 ? 100 : 10 });

    for (const serialized of handedOver) void locks.restore(serialized).release();
    await clock.runUntilSettled(locks.close());

    expect(lockKeys(store)).toEqual([]);
  });

  test("without waiting for an unanswered renewal", async () => {
    const { clock, locks, network, store } = virtualLocks({ ttl: "30s" });
    const lease = await locks.acquire("x", { renew: true });
    network.treat = ({ command }) => (command === "extend" ? BLACK_HOLE : { requestDelay: 20 });
    await clock.advance("10s");
    expect(network.sent("extend")).toBe(1);

    const released = lease.release();
    await clock.runUntilSettled(locks.close());

    expect(lockKeys(store)).toEqual([]);
    expect(await released).toBe(true);
  });

  describe("within the longer command timeout", () => {
    test.each([
      { starter: "holder", instance: 100, lease: 5000 },
      { starter: "holder", instance: 5000, lease: 100 },
      { starter: "abort listener", instance: 100, lease: 5000 },
    ])("of %j", async ({ starter, ...timeouts }) => {
      const { clock, locks, network, store } = virtualLocks({ commandTimeout: timeouts.instance });
      const lease = await locks.acquire("x", { commandTimeout: timeouts.lease });
      const release = () => lease.release().catch(ignoreError);
      network.treat = () => ({ requestDelay: 300 });

      if (starter === "holder") void release();
      else lease.signal.addEventListener("abort", release);
      await clock.runUntilSettled(locks.close());

      expect(lockKeys(store)).toEqual([]);
    });
  });
});

describe("in an outage", () => {
  test("close settles within a few command timeouts", async () => {
    const { promises, waitUntil } = recordWaitUntil();
    const { clock, locks, network } = virtualLocks({ commandTimeout: "2s", waitUntil });
    await locks.acquire("x", { ttl: "1h" });
    network.treat = () => BLACK_HOLE;
    const waiting = rejection(locks.acquire("y", { wait: "1h" }));
    const forcing = rejection(locks.forceRelease("z"));
    await clock.advance(100);
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close());

    expect(elapsed()).toBeLessThanOrEqual(10_000);
    expect(await waiting).toBeInstanceOf(LockClosedError);
    await clock.runUntilSettled(Promise.all([forcing, ...promises]));
    expect(clock.pending.count).toBe(0);
  });

  test("close ends a running release after one command timeout", async () => {
    const { clock, locks, network } = virtualLocks({ commandTimeout: "1s" });
    const lease = await locks.acquire("x", { ttl: "1h" });
    network.treat = () => DOWN;
    const releasing = rejection(lease.release());
    await clock.advance(10);
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close());

    expect(elapsed()).toBe(1000);
    expect(await releasing).toMatchObject({ code: "BACKEND" });
    expect(clock.pending.count).toBe(0);
  });

  test("the holder's own release delays close by one command timeout", async () => {
    const { clock, locks, network } = virtualLocks({ commandTimeout: "5s" });
    const lease = await locks.acquire("x", { ttl: "1h" });
    lease.signal.addEventListener("abort", () => lease.release().catch(ignoreError));
    network.treat = () => BLACK_HOLE;
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close());

    expect(elapsed()).toBe(5000);
  });

  test("the holder's own release delays request by one command timeout", async () => {
    const { clock, locks, network } = virtualLocks({ commandTimeout: "5s" });
    const elapsed = startStopwatch(clock);

    const call = locks.request("x", { ttl: "1h" }, (lease) => {
      network.treat = () => BLACK_HOLE;
      lease.release().catch(ignoreError);
    });
    await clock.runUntilSettled(call);

    expect(elapsed()).toBe(5000);
  });

  test("a release that starts during close does not prolong it", async () => {
    const { clock, locks, rival, network } = virtualLocks({ commandTimeout: "5s" });
    const first = await locks.acquire("x");
    const second = locks.restore((await rival.acquire("y")).handOver());
    network.treat = () => BLACK_HOLE;
    first.release().catch(ignoreError);
    clock.timer(4000, () => second.release().catch(ignoreError));
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.close());

    expect(elapsed()).toBe(5000);
  });
});

describe("close leaves no timer", () => {
  describe.each([
    ["silent", BLACK_HOLE],
    ["down", DOWN],
  ])("of a later release, if the backend is %s", (_, treatment) => {
    test.each<[string, (lease: Lease) => Promise<unknown>]>([
      ["release()", (lease) => lease.release().catch(ignoreError)],
      ["a disposal", (lease) => lease[Symbol.asyncDispose]()],
    ])("through %s", async (_, release) => {
      const { clock, locks, network } = virtualLocks();
      const lease = await locks.acquire("x", { ttl: "1h" });
      await locks.close();
      network.treat = () => treatment;
      const elapsed = startStopwatch(clock);

      await clock.runUntilSettled(release(lease));

      expect(elapsed()).toBeLessThanOrEqual(5000);
      expect(clock.pending.count).toBe(0);
    });
  });

  test("of a later release whose own timer is late", async () => {
    const { clock, network } = virtualLocks();
    const delays: number[] = [];
    const timer: typeof clock.timer = (ms, callback) => clock.timer(ms + (delays.shift() ?? 0), callback);
    const locks = createLocks(network, { clock: { ...clock, timer }, onEvent() {} });
    const lease = await locks.acquire("x");
    await locks.close();
    network.treat = () => BLACK_HOLE;

    delays.push(200);
    await clock.runUntilSettled(lease[Symbol.asyncDispose]());

    expect(clock.pending.count).toBe(0);
  });

  test("of a cleanup that is between deleteIf and its script", async () => {
    const hang = () => new Promise<never>(() => {});
    const clock = virtualClock();
    const locks = createLocks({ set: hang, eval: hang, deleteIf: hang }, { clock, commandTimeout: "1s" });
    const waiting = rejection(locks.acquire("x", { ttl: "10m", wait: "1s" }));
    await clock.advance(500);

    await clock.runUntilSettled(locks.close());

    expect(await waiting).toMatchObject({ code: "CLOSED" });
    expect(clock.pending.count).toBe(0);
  });

  test("of a renewal that was in flight when its lease ended", async () => {
    const { clock, locks, network } = virtualLocks();
    await locks.acquire("x", { renew: true, ttl: "300ms", maxHold: 320 });
    network.treat = () => BLACK_HOLE;
    await clock.advance(290);

    await clock.runUntilSettled(locks.close());

    expect(clock.pending.count).toBe(0);
  });

  test("of a renewal whose late timer outlasted the release", async () => {
    const { clock, network } = virtualLocks();
    let lateness = 0;
    const timer: typeof clock.timer = (ms, callback) => clock.timer(ms + lateness, callback);
    const locks = createLocks(network, { clock: { ...clock, timer }, commandTimeout: "1s" });
    const lease = await locks.acquire("x", { renew: true, ttl: "30s" });

    network.treat = () => BLACK_HOLE;
    lateness = 60_000;
    await clock.advance(10_000);
    lateness = 0;
    network.treat = () => ({});

    await clock.runUntilSettled(lease.release());
    await clock.runUntilSettled(locks.close());

    expect(clock.pending.count).toBe(0);
  });
});

test.each(MODES)("close never strands a lock that was just handed to a %s waiter", async (mode) => {
  for (let closesAfter = 0; closesAfter <= 60; closesAfter += 3) {
    const { clock, process, lock } = await virtualQueue(mode, { fair: undefined, renew: true });
    const { locks, network, die } = process();
    network.treat = () => ({ requestDelay: 5, responseDelay: 5 });
    const request = () => locks.request("x", () => sleep(clock, 13));
    const calls = await startInOrder(clock, [request, request, request]);
    await clock.advance(closesAfter);

    await clock.runUntilSettled(locks.close());
    die();
    await clock.runUntilSettled(Promise.allSettled(calls));

    expect(lock(), `closed after ${closesAfter} ms`).toBeUndefined();
  }
});
