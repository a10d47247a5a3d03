// What a call costs, and what it gets, when responses take longer than commandTimeout.
import { describe, expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { AdapterError } from "../../../src/backend/adapter-error.ts";
import { createLocks } from "../../../src/index.ts";
import { faulty } from "../../../src/testing.ts";
import { failsWith, outcome } from "../../support/outcome.ts";
import { treatFirst } from "../../support/virtual/inspect.ts";
import { lockKeys } from "../../support/virtual/locks.ts";
import { createTimedLocks } from "../../support/virtual/timed-locks.ts";
import { BLACK_HOLE, LOST_REPLY } from "../../support/virtual/wire.ts";

describe.each([
  [undefined, 3],
  ["single", 2],
] as const)("with connection: %s", (connection, requests) => {
  test.each([7000, 12_000, 25_000, 60_000])(`a call costs ${requests} requests if each takes %i ms`, async (ms) => {
    const { clock, locks, network } = createTimedLocks(connection);
    network.treat = () => ({ requestDelay: ms });

    const call = outcome(locks.request("x", () => "ran"));
    await clock.advance(ms + 210_001);

    expect(network.calls).toHaveLength(requests);
    expect(await call).toMatchObject(ms < 10_000 ? { value: "ran" } : { error: { code: "BACKEND" } });
    expect(clock.pending.count).toBe(0);
  });

  test.each([7000, 12_000, 25_000, 60_000])(
    "a call frees its lock promptly if each request takes %i ms",
    async (ms) => {
      const { clock, locks, network, store } = createTimedLocks(connection);
      network.treat = () => ({ requestDelay: ms });

      void outcome(locks.request("x", () => "ran"));
      await clock.advance(ms + 10_001);

      expect(lockKeys(store)).toEqual([]);
    },
  );

  test("a late grant counts from when it was requested", async () => {
    const { clock, locks, network, elapsed } = createTimedLocks(connection);
    network.treat = () => ({ responseDelay: 7000 });

    const lease = await clock.runUntilSettled(locks.acquire("x"));

    expect(elapsed()).toBe(7000);
    expect(lease.remaining()).toBe(22_698);
  });

  test("a lease that is not renewed gets most of its TTL after a long stall", async () => {
    const { clock, locks, network, elapsed } = createTimedLocks(connection, { wait: "1m" });
    network.treat = () => ({ requestDelay: 28_000 - elapsed() });

    const lease = await clock.runUntilSettled(locks.acquire("x"));

    expect(lease.remaining()).toBeGreaterThan(19_000);
  });

  test.each([21_000, 29_500])("a lease has time for a renewal after a stall of %i ms", async (stall) => {
    const { clock, locks, network, elapsed } = createTimedLocks(connection, { wait: "1m", renew: true });
    network.treat = () => ({ requestDelay: stall - elapsed() });

    const lease = await clock.runUntilSettled(locks.acquire("x"));

    expect(lease.remaining()).toBeGreaterThan(9000);
  });

  test("a timely grant that leaves no time for a renewal is requested again", async () => {
    const { clock, locks, network, elapsed } = createTimedLocks(connection, { ttl: "5s", wait: "1m", renew: true });
    network.treat = () => ({ responseDelay: 4800 - elapsed() });

    const lease = await clock.runUntilSettled(locks.acquire("x"));

    expect(lease.remaining()).toBeGreaterThan(4000);
  });

  test("a stall is reported after one command timeout, and then every 30 seconds", async () => {
    const { clock, locks, network, events } = createTimedLocks(connection, { wait: "70s", ttl: "1h" });
    network.treat = () => BLACK_HOLE;

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x")));

    expect(events.map(({ ms }) => ms)).toEqual([5000, 35_000, 65_000, 70_000]);
  });

  test.each([{ wait: 0 }, { maxAttempts: 1 }])("a single attempt (%o) takes one command timeout", async (options) => {
    const { clock, locks, network, elapsed } = createTimedLocks(connection, options);
    network.treat = () => BLACK_HOLE;

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x")));

    expect(elapsed()).toBe(5000);
  });

  test("request waits one command timeout for its release", async () => {
    const { clock, locks, network, elapsed } = createTimedLocks(connection);
    network.treat = ({ command }) => (command === "release" ? BLACK_HOLE : undefined);

    await clock.runUntilSettled(locks.request("x", () => {}));

    expect(elapsed()).toBe(5000);
  });

  test("an overdue release does not keep the process alive", async () => {
    const { clock, locks, network } = createTimedLocks(connection);
    network.treat = ({ command }) => (command === "release" ? BLACK_HOLE : undefined);

    await clock.runUntilSettled(locks.request("x", () => {}));
    await clock.advance(200);

    expect(clock.pending.referenced).toBe(0);
  });
});

describe("an unanswered request", () => {
  test.each([
    [undefined, [0, 5, 35]],
    ["single", [0, 30]],
    ["pool", [0, 5, 10, 15, 20, 25, 30, 35]],
  ] as const)("with connection: %s is sent after %j seconds", async (connection, seconds) => {
    const { clock, locks, network, secondsOf } = createTimedLocks(connection, { wait: "40s", ttl: "1h" });
    network.treat = () => BLACK_HOLE;

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x")));

    expect(secondsOf("acquire")).toEqual(seconds);
  });

  test("is still repeated through faulty(), which can lose one", () => {
    expect(faulty({ ...memory(), connection: "single" }).connection).toBeUndefined();
  });

  test("that was lost costs the lease no time", async () => {
    const { clock, locks, network } = createTimedLocks();
    network.treat = treatFirst(BLACK_HOLE);

    const lease = await clock.runUntilSettled(locks.acquire("x"));

    expect(lease.remaining()).toBe(29_698);
  });

  test("to acquire leaves a lost release its early repeat", async () => {
    const { clock, locks, network, secondsOf } = createTimedLocks();
    network.treat = ({ nth }) => (nth === 1 ? BLACK_HOLE : undefined);
    const lease = await clock.runUntilSettled(locks.acquire("x"));

    const released = await clock.runUntilSettled(lease.release());

    expect(released).toBe(true);
    expect(secondsOf("release")).toEqual([5, 10]);
  });

  test("is not repeated beyond maxAttempts if it is a SET, which needs a second request", async () => {
    const { clock, locks, rival, network } = createTimedLocks(undefined, { fence: false, maxAttempts: 2 });
    await rival.acquire("x");
    network.treat = ({ command, nth }) => (command === "set" && nth === 1 ? BLACK_HOLE : undefined);

    await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire("x")));

    expect(network.sent("set") + network.sent("acquire")).toBe(2);
  });

  test("to renew leaves a lost release its early repeat", async () => {
    const { clock, locks, network, secondsOf } = createTimedLocks();
    const lease = await locks.acquire("x", { renew: true });
    network.treat = ({ nth }) => (nth === 1 ? BLACK_HOLE : undefined);
    await clock.advance(14_000);

    expect(await clock.runUntilSettled(lease.release())).toBe(true);
    expect(secondsOf("release")).toEqual([15, 19]);
  });

  test("that fails later does not fail its repeat", async () => {
    const { clock, locks, network } = createTimedLocks();
    network.treat = ({ nth }) =>
      nth === 1 ? { requestDelay: 6000, refuses: new Error("ECONNRESET") } : { requestDelay: 2000 };

    await clock.runUntilSettled(locks.acquire("x"));

    expect(network.calls).toHaveLength(2);
  });

  test("is cleaned up if the original finds the lock held and the repeat is granted", async () => {
    const { clock, locks, rival, network, store } = createTimedLocks(undefined, { fence: false, maxAttempts: 3 });
    await rival.acquire("x", { ttl: "2s" });
    const treatments = [{ responseDelay: 6000 }, LOST_REPLY];
    network.treat = ({ command, nth }) => (command === "acquire" ? treatments[nth - 1] : undefined);

    await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire("x")));
    await clock.advance(0);

    expect(lockKeys(store)).toEqual([]);
  });

  test("is cleaned up again, once, if both copies arrive after the cleanup", async () => {
    const { clock, locks, network, store, elapsed, secondsOf } = createTimedLocks(undefined, { fence: false });
    network.treat = ({ command }) => ({ requestDelay: command === "release" ? 10 : 15_000 - elapsed() });

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x")));
    await clock.advance(6000);

    expect(secondsOf("release")).toEqual([10, 15]);
    expect(lockKeys(store)).toEqual([]);
  });
});

describe("a grant that arrives after its cleanup has given up", () => {
  const refuses = new Error("ECONNREFUSED");

  test.each([
    ["was refused", { refuses }],
    ["failed late", { requestDelay: 35_000, refuses }],
    ["overtook it and responded late", { responseDelay: 35_000 }],
  ])("is released if the cleanup %s", async (_, cleanupTreatment) => {
    const { clock, locks, network, store, elapsed } = createTimedLocks("single", { fence: false });
    network.treat = ({ command }) => {
      if (command !== "release") return { requestDelay: 50_000 };
      return elapsed() < 50_000 ? cleanupTreatment : undefined;
    };

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x")));
    await clock.advance(41_000);

    expect(lockKeys(store)).toEqual([]);
  });

  test("costs no request if the adapter only stopped waiting for the cleanup", async () => {
    const { clock, locks, network, secondsOf } = createTimedLocks("single");
    const aborted = { responseDelay: 5000, throws: new AdapterError("aborted", { kind: "unanswered" }) };
    network.treat = ({ command }) => (command === "release" ? aborted : { responseDelay: 50_000 });

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x")));
    await clock.advance(100_000);

    expect(secondsOf("release").at(-1)).toBeLessThan(40);
  });

  test("starts one cleanup for both copies of its request while the outage lasts", async () => {
    const { clock, locks, network, events } = createTimedLocks();
    network.treat = ({ command }) => (command === "release" ? { refuses } : { responseDelay: 50_000 });

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x")));
    await clock.advance(200_000);

    expect(events.filter(({ during }) => during === "clean-up")).toHaveLength(2);
    expect(clock.pending.count).toBe(0);
  });
});

test("a late release does not shorten the lease of the next waiter in its process", async () => {
  const { clock, network, store } = createTimedLocks();
  const locks = createLocks({ ...store, eval: network.eval, sharesProcess: true, connection: "single" }, { clock });
  const first = await locks.acquire("x");
  const second = locks.acquire("x", { wait: "1m" });
  await clock.advance(100);

  network.treat = ({ command }) => (command === "queue-release" ? { requestDelay: 25_500 } : undefined);
  const [lease] = await clock.runUntilSettled(Promise.all([second, first.release()]));

  expect(lease.remaining()).toBe(29_698);
});

test("a response that missed a short wait repeats the cleanup that overtook it", async () => {
  const { clock, locks, network, store } = createTimedLocks(undefined, { fence: false, wait: 50 });
  network.treat = ({ command }) => (command === "release" ? { responseDelay: 100 } : { requestDelay: 100 });

  await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x")));
  await clock.advance(1000);

  expect(lockKeys(store)).toEqual([]);
});

test("a wait ends immediately if an overloaded backend's delay would outlast it", async () => {
  const { clock, locks, network, elapsed } = createTimedLocks(undefined, { wait: 500 });
  const refuses = new AdapterError("overloaded", { definitive: true, retryAfter: 1000 });
  network.treat = ({ nth }) => (nth === 1 ? { refuses } : undefined);

  await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x")));

  expect(elapsed()).toBe(0);
  expect(network.sent("acquire")).toBe(1);
});

test.each([{}, "replica", "constructor"])("an adapter's own member called connection is ignored: %o", async (own) => {
  const [usual, custom] = [createTimedLocks(), createTimedLocks(own as never)];

  for (const { clock, locks, network } of [usual, custom]) {
    network.treat = () => BLACK_HOLE;
    const { message } = await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x", { wait: "1m" })));
    expect(message).toContain("did not respond");
  }

  expect(custom.secondsOf("acquire")).toEqual(usual.secondsOf("acquire"));
});
