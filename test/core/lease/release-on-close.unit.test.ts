// A process may exit on the line after `close()`, which must therefore have reported every release that it gave up on.
// test/core/manage/close.test.ts has the main tests of `close()`.
import { describe, expect, test } from "vitest";
import { createLocks, type Lease, type LockEvent } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { rejection } from "../../support/outcome.ts";
import { DOWN, sleep } from "../../support/virtual/faults-and-timing.ts";
import { startStopwatch } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { BLACK_HOLE } from "../../support/virtual/wire.ts";

const failuresIn = (events: LockEvent[]): LockEvent[] => events.filter(({ type }) => type === "failed");

test("close() reports no failure for a slow release that succeeds", async () => {
  const { clock, locks, network, events } = virtualLocks();
  const lease = await locks.acquire("job");
  lease.signal.addEventListener("abort", () => lease.release());
  network.treat = () => ({ responseDelay: 4000 });

  await clock.runUntilSettled(locks.withOptions({ commandTimeout: "1s" }).close());

  expect(failuresIn(events)).toEqual([]);
  expect(events.at(-1)).toMatchObject({ type: "released" });
});

test.for([
  ["is silent", BLACK_HOLE, /did not respond/],
  ["refuses connections", DOWN, /ECONNREFUSED/],
] as const)("close() reports once, before it resolves, that the backend %s", async ([, treatment, cause]) => {
  const { clock, locks, network, events } = virtualLocks();
  const job = locks.request("job", () => sleep(clock, 2000));
  await clock.advance("1s");
  network.treat = () => treatment;

  const failuresAtExit = await clock.runUntilSettled(locks.close({ grace: "10s" }).then(() => failuresIn(events)));
  await clock.runUntilSettled(job);
  await clock.advance("1m");

  expect(failuresAtExit).toMatchObject([{ during: "release", error: { message: expect.stringMatching(cause) } }]);
  expect(failuresIn(events)).toEqual(failuresAtExit);
});

test("close() names the real cause for a release() that was already being retried", async () => {
  const { clock, locks, network, events } = virtualLocks();
  const lease = await locks.acquire("job");
  network.treat = () => DOWN;
  lease.release().catch(() => {});

  const failuresAtExit = await clock.runUntilSettled(locks.close().then(() => failuresIn(events)));

  expect(failuresAtExit).toMatchObject([{ error: { message: expect.stringContaining("ECONNREFUSED") } }]);
});

test("close() with a shorter timeout leaves a release that has just started its own", async () => {
  const { clock, locks, network } = virtualLocks({ commandTimeout: "1s" });
  const lease = await locks.acquire("job", { commandTimeout: "5s" });
  network.treat = () => ({ responseDelay: 4000 });

  const [hasReleased] = await clock.runUntilSettled(Promise.all([lease.release(), locks.close()]));

  expect(hasReleased).toBe(true);
});

const ignoreError = (): void => {};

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

  test("of a cleanup that gets no response", async () => {
    const hang = () => new Promise<never>(() => {});
    const clock = virtualClock();
    const locks = createLocks({ set: hang, eval: hang }, { clock, commandTimeout: "1s" });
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

const hang = (): Promise<never> => new Promise(() => {});

test("a callback that reaches the default maxHold while close waits is not renewed afterward", async () => {
  const { clock, locks } = virtualLocks();
  void locks.request("x", hang);
  await clock.advance(900_000 - 2000);

  await clock.runUntilSettled(locks.close());

  expect(clock.pending.count).toBe(0);
});
