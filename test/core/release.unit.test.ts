// `release` frees a lock only for its holder, and says whether it did. See failed-release.unit.test.ts for outages.
import { describe, expect, test } from "vitest";
import type { Lease } from "../../src/index.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { LOST_REPLY } from "../support/virtual/wire.ts";
import { treatFirst } from "./fixtures.ts";

test("release frees the lock for the next caller", async () => {
  const { locks, rival } = virtualLocks();
  const lease = await locks.acquire("x");

  const released = await lease.release();

  expect(released).toBe(true);
  expect(await rival.tryAcquire("x")).toMatchObject({ held: true });
});

test("release ends the lease without aborting its signal", async () => {
  const { locks } = virtualLocks();
  const lease = await locks.acquire("x");

  await lease.release();

  expect(lease.held).toBe(false);
  expect(lease.signal.aborted).toBe(false);
});

test("await using releases the lock at the end of its block", async () => {
  const { locks, store } = virtualLocks();

  {
    await using _lease = await locks.acquire("x");
    expect(lockKeys(store)).toEqual(["lock:x"]);
  }

  expect(lockKeys(store)).toEqual([]);
});

test("a second release repeats the first result without a request", async () => {
  const { locks, network } = virtualLocks();
  const lease = await locks.acquire("x");
  await lease.release();

  const releasedAgain = await lease.release();

  expect(releasedAgain).toBe(true);
  expect(network.sent("release")).toBe(1);
});

test("with fence: false, release leaves only its receipt, which expires", async () => {
  const { clock, locks, store } = virtualLocks();
  const lease = await locks.acquire("x", { fence: false });

  expect(await lease.release()).toBe(true);
  expect(store.entries()).toMatchObject([{ key: expect.stringMatching(/^fence\.7t5:lock:x#/) }]);

  await clock.advance("31s");
  expect(store.entries()).toEqual([]);
});

describe("after the lease has expired", () => {
  async function expireAndTakeOver(): Promise<{ expired: Lease; next: Lease }> {
    const { clock, locks, rival } = virtualLocks({ ttl: "30s" });
    const expired = await locks.acquire("x", { renew: false });
    await clock.advance("31s");
    return { expired, next: await rival.acquire("x") };
  }

  test("release returns false every time", async () => {
    const { expired } = await expireAndTakeOver();

    const results = [await expired.release(), await expired.release()];

    expect(results).toEqual([false, false]);
  });

  test("release does not free the next holder's lock", async () => {
    const { expired, next } = await expireAndTakeOver();

    await expired.release();
    await expired.release();

    expect(await next.verify()).toBe(true);
  });

  test("a release from the abort listener sends no second request", async () => {
    const { clock, locks, network } = virtualLocks({ ttl: "30s" });
    const lease = await locks.acquire("x");
    lease.signal.addEventListener("abort", () => void lease.release());
    // No timer fires, so the release below is the first to notice the expiry.
    clock.block("31s");

    const released = await lease.release();

    expect(released).toBe(false);
    expect(network.sent("release")).toBe(1);
  });
});

describe("a release that is executed twice", () => {
  test.each([
    ["its first response is lost", LOST_REPLY],
    ["the network duplicates it", { twice: true }],
  ])("returns true if %s", async (_, treatment) => {
    const { clock, locks, network, store } = virtualLocks();
    const lease = await locks.acquire("x");
    network.treat = treatFirst(treatment);

    const released = await clock.runUntilSettled(lease.release());

    expect(released).toBe(true);
    expect(lockKeys(store)).toEqual([]);
  });
});

describe("after the lock's key was deleted", () => {
  async function acquireAndDeleteKey(): Promise<Lease> {
    const { locks, rival } = virtualLocks();
    const lease = await locks.acquire("x");
    expect(await rival.restore({ name: lease.name, token: lease.token }).release()).toBe(true);
    return lease;
  }

  test("release returns false if the lease has noticed", async () => {
    const lease = await acquireAndDeleteKey();
    expect(await lease.verify()).toBe(false);

    const released = await lease.release();

    expect(released).toBe(false);
  });
});
