// `handOver` turns a lease into a value that another process can pass to `restore`.
import { describe, expect, test } from "vitest";
import { createLocks, type LocksOptions, type SerializedLease } from "../../../src/index.ts";
import { heldNames, lockKeys, virtualLocks } from "../../support/virtual/locks.ts";

const HOUR = 3_600_000;

test("a lease that is handed over holds its lock in another process", async () => {
  const { locks, rival } = virtualLocks();
  const original = await locks.acquire("video");

  const restored = rival.restore(original.handOver());

  expect(await restored.verify()).toBe(true);
  expect(original.held).toBe(false);
});

test("a lease without a fencing token is restored after a database has stored its fence as null", async () => {
  const { locks, rival } = virtualLocks();
  const handedOver = (await locks.acquire("video", { fence: false })).handOver();

  const restored = rival.restore({ ...handedOver, fence: null as never });

  expect(await restored.verify()).toBe(true);
  expect(restored.handOver().fence).toBeUndefined();
});

describe("a lease that is sent to a worker in a message", () => {
  async function sendLease() {
    const { clock, store, locks: sender, rival } = virtualLocks();
    const message = JSON.stringify((await sender.acquire("video", { ttl: "5m" })).handOver());

    function deliver() {
      const worker = createLocks(store, { clock });
      return { worker, lease: worker.restore(JSON.parse(message), { renew: true, maxHold: "2h" }) };
    }
    return { clock, sender, deliver, isHeld: async () => (await rival.query("video")).held };
  }

  test("stays held until the worker's maxHold", async () => {
    const { clock, deliver, isHeld } = await sendLease();
    const { lease } = deliver();
    expect(await lease.verify()).toBe(true);

    await clock.advance("119m");
    expect(lease.held).toBe(true);
    expect(await isHeld()).toBe(true);

    await clock.advance("1m");
    expect(lease.signal.reason).toMatchObject({ code: "LOST", reason: "max-hold" });

    await lease[Symbol.asyncDispose]();
    expect(await isHeld()).toBe(false);
  });

  test("is released when the worker disposes of it", async () => {
    const { deliver, isHeld } = await sendLease();

    await deliver().lease[Symbol.asyncDispose]();

    expect(await isHeld()).toBe(false);
  });

  test("survives a deploy of the sender", async () => {
    const { clock, sender, deliver } = await sendLease();

    await sender.close();
    await clock.advance("1m");

    expect(await deliver().lease.verify()).toBe(true);
  });

  test("survives a deploy of the worker, so a retry can use it", async () => {
    const { deliver } = await sendLease();
    const { worker, lease } = deliver();
    expect(await lease.verify()).toBe(true);

    await worker.close();

    expect(await deliver().lease.verify()).toBe(true);
  });

  test("is held by two workers if the message is delivered twice", async () => {
    const { deliver } = await sendLease();

    expect(await Promise.all([deliver(), deliver()].map(({ lease }) => lease.verify()))).toEqual([true, true]);
  });
});

describe("a restored lease", () => {
  test("may have a TTL below one second", async () => {
    const { locks } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "250ms" });

    const restored = locks.restore(JSON.parse(JSON.stringify(lease.handOver())));

    expect(await restored.verify()).toBe(true);
  });

  describe.each([1, 24])("keeps an extension of %i h", (hours) => {
    test.each<[LocksOptions, LocksOptions]>([
      [{}, {}],
      [{ maxHold: "10m" }, {}],
      [{ maxHold: "10m", renew: true }, { renew: true }],
      [{ ttl: "1s" }, { maxHold: "2s" }],
    ])("with the defaults %o and the options %o", async (defaults, options) => {
      const { clock, locks, store } = virtualLocks(defaults);
      const original = await locks.acquire("video");
      await original.extend(`${hours}h`);

      const lease = locks.restore(JSON.parse(JSON.stringify(original.handOver())), options);
      expect(await lease.verify()).toBe(true);
      expect(lease.remaining()).toBeGreaterThan(0.98 * hours * HOUR);

      await clock.advance(0.9 * hours * HOUR);
      expect(lease.held).toBe(true);
      expect(await lease.release()).toBe(true);
      expect(lockKeys(store)).toEqual([]);
    });
  });

  test("reports that its lock was stolen", async () => {
    const { locks } = virtualLocks();
    const lease = locks.restore((await locks.acquire("video")).handOver());

    await locks.acquire("video", { steal: true });

    await expect(lease.extend()).rejects.toMatchObject({ code: "LOST", reason: "taken" });
  });

  test("is lost if its confirmation arrives after its expiry", async () => {
    const { clock, locks, network, rival } = virtualLocks();
    const lease = locks.restore((await rival.acquire("x", { ttl: "2s" })).handOver());

    await clock.advance(1500);
    network.treat = () => ({ responseDelay: 600 });

    expect(await clock.runUntilSettled(lease.verify())).toBe(false);
    expect(lease.signal.reason).toMatchObject({ reason: "expired" });
  });

  test("that was never confirmed reports another caller's lock as expired", async () => {
    const { clock, locks, rival } = virtualLocks();
    const handedOver = (await rival.acquire("x", { ttl: "1s" })).handOver();
    await clock.advance("2s");
    await rival.acquire("x");

    const lease = locks.restore(handedOver);

    expect(await lease.verify()).toBe(false);
    expect(lease.signal.reason).toMatchObject({ reason: "expired" });
  });
});

describe("the owner of a restored lease", () => {
  test.each([
    { sent: "sender", given: "receiver" },
    { sent: "sender", given: "" },
    { sent: undefined, given: "receiver" },
  ])("cannot change from $sent to $given", async ({ sent, given }) => {
    const { locks } = virtualLocks();
    const serialized = (await locks.acquire("x", { owner: sent })).handOver();

    expect(() => locks.restore(serialized, { owner: given })).toThrow(
      expect.objectContaining({ code: "OPTIONS", message: expect.stringContaining('"owner"') }),
    );
  });

  test.each([undefined, "sender"])(
    "stays the sender's, whatever the default is, if the call passes %s",
    async (owner) => {
      const { locks } = virtualLocks({ owner: "receiver" });
      const serialized = (await locks.acquire("x", { owner: "sender" })).handOver();

      expect(locks.restore(serialized, { owner }).owner).toBe("sender");
    },
  );
});

const OPTIONS_ERROR = expect.objectContaining({ code: "OPTIONS" });

describe("a multi-key lease that was handed over", () => {
  async function handOver() {
    const all = virtualLocks();
    const lease = await all.locks.acquire(["b", "a", "c"], { owner: "order, 81", ttl: "10s", renew: true });
    const serialized: SerializedLease = JSON.parse(JSON.stringify(lease.handOver()));
    return { ...all, lease, serialized };
  }

  test("is neither renewed nor released by its sender", async () => {
    const { clock, store, lease } = await handOver();

    await lease.release();
    expect([lease.held, heldNames(store)]).toEqual([false, "abc"]);

    await clock.advance(10_001);
    expect(lockKeys(store)).toEqual([]);
  });

  test("is restored with all of its names, which it renews and releases", async () => {
    const { clock, store, rival, lease, serialized } = await handOver();

    const restored = rival.restore(serialized, { renew: true, owner: "order, 81" });
    expect(await restored.verify()).toBe(true);
    await clock.advance(25_000);

    expect(restored).toMatchObject({ held: true, names: ["b", "a", "c"], fence: lease.fence });
    expect(heldNames(store)).toBe("abc");
    expect(await restored.release()).toBe(true);
    expect(lockKeys(store)).toEqual([]);
  });

  test("can be handed over again before it is verified", async () => {
    const { rival, serialized } = await handOver();

    expect(rival.restore(serialized).handOver()).toMatchObject(serialized);
  });

  test("is not held if any of its names was lost", async () => {
    const { rival, serialized } = await handOver();
    await rival.forceRelease("c");

    expect(await rival.restore(serialized).verify()).toBe(false);
  });

  test("is rejected with another owner, or without all of its names", async () => {
    const { rival, serialized } = await handOver();

    expect(() => rival.restore(serialized, { owner: "order-82" })).toThrow(OPTIONS_ERROR);
    expect(() => rival.restore({ ...serialized, names: undefined })).toThrow(OPTIONS_ERROR);
    expect(() => rival.restore({ ...serialized, names: ["b", "a"] })).toThrow(OPTIONS_ERROR);
  });
});
