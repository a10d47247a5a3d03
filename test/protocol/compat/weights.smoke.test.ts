// Weights beside a release that does not know them. See "Weights" in docs/internals/protocol.md.
import { Redis } from "ioredis";
import { afterAll, describe, expect, inject, onTestFinished, test } from "vitest";
import type { Locks } from "../../../src/index.ts";
import { failsWith } from "../../support/outcome.ts";
import { virtualObject } from "../../support/virtual/object.ts";
import { withStoppedClock } from "./stopped-clock.ts";
import { released, today, type Version } from "./versions.ts";

const redis = new Redis(inject("redisUrl"));
afterAll(() => redis.disconnect());

const HEAVY = { limit: 5, weight: 3 };
const LIGHT = { limit: 5 };

describe("on Redis", () => {
  /** Queue entries do not expire, because the server's clock is stopped. */
  function setUp() {
    const options = { prefix: `${inject("redisPrefix")}weights:${crypto.randomUUID()}:`, ttl: "10m", wait: "1m" };
    const startedAt = Date.now();
    function openLocks({ createLocks, ioredis }: Version): Locks {
      const locks = createLocks(withStoppedClock(ioredis(redis), startedAt), options);
      onTestFinished(() => locks.close({ grace: 0 }));
      return locks;
    }
    const ours = openLocks(today);
    const untilWaiting = (count: number) => expect.poll(async () => (await ours.query("x")).waiting).toBe(count);
    return { ours, theirs: openLocks(released), untilWaiting };
  }

  test("the release counts a heavy holder's permits, and lists it once without its owner", async () => {
    const { ours, theirs } = setUp();
    const heavy = await ours.acquire("x", { ...HEAVY, owner: "heavy" });

    expect((await theirs.query("x")).holders).toMatchObject([{ owner: undefined, fence: heavy.fence }]);
    const leases = await Promise.all([1, 2, 3].map(() => theirs.tryAcquire("x", LIGHT)));
    expect(leases.filter(Boolean)).toHaveLength(2);

    for (const lease of [heavy, ...leases]) await lease?.release();
    expect(await ours.query("x")).toMatchObject({ held: false, kept: false });
  });

  test("the release admits nobody while a heavy waiter is first, and reserves the free lock for it", async () => {
    const { ours, theirs, untilWaiting } = setUp();
    const holders = await Promise.all([1, 2, 3, 4, 5].map(() => theirs.acquire("x", LIGHT)));
    const heavy = ours.acquire("x", { limit: 5, weight: 5 });
    await untilWaiting(1);
    const light = theirs.acquire("x", LIGHT);
    await untilWaiting(2);

    await holders.pop()?.release();
    expect(await theirs.tryAcquire("x", LIGHT)).toBeNull();
    expect(await ours.query("x")).toMatchObject({ holders: { length: 4 }, waiting: 2 });

    for (const holder of holders) await holder.release();
    const lease = await heavy;
    expect(await ours.query("x")).toMatchObject({ holders: [{ weight: 5 }], waiting: 1 });

    await lease.release();
    await (await light).release();
  });

  test.each([HEAVY, { limit: 1, weight: 1 }])("the release refuses to restore a lease with %j", async (options) => {
    const { ours, theirs } = setUp();
    const serialized = (await ours.acquire("x", options)).handOver();

    expect(() => theirs.restore(serialized)).toThrow(expect.objectContaining({ code: "OPTIONS" }));

    expect(await ours.restore(serialized).release()).toBe(true);
  });
});

describe("an object of the release", () => {
  function setUp(first: Version) {
    const { clock, connect, deploy } = virtualObject(first);
    const locks = today.createLocks(connect().transport, { clock });
    return { locks, deploy, settle: <T>(call: Promise<T>) => clock.runUntilSettled(call) };
  }

  test.each([HEAVY, { limit: 1, weight: 1 }])("refuses %j, and still grants plain permits", async (options) => {
    const { locks, settle } = setUp(released);

    const { message } = await settle(failsWith("BACKEND", locks.acquire("x", options)));
    expect(message).toMatch(/older version.*Deploy/);

    const lease = await settle(locks.acquire("x", { limit: 5, weight: 1 }));
    await settle(lease.extend("1m"));
    expect(await settle(lease.release())).toBe(true);
  });

  test("refuses to extend a weighted lease after a rollback, and still counts its permits", async () => {
    const { locks, deploy, settle } = setUp(today);
    const heavy = await settle(locks.acquire("x", HEAVY));

    await deploy(released);

    expect((await settle(failsWith("BACKEND", heavy.extend("1m")))).message).toContain("older version");
    expect(await settle(locks.tryAcquire("x", { limit: 3 }))).toBeNull();
  });
});
