// A lease is renewed every third of its TTL, which is 30 seconds by default.
import { describe, expect, test } from "vitest";
import { collectGarbage } from "../../support/garbage.ts";
import { DOWN, recordAborts, sleep } from "../../support/virtual/faults-and-timing.ts";
import { callsOf, eventsOf, lockEntry, treatFirst } from "../../support/virtual/inspect.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import { createTimedLocks } from "../../support/virtual/timed-locks.ts";
import { createUnconfirmedHandover } from "../../support/virtual/unconfirmed-handover.ts";
import { BLACK_HOLE, LOST_REPLY, type Treatment, type Wire } from "../../support/virtual/wire.ts";

const MINUTE = 60_000;
const HOUR = 3_600_000;
const DROPPED: Treatment = { throws: new Error("socket hang up") };

/** When each renewal was sent, in milliseconds since the first request for the lock. */
function renewalTimes(network: Wire): number[] {
  const acquiredAt = network.calls[0]!.at;
  return callsOf(network, "extend").map(({ at }) => at - acquiredAt);
}

test("request keeps the lock while its callback outlasts the TTL", async () => {
  const { clock, locks, rival } = virtualLocks({ ttl: "30s" });

  const call = locks.request("x", async () => {
    await sleep(clock, 5 * MINUTE);
    return rival.tryAcquire("x");
  });
  const rivalLease = await clock.runUntilSettled(call);

  expect(rivalLease).toBeNull();
});

test("a lease is renewed every third of its TTL", async () => {
  const { clock, locks, network } = virtualLocks();
  await locks.acquire("x", { ttl: "30s", renew: true });

  await clock.advance("35s");

  expect(renewalTimes(network)).toEqual([10_000, 20_000, 30_000]);
});

test("acquire does not renew by default", async () => {
  const { clock, locks, network } = virtualLocks();
  await locks.acquire("x", { ttl: "30s" });

  await clock.advance("35s");

  expect(renewalTimes(network)).toEqual([]);
});

describe("a renewal that fails", () => {
  test("is retried before the next regular renewal", async () => {
    const { clock, locks, network } = virtualLocks();
    await locks.acquire("x", { ttl: "30s", renew: true });
    network.treat = treatFirst(DOWN);

    await clock.advance("19s");

    expect(renewalTimes(network)).toEqual([10_000, 15_000]);
  });

  describe.each([
    ["a refused connection", DOWN],
    ["a lost response", LOST_REPLY],
    ["a lost request", BLACK_HOLE],
    ["a dropped connection", DROPPED],
    ["a malformed response", { replacementReply: "<html>502</html>" }],
  ])("twice with %s", (_, treatment) => {
    const failTwice: Wire["treat"] = ({ command, nth }) => (command === "extend" && nth <= 2 ? treatment : undefined);

    test("does not end the lease", async () => {
      const { clock, locks, network } = virtualLocks();
      const lease = await locks.acquire("x", { renew: true });
      const aborts = recordAborts({ clock }, lease);
      network.treat = failTwice;

      await clock.advance("5m");

      expect(lease.held).toBe(true);
      expect(aborts).toEqual([]);
    });

    test("is reported each time", async () => {
      const { clock, locks, network, events } = virtualLocks();
      await locks.acquire("x", { renew: true });
      network.treat = failTwice;

      await clock.advance("5m");

      expect(eventsOf(events, "failed")).toMatchObject([{ during: "renew" }, { during: "renew" }]);
    });
  });
});

describe("a lease that is restored with little of its TTL left", () => {
  async function restoreLateLease(timeLeft: number = MINUTE) {
    const { clock, locks, network } = virtualLocks();
    const message = (await locks.acquire("x", { ttl: "5m" })).handOver();
    await clock.advance(5 * MINUTE - timeLeft);

    const lease = locks.restore(message, { renew: true });
    await lease.verify();

    /** Treats the following requests as given, and returns a list that receives the time that each had left. */
    function treatRenewals(...treatments: Treatment[]): number[] {
      const timesLeft: number[] = [];
      network.treat = () => {
        timesLeft.push(lease.remaining());
        return treatments.shift();
      };
      return timesLeft;
    }

    return { clock, lease, treatRenewals };
  }

  test.each([
    ["immediately", DOWN],
    ["after a timeout", BLACK_HOLE],
  ])("retries halfway to its deadline if its first renewal fails %s", async (_, treatment) => {
    const { clock, lease, treatRenewals } = await restoreLateLease();
    const timesLeft = treatRenewals(treatment);

    await clock.advance(2 * MINUTE);

    expect(lease.held).toBe(true);
    expect(timesLeft[1]).toBeCloseTo(timesLeft[0]! / 2, -1);
  });

  test("does not retry early if the regular retry is in time", async () => {
    const { clock, lease, treatRenewals } = await restoreLateLease(90_000);
    const timesLeft = treatRenewals(DOWN);

    await clock.advance(2 * MINUTE);

    expect(lease.held).toBe(true);
    expect(timesLeft[0]! - timesLeft[1]!).toBeCloseTo((5 * MINUTE) / 6, -1);
  });

  test("does not shorten the delay again if the retry fails too", async () => {
    const { clock, lease, treatRenewals } = await restoreLateLease();
    const timesLeft = treatRenewals(DOWN, DOWN);

    await clock.advance(2 * MINUTE);

    expect(timesLeft).toHaveLength(2);
    expect(lease.signal.reason).toMatchObject({ reason: "unreachable" });
  });
});

describe("a lease whose first renewal begins late after a stall", () => {
  async function stallUntil(timeLeft: number) {
    const { clock, locks, network } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "45s", renew: true });
    clock.block(lease.remaining() - timeLeft);

    return { clock, lease, network };
  }

  test("survives an outage that ends before its regular retry", async () => {
    const { clock, lease, network } = await stallUntil(9000);
    const outageEndsAt = clock.monotonic() + 6000;
    network.treat = () => (clock.monotonic() < outageEndsAt ? BLACK_HOLE : undefined);

    await clock.advance("1m");

    expect(lease.held).toBe(true);
  });

  test("retries early if its signal would abort before the regular retry", async () => {
    // The regular retry is due after 7500 ms, and the signal aborts 25 ms before the deadline.
    const { clock, lease, network } = await stallUntil(7510);
    const treatments = [DOWN];
    network.treat = () => treatments.shift();

    await clock.advance("1m");

    expect(lease.held).toBe(true);
  });
});

describe("when renewals keep failing", () => {
  test.each([
    ["lost requests", BLACK_HOLE],
    ["refused connections", DOWN],
    ["lost responses", LOST_REPLY],
  ])("with %s, the lease is lost just before its deadline", async (_, treatment) => {
    const { clock, locks, network } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "10s", renew: true });
    const deadline = clock.monotonic() + lease.remaining();
    const aborts = recordAborts({ clock }, lease);
    network.treat = () => treatment;

    await clock.advance("1m");

    expect(aborts).toHaveLength(1);
    expect(aborts[0]).toBeLessThan(deadline);
    expect(aborts[0]).toBeGreaterThanOrEqual(deadline - 26);
    expect(lease.signal.reason).toMatchObject({ reason: "unreachable" });
    expect(lease.held).toBe(false);
  });

  test("the deadline counts from the last successful renewal", async () => {
    const { clock, locks, network } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "9s", renew: true });
    const renewedAt = clock.monotonic() + 3000;
    const aborts = recordAborts({ clock }, lease);
    network.treat = ({ nth }) => (nth > 1 ? BLACK_HOLE : undefined);

    await clock.advance("1m");

    const driftAllowance = 92;
    const signalLead = 25;
    expect(aborts).toEqual([renewedAt + 9000 - driftAllowance - signalLead]);
  });
});

describe.each([20, 25, 50, 100, 250, 1000])("a lease with a TTL of %d ms", (ttl) => {
  test.each([
    ["succeed", {}],
    ["are slow", { responseDelay: ttl / 10 }],
    ["are refused", DOWN],
    ["lose their connection", DROPPED],
    ["never arrive", BLACK_HOLE],
    ["lose their response", LOST_REPLY],
  ])("sends at most four renewals per TTL if they %s", async (_, treatment) => {
    const { clock, locks, network } = virtualLocks();
    network.treat = ({ command }) => (command === "extend" ? treatment : undefined);
    await locks.acquire("x", { ttl: `${ttl}ms`, renew: true });

    await clock.advance(20 * ttl);

    const times = renewalTimes(network);
    const countsPerTtl = times.map((start) => times.filter((at) => at >= start && at < start + ttl).length);
    expect(times).not.toHaveLength(0);
    expect(Math.max(...countsPerTtl)).toBeLessThanOrEqual(4);
  });
});

// While a machine sleeps, its wall clock advances but its monotonic clock does not.
describe("a renewed lease expires while the machine sleeps", () => {
  test.each([[[0]], [[-2 * MINUTE]], [[-2 * MINUTE, -HOUR]], [[-HOUR, 15_000, -2 * MINUTE, 15_000]]])(
    "after surviving wall clock jumps of %j ms",
    async (jumps) => {
      const { clock, locks } = virtualLocks();
      const lease = await locks.acquire("x", { renew: true });
      for (const jump of jumps) {
        clock.jumpWall(jump);
        await clock.advance(MINUTE);
        expect(lease.held).toBe(true);
      }

      clock.jumpWall(MINUTE);

      expect(lease.held).toBe(false);
      expect(lease.signal.reason).toMatchObject({ reason: "expired" });
    },
  );

  test("after one renewal with the wall clock set back", async () => {
    const { clock, locks, network } = virtualLocks();
    const lease = await locks.acquire("x", { renew: true });
    clock.jumpWall(-100_000);
    await clock.advance("11s");
    expect(network.sent("extend")).toBe(1);
    expect(lease.remaining()).toBeGreaterThan(28_000);

    clock.jumpWall("31s");

    expect(lease.held).toBe(false);
  });
});

describe("a late renewal", () => {
  test.each([1, 2])("keeps a lock with a limit of %i, whose key outlasts the lease", async (limit) => {
    const { clock, locks, network, store } = createTimedLocks();
    const lease = await locks.acquire("x", { renew: true, limit });
    network.treat = () => ({ responseDelay: 15_000 });

    for (let second = 0; second < 120; second++) {
      await clock.advance(1000);

      expect(lease.held).toBe(true);
      expect(lease.remaining()).toBeLessThan(lockEntry(store, "x")?.pttl ?? 0);
    }
  });

  test.each([1, 2])("emits renewed when it arrives, with a limit of %i", async (limit) => {
    const { clock, locks, network, events } = createTimedLocks();
    await locks.acquire("x", { renew: true, limit });
    network.treat = () => ({ responseDelay: 15_000 });

    await clock.advance(25_000);

    expect(eventsOf(events, "renewed")).toMatchObject([{ ms: 25_000, attempts: 1 }]);
  });

  test("counts from when it was sent, and never shortens the lease", async () => {
    const { clock, locks, network } = createTimedLocks();
    const lease = await locks.acquire("x", { renew: true });
    network.treat = ({ nth }) => [{ responseDelay: 12_000 }, { responseDelay: 6000 }][nth - 1] ?? BLACK_HOLE;

    await clock.advance(23_000);

    expect(lease.remaining()).toBe(15_000 + 29_698 - 23_000);
  });

  test("does not revive a lease that expired during a stall", async () => {
    const { clock, locks, network, events } = createTimedLocks();
    const lease = await locks.acquire("x", { renew: true });
    network.treat = () => ({ responseDelay: 7000 });

    await clock.advance(16_000);
    clock.block(14_000);
    await clock.advance(0);

    expect(lease.held).toBe(false);
    expect(events.map(({ type }) => type)).toEqual(["acquired", "failed", "lost"]);
  });

  test("does not hide that maxHold stopped the renewals", async () => {
    const { clock, locks, network } = createTimedLocks();
    const lease = await locks.acquire("x", { renew: true, maxHold: "39s" });
    network.treat = ({ nth }) => (nth === 3 ? { responseDelay: 20_000 } : undefined);

    await clock.advance(36_000);
    await clock.runUntilSettled(lease.extend("1m"));
    await clock.advance(60_000);

    expect(lease.signal.reason).toMatchObject({ reason: "max-hold" });
  });

  test("reports a loss", async () => {
    const { clock, locks, rival, network } = createTimedLocks();
    const lease = await locks.acquire("x", { renew: true });
    await rival.forceRelease("x");
    network.treat = () => ({ responseDelay: 7000 });

    await clock.advance(17_000);

    expect(lease.signal.reason).toMatchObject({ reason: "taken" });
  });

  test("reports a deleted key", async () => {
    const { clock, locks, network } = createTimedLocks();
    const lease = await locks.acquire("x", { renew: true });
    network.treat = () => ({ responseDelay: 7000, replacementReply: ["gone", -1, "", "="] });

    await clock.advance(17_000);

    expect(lease.signal.reason).toMatchObject({ reason: "deleted" });
  });

  test("that arrives after the release is not a loss", async () => {
    const { clock, locks, network, events } = createTimedLocks();
    const lease = await locks.acquire("x", { renew: true, ttl: "1m" });
    network.treat = ({ command }) => (command === "extend" ? { requestDelay: 9000 } : undefined);
    await clock.advance(26_000);

    expect(await lease.release()).toBe(true);
    await clock.advance(60_000);

    expect(events.map(({ type }) => type)).toEqual(["acquired", "failed", "released"]);
  });
});

test("a lease that was garbage collected is still renewed until maxHold", async () => {
  const { clock, locks, rival } = virtualLocks({ ttl: "9s", maxHold: "1m" });
  const { signal, weakLease } = await locks
    .acquire("x", { renew: true })
    .then((lease) => ({ signal: lease.signal, weakLease: new WeakRef(lease) }));
  await collectGarbage();
  expect(weakLease.deref()).toBeUndefined();

  await clock.advance("59s");
  expect(await rival.tryAcquire("x")).toBeNull();

  await clock.advance("1s");
  expect(signal.reason).toMatchObject({ code: "LOST", reason: "max-hold" });
});

// A failover can lose the write that confirmed a handover, so that the holder finds its lock reserved again.

test.each(["verify", "extend"] as const)("a lock that was handed to a waiter is confirmed by %s", async (method) => {
  const { all, lease } = await createUnconfirmedHandover();

  await lease[method]();

  expect(await lease.verify()).toBe(true);
  expect(all.lock()?.value).toBe(lease.token);
  expect(lease.remaining()).toBeLessThanOrEqual(all.lock()?.pttl ?? 0);

  await all.clock.advance(60_000);
  expect(lease.held).toBe(true);
});
