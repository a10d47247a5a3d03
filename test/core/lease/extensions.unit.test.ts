// `extend` and `verify`, and the order of one lease's requests. `verify` only reads, and a database can show it an
// extension that no replica has confirmed.
import { describe, expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { faulty } from "../../../src/testing/faulty.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { failsWith, outcome } from "../../support/outcome.ts";
import { callsOf, lockEntry } from "../../support/virtual/inspect.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import { BLACK_HOLE, LOST_REPLY, type Treatment } from "../../support/virtual/wire.ts";

const MINUTE = 60_000;

async function setUp() {
  const clock = virtualClock();
  const store = memory({ clock });
  const network = faulty(store);
  const lease = await createLocks(network, { clock }).acquire("x", { ttl: "1m" });

  return {
    clock,
    lease,
    otherProcess: createLocks(store, { clock }).restore({ name: "x", token: lease.token }),
    async extendUnconfirmed(ttl: string) {
      network.next("loseReply", { times: Infinity });
      await clock.runUntilSettled(failsWith("BACKEND", lease.extend(ttl)));
      network.clear();
    },
    async verifiedMinutes() {
      expect(await lease.verify()).toBe(true);
      return Math.round(lease.remaining() / MINUTE);
    },
  };
}

test("verify confirms a held lock without extending it", async () => {
  const { clock, locks, store } = virtualLocks();
  const lease = await locks.acquire("x", { ttl: "30s" });
  await clock.advance("10s");

  const verified = await lease.verify();

  expect(verified).toBe(true);
  expect(lockEntry(store, "x")).toMatchObject({ pttl: 20_000 });
});

test("verify adopts another process's extension", async () => {
  const { otherProcess, verifiedMinutes } = await setUp();

  await otherProcess.extend("5m");

  expect(await verifiedMinutes()).toBe(5);
});

test("verify ignores the lease's unconfirmed extension", async () => {
  const { extendUnconfirmed, verifiedMinutes } = await setUp();

  await extendUnconfirmed("5m");

  expect(await verifiedMinutes()).toBe(1);
});

test("verify still ignores it after a shorter extension is confirmed", async () => {
  const { lease, extendUnconfirmed, verifiedMinutes } = await setUp();
  await extendUnconfirmed("5m");
  await lease.verify();

  await lease.extend("2m");

  expect(await verifiedMinutes()).toBe(2);
});

test("verify adopts an expiry that is too late to come from the unconfirmed extension", async () => {
  const { otherProcess, extendUnconfirmed, verifiedMinutes } = await setUp();
  await extendUnconfirmed("5m");

  await otherProcess.extend("10m");

  expect(await verifiedMinutes()).toBe(10);
});

test("verify adopts any expiry again once the extension has been repeated", async () => {
  const { clock, lease, otherProcess, extendUnconfirmed, verifiedMinutes } = await setUp();
  await extendUnconfirmed("5m");
  await lease.extend("5m");

  await clock.advance(3 * MINUTE);
  await otherProcess.extend("5m");

  expect(await verifiedMinutes()).toBe(5);
});

test("verify notices a loss while an extension is unconfirmed", async () => {
  const { lease, otherProcess, extendUnconfirmed } = await setUp();
  await extendUnconfirmed("5m");

  await otherProcess.release();

  expect(await lease.verify()).toBe(false);
});

/** Calls `extend` after 1.5 s, so that the renewal overtakes it after 4 s, and stops before the next renewal. */
async function overtakeExtension(stopAt: number, ...treatments: Treatment[]) {
  const { clock, locks, network } = virtualLocks({ ttl: "6s" });
  const lease = await locks.acquire("x", { renew: true });
  network.treat = ({ args: [, ttl] }) => (ttl ? (treatments.shift() ?? LOST_REPLY) : undefined);

  await clock.advance(1500);
  lease.extend().catch(() => {});
  await clock.advance(stopAt - 1500);

  return { lease, verify: () => clock.runUntilSettled(lease.verify()) };
}

test("verify ignores an unconfirmed renewal that has overtaken a confirmed extension", async () => {
  const { lease, verify } = await overtakeExtension(4600, { responseDelay: 3000 }, { throws: new Error("reset") });
  const { expiresAt } = lease;

  expect(await verify()).toBe(true);
  expect(lease.expiresAt).toBe(expiresAt);
});

test("verify ignores an unconfirmed extension that is repeated after a renewal has overtaken it", async () => {
  const { lease, verify } = await overtakeExtension(5500, { refuses: new Error("reset"), requestDelay: 3500 }, {});
  const { expiresAt } = lease;

  expect(await verify()).toBe(true);
  expect(lease.expiresAt).toBe(expiresAt);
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
