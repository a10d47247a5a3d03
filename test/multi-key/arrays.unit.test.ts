// `query`, `forceRelease`, `handOver` and `restore` with several names.
import { describe, expect, test } from "vitest";
import type { SerializedLease } from "../../src/index.ts";
import { failsWith } from "../support/outcome.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { heldNames, numbered } from "./fixtures.ts";

const OPTIONS_ERROR = expect.objectContaining({ code: "OPTIONS" });

test("query resolves to a snapshot for each name, in their order", async () => {
  const { locks } = virtualLocks();
  await locks.acquire("a");

  expect(await locks.query(["b", "a", "b"])).toMatchObject([
    { name: "b", held: false },
    { name: "a", held: true },
    { name: "b", held: false },
  ]);
  expect(await locks.query([])).toEqual([]);
});

test("forceRelease releases the matching names, and resolves to whether there were any", async () => {
  const { locks, rival, store } = virtualLocks();
  await rival.acquire(["b", "c"], { owner: "order-81" });
  await rival.acquire("d", { owner: "order-82" });

  expect(await locks.forceRelease(["a", "b", "c", "d"], { owner: "order-81" })).toBe(true);
  expect(heldNames(store)).toBe("d");
  expect(await locks.forceRelease(["a", "d"], { owner: "order-81" })).toBe(false);
  expect(await locks.forceRelease(["a", "d"])).toBe(true);
  expect(heldNames(store)).toBe("");
});

test.each([
  ["an invalid name", ["a", ""]],
  ["more than 5,000 names", numbered(5001)],
])("a list with %s is rejected before anything is sent", async (_, names) => {
  const { locks, network } = virtualLocks();

  await failsWith("OPTIONS", locks.query(names));
  await failsWith("OPTIONS", locks.forceRelease(names));

  expect(network.calls).toEqual([]);
});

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
