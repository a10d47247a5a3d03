// What `query` says about a holder, and how `forceRelease` takes that back.
import { describe, expect, test } from "vitest";
import type { AcquireOptions, LockHolder, Locks } from "../../../src/index.ts";
import { failsWith } from "../../support/outcome.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";

const PERMIT = { limit: 5, owner: "web-1" };

const holdersOf = async (locks: Locks): Promise<LockHolder[]> => (await locks.query("x")).holders;

async function acquireAndLook(options: AcquireOptions) {
  const { locks, clock } = virtualLocks();
  const lease = await locks.acquire("x", options);
  const [holder] = (await holdersOf(locks)) as [LockHolder];
  return { locks, clock, lease, holder };
}

describe("query", () => {
  test("says since when an exclusive holder has had its lock", async () => {
    const { locks, clock } = virtualLocks();
    const acquiredAt = clock.now();
    await locks.acquire("x");
    await clock.advance("5m");

    const [holder] = await holdersOf(locks);

    expect(holder?.since).toBe(acquiredAt);
    expect(holder).not.toHaveProperty("id");
  });

  test.each([{ fence: false }, PERMIT])("has no such time with %o", async (options) => {
    expect((await acquireAndLook(options)).holder).not.toHaveProperty("since");
  });

  test("gives a permit an ID, which is not enough to restore its lease", async () => {
    const { locks, lease, holder } = await acquireAndLook(PERMIT);
    const id = holder.id as string;

    expect([id.length, lease.token.includes(id)]).toEqual([8, true]);
    expect(() => locks.restore({ name: "x", token: id })).toThrow("not created by holdfast");
  });
});

describe("forceRelease", () => {
  test.each<[string, (holder: LockHolder) => object]>([
    ["the whole holder", (holder) => holder],
    ["the holder after JSON", (holder) => JSON.parse(JSON.stringify(holder))],
    ["its ID", ({ id }) => ({ id })],
  ])("frees one of an owner's permits by %s", async (_, identify) => {
    const { locks, lease: stuck, holder } = await acquireAndLook({ ...PERMIT, weight: 2 });
    const healthy = await locks.acquire("x", PERMIT);

    expect(await locks.forceRelease("x", identify(holder))).toBe(true);

    expect([await stuck.verify(), await healthy.verify()]).toEqual([false, true]);
  });

  test("frees an exclusive holder that query has listed, but not its successor", async () => {
    const { locks, holder } = await acquireAndLook({ owner: "web-1" });
    const sent = JSON.parse(JSON.stringify(holder));

    expect(await locks.forceRelease("x", sent)).toBe(true);
    await locks.acquire("x", { owner: "web-1" });

    expect(await locks.forceRelease("x", sent)).toBe(false);
  });

  test.each([{ id: "12345678" }, { owner: "web-2" }, { fence: 1 }])("leaves a permit that lacks %o", async (other) => {
    const { locks, lease, holder } = await acquireAndLook(PERMIT);

    expect(await locks.forceRelease("x", { ...holder, ...other })).toBe(false);

    expect(await lease.verify()).toBe(true);
  });

  test("never frees an exclusive lock by an ID", async () => {
    const { locks, lease, holder } = await acquireAndLook({ owner: "web-1" });

    expect(await locks.forceRelease("x", { ...holder, id: lease.token.slice(1, 9) })).toBe(false);

    expect(await lease.verify()).toBe(true);
  });

  test.each<[string, AcquireOptions, (holder: LockHolder) => unknown]>([
    ["an explicit undefined", {}, () => undefined],
    ["a permit without its ID", PERMIT, (holder) => ({ ...holder, id: undefined })],
    ["an empty ID", PERMIT, () => ({ id: "" })],
    ["a holder that nothing identifies", { fence: false }, (holder) => holder],
  ])("rejects %s", async (_, options, identify) => {
    const { locks, lease, holder } = await acquireAndLook(options);

    await failsWith("OPTIONS", locks.forceRelease("x", identify(holder) as LockHolder));

    expect(await lease.verify()).toBe(true);
  });
});
