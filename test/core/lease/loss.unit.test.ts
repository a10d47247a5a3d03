// A holder learns that it has lost its lock from `held`, from its signal, and from the error of `request`.
import { describe, expect, test } from "vitest";
import { isLockError, type Lease, LockLostError, type Locks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { rejection } from "../../support/outcome.ts";
import { DOWN, LOADING, recordAborts, sleep } from "../../support/virtual/faults-and-timing.ts";
import { eventsOf, startStopwatch } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { BLACK_HOLE } from "../../support/virtual/wire.ts";

const HOUR = 3_600_000;

describe("when the TTL runs out", () => {
  test("the lease is lost", async () => {
    const { clock, locks } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "30s" });

    await clock.advance("30s");

    expect(lease.held).toBe(false);
    expect(lease.signal.reason).toMatchObject({ code: "LOST", reason: "expired" });
  });

  test("another caller can acquire the lock", async () => {
    const { clock, locks, rival } = virtualLocks();
    await locks.acquire("x", { ttl: "30s" });

    await clock.advance("31s");

    expect(await rival.tryAcquire("x")).toMatchObject({ held: true });
  });
});

describe("when another caller takes the lock", () => {
  test("request rejects, although its callback returned", async () => {
    const { locks, rival } = virtualLocks();

    const call = locks.request("x", async () => {
      await rival.acquire("x", { steal: true });
      return "done";
    });

    await expect(call).rejects.toMatchObject({ code: "LOST", reason: "taken", result: "done" });
  });

  test("the next renewal aborts the signal", async () => {
    const { clock, locks, rival } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "30s", renew: true });
    await rival.forceRelease("x");

    await clock.advance("10s");

    expect(lease.signal.reason).toMatchObject({ reason: "taken" });
  });

  test("verify reports the loss immediately", async () => {
    const { locks, rival } = virtualLocks();
    const lease = await locks.acquire("x");
    await rival.forceRelease("x");

    const verified = await lease.verify();

    expect(verified).toBe(false);
    expect(lease.signal.reason).toMatchObject({ reason: "taken" });
  });

  test("extend reports the loss immediately", async () => {
    const { locks, rival } = virtualLocks();
    const lease = await locks.acquire("x");
    await rival.forceRelease("x");

    const error = await rejection(lease.extend());

    expect(error).toMatchObject({ reason: "taken" });
    expect(lease.signal.reason).toMatchObject({ reason: "taken" });
  });

  test("verify takes at most one commandTimeout for two requests", async () => {
    const { clock, locks, network, rival } = virtualLocks({ ttl: "1m", commandTimeout: "5s" });
    const lease = await locks.acquire("x", { fence: false });
    await rival.forceRelease("x");
    // The first response says that the lock is gone, and the second would say why.
    network.treat = ({ nth }) => (nth === 1 ? { responseDelay: 4000 } : BLACK_HOLE);
    const elapsed = startStopwatch(clock);

    const verified = await clock.runUntilSettled(lease.verify());

    expect(verified).toBe(false);
    expect(elapsed()).toBeLessThanOrEqual(5000);
  });
});

describe("the signal", () => {
  // The deadline is the TTL minus 1% and 2 ms for clock drift. The signal leads it by min(ttl / 10, 25) ms.
  describe.each([
    { ttl: 20, abortsAfter: 15.8 },
    { ttl: 100, abortsAfter: 87 },
    { ttl: 250, abortsAfter: 220.5 },
    { ttl: 1000, abortsAfter: 963 },
    { ttl: 30_000, abortsAfter: 29_673 },
    { ttl: 86_400_000, abortsAfter: 85_535_973 },
    { ttl: 2_592_000_000, abortsAfter: 2_566_079_973 },
  ])("with a TTL of $ttl ms", ({ ttl, abortsAfter }) => {
    test("aborts once, just before the deadline", async () => {
      const { clock, locks } = virtualLocks();
      const acquiredAt = clock.monotonic();
      const lease = await locks.acquire("x", { ttl: `${ttl}ms` });
      const aborts = recordAborts({ clock }, lease);

      await clock.advance(2 * ttl);

      expect(aborts).toEqual([expect.closeTo(acquiredAt + abortsAfter, 5)]);
      expect(lease.signal.reason).toMatchObject({ reason: "expired", lockName: "x" });
    });

    test("aborts before anyone else can acquire the lock", async () => {
      const { clock, locks, rival } = virtualLocks();
      const lease = await locks.acquire("x", { ttl: `${ttl}ms` });
      let rivalLease: Promise<Lease | null> | undefined;
      lease.signal.addEventListener("abort", () => {
        rivalLease = rival.tryAcquire("x");
      });

      await clock.advance(2 * ttl);

      expect(await rivalLease).toBeNull();
    });
  });

  test("is already aborted if it is first read after the loss", async () => {
    const { clock, locks } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "30s" });

    await clock.advance("31s");

    expect(lease.signal.aborted).toBe(true);
    expect(isLockError(lease.signal.reason, "LOST")).toBe(true);
  });
});

describe("remaining()", () => {
  test("returns whole milliseconds, as a timeout needs", async () => {
    const { locks } = virtualLocks();

    const lease = await locks.acquire("x", { ttl: "1001ms" });

    // The allowance for clock drift leaves 988.99 ms.
    expect(lease.remaining()).toBe(989);
  });

  test.each([
    { after: 988, remaining: 1, held: true },
    { after: 989, remaining: 0, held: false },
  ])("is $remaining when held is $held", async ({ after, remaining, held }) => {
    const { clock, locks } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "1001ms" });

    clock.block(after);

    expect(lease.remaining()).toBe(remaining);
    expect(lease.held).toBe(held);
  });
});

describe("maxHold", () => {
  test("ends a renewed lease", async () => {
    const { clock, locks } = virtualLocks();
    const acquiredAt = clock.monotonic();
    const lease = await locks.acquire("x", { ttl: "9s", maxHold: "60s", renew: true });
    const aborts = recordAborts({ clock }, lease);

    await clock.advance("60s");

    expect(aborts).toEqual([acquiredAt + 60_000]);
    expect(lease.signal.reason).toMatchObject({ reason: "max-hold" });
    expect(lease.held).toBe(false);
  });

  test("leaves the key to expire", async () => {
    const { clock, locks, store } = virtualLocks();
    const { signal } = await locks.acquire("x", { ttl: "9s", maxHold: "60s", renew: true });

    await clock.advance("60s");

    expect(signal.aborted).toBe(true);
    expect(lockKeys(store)).toEqual(["lock:x"]);
    expect(clock.pending.count).toBe(0);
  });

  test("does not limit a lease that its holder extends", async () => {
    const { clock, locks } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "30s", maxHold: "30s" });

    for (let extensions = 0; extensions < 10; extensions++) {
      await clock.advance("20s");
      await lease.extend();
    }

    expect(lease.held).toBe(true);
  });

  test("only ends a renewed lease once its last extend runs out", async () => {
    const { clock, locks } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "9s", maxHold: "30s", renew: true });
    await clock.advance("25s");
    await lease.extend("60s");

    await clock.advance("59s");
    expect(lease.held).toBe(true);

    await clock.advance("2s");
    expect(lease.signal.reason).toMatchObject({ reason: "max-hold" });
  });
});

describe("when the event loop is blocked", () => {
  test.each([true, false])("the lease is held until its deadline, with renew: %s", async (renew) => {
    const { clock, locks } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "30s", renew });

    clock.block(29_690);

    expect(lease.held).toBe(true);
    expect(lease.remaining()).toBeGreaterThan(0);
  });

  test.each([true, false])("the lease is lost before any timer fires, with renew: %s", async (renew) => {
    const { clock, locks } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "30s", renew });
    clock.block(29_690);
    expect(lease.held).toBe(true);
    expect(lease.remaining()).toBeGreaterThan(0);

    clock.block(10);

    expect(lease.held).toBe(false);
    expect(lease.remaining()).toBe(0);
    expect(lease.signal.aborted).toBe(true);
    expect(lease.signal.reason).toMatchObject({ code: "LOST", reason: "expired" });
  });
});

describe("when the wall clock jumps", () => {
  test("forward, the lease is lost", async () => {
    const { clock, locks } = virtualLocks();
    const lease = await locks.acquire("x");

    clock.jumpWall(HOUR);

    expect(lease.held).toBe(false);
    expect(lease.remaining()).toBe(0);
  });

  test("forward and back, the lease stays lost", async () => {
    const { clock, locks } = virtualLocks();
    const lease = await locks.acquire("x");
    clock.jumpWall(HOUR);
    expect(lease.held).toBe(false);

    clock.jumpWall(-HOUR);

    expect(lease.held).toBe(false);
    expect(lease.remaining()).toBe(0);
    expect(lease.signal.aborted).toBe(true);
    expect(await lease.verify()).toBe(false);
    await expect(lease.extend()).rejects.toBeInstanceOf(LockLostError);
  });

  test("back, the lease still expires on time", async () => {
    const { clock, locks } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "30s" });
    const aborts = recordAborts({ clock }, lease);
    clock.jumpWall(-HOUR);

    await clock.advance(29_600);
    expect(lease.held).toBe(true);

    await clock.advance(100);
    expect(lease.held).toBe(false);
    expect(aborts).toHaveLength(1);
  });
});

test("a callback's own error is passed on, even if it quotes the loss", async () => {
  const { clock, locks } = virtualLocks();

  const error = await rejection(
    locks.request("x", { ttl: "1s" }, async (lease) => {
      clock.block(2000);
      await lease.verify();
      throw new RangeError(String(lease.signal.reason));
    }),
  );

  expect(error).toBeInstanceOf(RangeError);
});

// If an outage leads to a loss, the error's `cause` is the last failure.

const LOADING_ERROR = { code: "BACKEND", message: expect.stringContaining("LOADING") };

describe("a loss", () => {
  test.each<[string, (locks: Locks, work: () => Promise<void>) => Promise<unknown>]>([
    ["request", (locks, work) => locks.request("x", work)],
    ["a multi-key request", (locks, work) => locks.request(["x", "y"], work)],
    ["singleFlight", (locks, work) => singleFlight(locks, "x", { keep: 0 }, work)],
  ])("in %s has the last failed renewal as its cause", async (_, call) => {
    const { clock, locks, network, events } = virtualLocks({ ttl: "9s", commandTimeout: "1s" });
    async function work(): Promise<void> {
      network.treat = () => DOWN;
      await sleep(clock, 4000);
      network.treat = () => LOADING;
      await sleep(clock, 6000);
    }

    const error = await clock.runUntilSettled(rejection(call(locks, work)));

    const expected = { code: "LOST", reason: "unreachable", cause: LOADING_ERROR };
    expect(error).toMatchObject(expected);
    expect(eventsOf(events, "lost")[0]?.error).toMatchObject(expected);
  });

  test("has no cause if a later renewal succeeded", async () => {
    const { clock, locks, network, rival } = virtualLocks({ ttl: "9s" });
    const { signal } = await locks.acquire("x", { renew: true });
    network.treat = () => DOWN;
    await clock.advance(4000);
    network.treat = () => undefined;
    await clock.advance(1000);

    await rival.forceRelease("x");
    await clock.advance(3000);

    expect(signal.reason).toMatchObject({ reason: "taken" });
    expect(signal.reason).not.toHaveProperty("cause");
  });
});
