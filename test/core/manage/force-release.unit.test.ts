// `forceRelease` frees a lock without its token. test/single-backend has its races, and `steal`.
import { describe, expect, onTestFinished, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { AdapterError } from "../../../src/backend/adapter-error.ts";
import { createLocks, LockClosedError } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { rejection } from "../../support/outcome.ts";
import { listFirst, startStopwatch } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { BLACK_HOLE, LOST_REPLY } from "../../support/virtual/wire.ts";

describe("forceRelease", () => {
  test("frees a lock that another process holds", async () => {
    const { locks, rival, store } = virtualLocks();
    await rival.acquire("x");

    const freed = await locks.forceRelease("x");

    expect(freed).toBe(true);
    expect(lockKeys(store)).toEqual([]);
  });

  test("is named in the previous holder's error", async () => {
    const { clock, locks, rival } = virtualLocks();
    const lease = await locks.acquire("x");

    await clock.runUntilSettled(rival.forceRelease("x"));

    expect(await clock.runUntilSettled(rejection(lease.extend()))).toMatchObject({
      reason: "taken",
      message: expect.stringMatching(/"x".*force-released/),
    });
  });

  test("gives up after one command timeout if the holder keeps changing", async () => {
    const { clock, locks, rival, network } = virtualLocks({ commandTimeout: "1s" });
    await rival.acquire("x");
    network.treat = ({ command }) => {
      // The lock gets a new holder between the query and the takeover.
      if (command === "force") void rival.forceRelease("x").then(() => rival.acquire("x", { renew: false }));
      return { requestDelay: 20, responseDelay: 20 };
    };
    const elapsed = startStopwatch(clock);

    const error = await clock.runUntilSettled(rejection(locks.forceRelease("x")));

    expect(error).toMatchObject({ code: "TIMEOUT", lockName: "x" });
    expect(elapsed()).toBeLessThan(1200);
    await clock.advance("1m");
    expect(clock.pending.count).toBe(0);
  });

  test.each([
    ["its release gets no response", "release", LOST_REPLY],
    ["its release does not arrive", "release", BLACK_HOLE],
    ["the takeover is executed but its response is lost", "force", LOST_REPLY],
  ] as const)("leaves no orphaned lock when %s", async (_, command, treatment) => {
    const { clock, locks, rival, network, store } = virtualLocks({ commandTimeout: "1s" });
    await rival.acquire("x", { ttl: "10m" });
    network.treat = (call) => (call.command === command ? treatment : undefined);

    expect(await clock.runUntilSettled(rejection(locks.forceRelease("x")))).toMatchObject({ code: "BACKEND" });
    network.treat = () => undefined;
    await clock.advance(5000);

    expect(lockKeys(store)).toEqual([]);
  });

  test("ignores the index that map passes", async () => {
    const { locks, store } = virtualLocks();
    await locks.acquire("a");

    expect(await Promise.all(["a", "free"].map(locks.forceRelease))).toEqual([true, false]);
    expect(lockKeys(store)).toEqual([]);
  });

  test("refuses a number in place of a holder", async () => {
    const { locks } = virtualLocks();
    const lease = await locks.acquire("seat", { owner: "82" });

    await expect(locks.forceRelease("seat", 81 as never)).rejects.toMatchObject({ code: "OPTIONS" });

    expect(await lease.verify()).toBe(true);
  });

  test("ignores the key that forEach passes", async () => {
    const { clock, locks, store } = virtualLocks();
    await locks.acquire(["a", "b"]);

    new Set(["a"]).forEach(locks.forceRelease);
    new Map([[{ owner: "key" }, "b"]]).forEach(locks.forceRelease);
    await clock.advance(0);

    expect(lockKeys(store)).toEqual([]);
  });

  test("is ended by close while it waits for a guarded transaction", async () => {
    const { clock, locks, network, rival } = virtualLocks();
    await rival.acquire("x");
    const refuses = new AdapterError("in a transaction", { kind: "blocked", definitive: true });
    network.treat = ({ command }) => (command === "force" ? { refuses } : undefined);
    const forcing = rejection(locks.forceRelease("x"));
    await clock.advance("20s");

    await clock.runUntilSettled(locks.close());

    expect(await clock.runUntilSettled(forcing)).toBeInstanceOf(LockClosedError);
  });
});

describe("a condition", () => {
  const FENCE = 1_800_000_000_000_000;

  test.each([{}, { owner: undefined }, { owner: "" }, { fence: "7" }, { token: "t" }, "me", FENCE])(
    "of %o is rejected instead of freeing any holder",
    async (holder) => {
      const { locks } = virtualLocks();
      const lease = await locks.acquire("x");

      expect(await rejection(locks.forceRelease("x", holder as never))).toMatchObject({ code: "OPTIONS" });
      expect(await lease.release()).toBe(true);
    },
  );

  test.each([["canceled"], [["x"]], [new Map()], [{}]])("still applies with a third argument %o", async (third) => {
    const { locks } = virtualLocks();
    const lease = await locks.acquire("x", { owner: "next" });

    expect(await Reflect.apply(locks.forceRelease, locks, ["x", { owner: "old" }, third])).toBe(false);
    expect(await lease.release()).toBe(true);
  });

  test.each([1, 2])("does not match a lock that only minHold keeps, with limit: %i", async (limit) => {
    const { locks } = virtualLocks();
    const lease = await locks.acquire("x", { owner: "me", minHold: "1m", limit });
    await lease.release();

    expect(await locks.forceRelease("x", { owner: "me" })).toBe(false);
    expect(await locks.forceRelease("x", { fence: lease.fence })).toBe(false);
    expect(await locks.query("x")).toMatchObject({ kept: true });
  });

  test("only matches by owner once a hold has outlived its fencing record", async () => {
    const { clock, locks } = virtualLocks();
    const lease = await locks.acquire("x", { owner: "job" });
    await lease.extend("2h");
    await clock.advance(76 * 60_000);

    expect((await locks.query("x")).holders).toMatchObject([{ owner: "job", fence: undefined }]);
    expect(await locks.forceRelease("x", { fence: lease.fence })).toBe(false);
    expect(await locks.forceRelease("x", { owner: "job" })).toBe(true);
  });

  test("only matches the 1000 holders that query lists", async () => {
    const { clock, locks } = virtualLocks({ mode: "shared" });
    await locks.acquire("x", { owner: "first" });
    await clock.advance(1);
    for (let index = 0; index < 1000; index++) await locks.acquire("x", { owner: "other" });

    const whileUnlisted = await locks.forceRelease("x", { owner: "first" });
    expect(await locks.forceRelease("x", { owner: "other" })).toBe(true);
    const onceListed = await locks.forceRelease("x", { owner: "first" });

    expect(whileUnlisted).toBe(false);
    expect(onceListed).toBe(true);
  });
});

describe("a permit that is freed by owner", () => {
  test.each([
    [0, "taken"],
    [60_000, "deleted"],
  ])("makes its request reject %i ms later, even if it is freed twice", async (ms, reason) => {
    const { clock, locks, rival, network, events } = virtualLocks({ limit: 2, ttl: "1h" });
    network.treat = ({ command, nth }) => ({ twice: command === "shared-release" && nth === 1 });
    await rival.acquire("x", { limit: 2, ttl: "1h" });

    const call = locks.request("x", { owner: "job" }, async () => {
      await locks.forceRelease("x", { owner: "job" });
      await clock.advance(ms);
      await rival.acquire("x", { limit: 2 });
    });

    expect(await rejection(call)).toMatchObject({ code: "LOST", reason });
    expect(events.map(({ type }) => type)).toEqual(["acquired", "lost"]);
  });

  test("after its holder released it still counts as released", async () => {
    const { clock, locks, rival, network } = virtualLocks({ limit: 2 });
    await rival.acquire("x", { limit: 2 });
    const lease = await locks.acquire("x", { owner: "job" });
    // The holder's release arrives between the query and the forced release, and is repeated after both.
    const treatments = [{ requestDelay: 10, ...LOST_REPLY }, { requestDelay: 20 }];
    network.treat = ({ command, nth }) => (command === "shared-release" ? treatments[nth - 1] : undefined);

    const calls = Promise.all([lease.release(), locks.forceRelease("x", { owner: "job" })]);

    expect(await clock.runUntilSettled(calls)).toEqual([true, true]);
  });
});

test("query, list and forceRelease work on a quorum whose maxTtl is below the default TTL", async () => {
  const locks = createLocks(quorum([memory(), memory(), memory()], { maxTtl: "20s" }));
  onTestFinished(() => locks.close());
  await locks.acquire("x", { ttl: "20s" });

  expect(await locks.query("x")).toMatchObject({ held: true });
  expect(await listFirst(locks)).toMatchObject({ value: { name: "x" } });
  expect(await locks.forceRelease("x")).toBe(true);
});
