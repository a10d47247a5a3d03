// `verify` only reads, and a database can show it an extension that no replica has confirmed.
import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { faulty } from "../../src/testing/faulty.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { failsWith } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { LOST_REPLY, type Treatment } from "../support/virtual/wire.ts";
import { lockEntry } from "./fixtures.ts";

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
