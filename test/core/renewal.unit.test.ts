// A lease is renewed every third of its TTL, which is 30 seconds by default.
import { describe, expect, test } from "vitest";
import { failsWith, outcome } from "../support/outcome.ts";
import { DOWN, recordAborts, sleep } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE, LOST_REPLY, type Treatment, type Wire } from "../support/virtual/wire.ts";
import { callsOf, eventsOf, lockEntry, treatFirst } from "./fixtures.ts";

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

describe("extend", () => {
  test("gives the lock a new TTL", async () => {
    const { locks, store } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "10s" });

    await lease.extend("60s");

    expect(lockEntry(store, "x")).toMatchObject({ pttl: 60_000 });
  });

  test("never shortens the lease", async () => {
    const { locks, store } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "10s", renew: true });
    await lease.extend("60s");
    const { expiresAt } = lease;

    await lease.extend("5s");

    expect(lease.expiresAt).toBe(expiresAt);
    expect(lockEntry(store, "x")).toMatchObject({ pttl: 60_000 });
  });

  test("makes later renewals use the longest TTL so far", async () => {
    const { clock, locks, network } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "10s", renew: true });

    await lease.extend("60s");
    await lease.extend("5s");
    await clock.advance("200s");

    const renewals = callsOf(network, "extend").slice(2);
    expect(new Set(renewals.map(({ args: [, ttl] }) => ttl))).toEqual(new Set(["60000"]));
    expect(lease.held).toBe(true);
  });

  test("rejects if its response arrives when the signal is due", async () => {
    const { clock, locks, network, rival } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "1s" });
    network.treat = () => void clock.block(975);

    await clock.runUntilSettled(failsWith("LOST", lease.extend("20ms")));

    expect(await clock.runUntilSettled(rival.acquire("x"))).toMatchObject({ held: true });
  });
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

describe("the requests of one lease", () => {
  test("never overlap", async () => {
    // With a shorter timeout, a release that had to wait for its turn would be sent twice.
    const { clock, locks, network } = virtualLocks({ commandTimeout: "10s" });
    network.treat = () => ({ requestDelay: 1500, responseDelay: 1500 });
    const send = network.eval;
    let inFlight = 0;
    let maxInFlight = 0;
    network.eval = async (...args) => {
      inFlight++;
      maxInFlight = Math.max(maxInFlight, inFlight);
      return send(...args).finally(() => inFlight--);
    };

    const lease = await clock.runUntilSettled(locks.acquire("x", { ttl: "20s", renew: true }));
    await clock.runUntilSettled(Promise.all([lease.extend(), lease.verify(), lease.extend("40s"), lease.verify()]));
    await clock.advance("1m");
    await clock.runUntilSettled(Promise.all([lease.verify(), lease.release(), lease.release()]));

    expect(maxInFlight).toBe(1);
  });

  test.each(["verify", "extend"] as const)("let a renewal overtake an unanswered %s", async (method) => {
    const { clock, locks, network } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "5s", renew: true });
    network.treat = ({ nth }) => (nth === 1 ? BLACK_HOLE : undefined);
    await clock.advance("1s");

    const unanswered = outcome<unknown>(lease[method]());
    await clock.advance("10s");
    await unanswered;

    expect(lease.held).toBe(true);
  });
});

describe("concurrent calls of verify", () => {
  async function verifyThousandTimes() {
    const { clock, locks, network } = virtualLocks({ ttl: "30s" });
    const lease = await locks.acquire("x", { renew: true });
    network.treat = () => ({ responseDelay: 50 });
    return { clock, lease, results: Promise.all(Array.from({ length: 1000 }, lease.verify)) };
  }

  test("all succeed", async () => {
    const { clock, lease, results } = await verifyThousandTimes();

    await clock.advance(60_200);

    expect(new Set(await results)).toEqual(new Set([true]));
    expect(lease.held).toBe(true);
  });

  test("do not hold up the renewal", async () => {
    const { clock, lease } = await verifyThousandTimes();

    await clock.advance(10_200);

    expect(lease.remaining()).toBeGreaterThan(29_000);
  });

  test("never use the response to an earlier request", async () => {
    const { clock, locks, network, rival } = virtualLocks();
    const lease = await locks.acquire("x");
    network.treat = () => ({ responseDelay: 50 });

    const beforeLoss = lease.verify();
    await clock.advance(1);
    await rival.forceRelease("x");
    const afterLoss = lease.verify();

    expect(await clock.runUntilSettled(beforeLoss)).toBe(true);
    expect(await clock.runUntilSettled(afterLoss)).toBe(false);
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
