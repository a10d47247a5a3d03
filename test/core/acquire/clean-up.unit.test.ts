// A call that fails may have been granted the lock without knowing it, so it releases its token in the background.
import { describe, expect, test } from "vitest";
import { AdapterError } from "../../../src/backend/adapter-error.ts";
import { createLocks } from "../../../src/index.ts";
import { failsWith, rejection } from "../../support/outcome.ts";
import { LOADING } from "../../support/virtual/faults-and-timing.ts";
import { lockEntry, startStopwatch, tokensOf, treatFirst } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { virtualQueue } from "../../support/virtual/queue.ts";
import {
  holdersOf,
  onlyForCommand,
  setTreatments,
  type VirtualQuorum,
  virtualQuorum,
} from "../../support/virtual/quorum.ts";
import { LOST_REPLY, type Treatment } from "../../support/virtual/wire.ts";

const SPENT: Treatment = { intercepted: ["spent", -1, "", "="] };

describe("an acquire whose response is lost", () => {
  test.each([true, false])("is retried with the same token, with fence: %s", async (fence) => {
    const { clock, locks, network } = virtualLocks({ fence, commandTimeout: "1s" });
    network.treat = treatFirst(LOST_REPLY);

    const lease = await clock.runUntilSettled(locks.acquire("x"));

    expect(new Set(tokensOf(network, "set", "acquire"))).toEqual(new Set([lease.token]));
  });

  test.each([true, false])("counts its TTL from the first grant, with fence: %s", async (fence) => {
    const { clock, locks, network, store } = virtualLocks({ fence, ttl: "30s", commandTimeout: "1s" });
    network.treat = treatFirst(LOST_REPLY);

    const lease = await clock.runUntilSettled(locks.acquire("x"));

    const { pttl } = lockEntry(store, "x")!;
    expect(pttl).toBeLessThan(29_100);
    expect(lease.remaining()).toBeLessThan(pttl);
  });
});

describe("a grant that arrives too late to use", () => {
  describe.each([
    ["a slow response", { responseDelay: 990 }, true],
    ["a slow request", { requestDelay: 990 }, true],
    ["a slow request and response", { requestDelay: 500, responseDelay: 490 }, true],
    ["a slow response without fencing", { responseDelay: 990 }, false],
  ])("after %s", (_, treatment, fence) => {
    async function acquireAfterLateGrant() {
      const { clock, locks, network, store } = virtualLocks({ ttl: "1s", fence });
      network.treat = treatFirst(treatment);
      const lease = await clock.runUntilSettled(locks.acquire("x"));
      await clock.advance(0);
      const [lateToken, ...laterTokens] = tokensOf(network, "set", "acquire");
      return { network, store, lease, lateToken, laterTokens };
    }

    test("is released", async () => {
      const { network, lateToken } = await acquireAfterLateGrant();

      expect(tokensOf(network, "release")).toEqual([lateToken]);
    });

    test("is requested again with a new token", async () => {
      const { lease, lateToken, laterTokens } = await acquireAfterLateGrant();

      expect(laterTokens).not.toContain(lateToken);
      expect(laterTokens).toContain(lease.token);
    });

    test("does not shorten the next lease", async () => {
      const { store, lease } = await acquireAfterLateGrant();

      expect(lease.held).toBe(true);
      expect(lockEntry(store, "x")).toMatchObject({ value: lease.token, pttl: 1000 });
    });
  });

  test("does not free the next lease if its release is delayed", async () => {
    const { clock, locks, network } = virtualLocks({ ttl: "1s" });
    network.treat = ({ command, nth }) => {
      if (command === "release") return { requestDelay: 700 };
      return command === "acquire" && nth === 1 ? { responseDelay: 990 } : undefined;
    };

    const lease = await clock.runUntilSettled(locks.acquire("x", { retry: () => 100 }));
    await clock.advance(800);

    expect(network.sent("release")).toBe(1);
    expect(lease.held).toBe(true);
    expect(await lease.verify()).toBe(true);
  });

  test("is released every time, until the wait fails", async () => {
    const { clock, locks, network, store } = virtualLocks({ ttl: "1s" });
    network.treat = ({ command }) => (command === "acquire" ? { responseDelay: 990 } : undefined);

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x", { wait: "5s" })));
    await clock.advance(0);

    expect(new Set(tokensOf(network, "release"))).toEqual(new Set(tokensOf(network, "acquire")));
    expect(lockKeys(store)).toEqual([]);
  });

  test("is released by tryAcquire, which fails", async () => {
    const { clock, locks, network, store } = virtualLocks({ ttl: "1s" });
    network.treat = treatFirst({ responseDelay: 995 });

    await clock.runUntilSettled(failsWith("BACKEND", locks.tryAcquire("x")));

    expect(lockKeys(store)).toEqual([]);
  });
});

describe("a request that arrives after its cleanup", () => {
  test("locks nothing", async () => {
    const { clock, locks, network, store } = virtualLocks();
    // A late response would trigger a second cleanup.
    network.treat = ({ command }) => (command === "acquire" ? { ...LOST_REPLY, requestDelay: 20_000 } : undefined);

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x", { wait: "1s" })));
    // The request has arrived by then, and a lock that it acquired would not have expired.
    await clock.advance("20s");

    expect(network.sent("acquire")).toBeGreaterThanOrEqual(1);
    expect(lockKeys(store)).toEqual([]);
  });

  test("leaves no queue entry", async () => {
    const { clock, store, network } = virtualLocks();
    const locks = createLocks({ ...store, ...network, sharesProcess: true }, { clock, fence: false });
    await locks.acquire("x");
    // A cleanup can overtake a request whose script has to be loaded first.
    network.treat = ({ command }) => ({ requestDelay: command === "queue-acquire" ? 100 : 0 });

    // More callers than the record has room for.
    const calls = Array.from({ length: 20 }, () => locks.acquire("x", { wait: 50 }));
    await clock.runUntilSettled(Promise.allSettled(calls));
    await clock.advance(100);

    expect(network.sent("queue-acquire")).toBe(20);
    expect((await locks.query("x")).waiting).toBeUndefined();
  });
});

describe("a token that the backend reports as spent", () => {
  test("is replaced immediately", async () => {
    const { clock, locks, network } = virtualLocks();
    network.treat = treatFirst(SPENT);
    const elapsed = startStopwatch(clock);

    const lease = await locks.acquire("x");

    const [spentToken, nextToken] = tokensOf(network, "acquire");
    expect(nextToken).not.toBe(spentToken);
    expect(lease.token).toBe(nextToken);
    expect(elapsed()).toBe(0);
  });

  test("does not cause endless retries", async () => {
    const { clock, locks, network } = virtualLocks();
    network.treat = () => ({ ...SPENT, responseDelay: 1 });

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x", { wait: "1s", maxAttempts: 20 })));

    expect(network.sent("acquire")).toBeLessThanOrEqual(20);
  });
});

const ENOUGH = new Error("not wanted any more");

// These waiters use pub/sub, because a polling waiter's entry is removed even by a cleanup that has no queue address.
describe("after an overloaded backend has refused a request, a waiter leaves the queue", () => {
  const OVERLOADED = { refuses: new AdapterError("overloaded", { definitive: true, retryAfter: 100 }) };

  test("if an earlier request had queued it", async () => {
    const all = await virtualQueue("listening");
    await all.process().locks.acquire("x");
    const { locks, network } = all.process();
    network.treat = ({ command, nth }) => (command === "queue-acquire" && nth > 1 ? OVERLOADED : undefined);
    const waiting = failsWith("TIMEOUT", locks.acquire("x", { wait: "1s" }));
    await all.clock.advance(100);
    expect(all.queued()).toHaveLength(1);

    expect((await all.clock.runUntilSettled(waiting)).cause).toMatchObject({ code: "BACKEND" });
    await all.clock.advance(0);
    expect(all.queued()).toEqual([]);
  });

  test("if it is aborted while its retry is in flight", async () => {
    const all = await virtualQueue("listening");
    await all.process().locks.acquire("x");
    const { locks, network } = all.process();
    network.treat = ({ command, nth }) => {
      if (command !== "queue-acquire") return undefined;
      return nth === 1 ? OVERLOADED : LOST_REPLY;
    };
    const controller = new AbortController();
    const waiting = rejection(locks.acquire("x", { signal: controller.signal }));
    await all.clock.advance(500);
    expect(all.queued()).toHaveLength(1);

    controller.abort(ENOUGH);
    expect(await waiting).toBe(ENOUGH);
    await all.clock.advance(0);
    expect(all.queued()).toEqual([]);
  });
});

const given = ({ wires }: Pick<VirtualQuorum, "wires">) => wires.map((wire) => wire.sent("quorum-release"));

test("an abort that coincides with the deciding vote sends each server only one release", async () => {
  const controller = new AbortController();
  // The second server's failure both emits the event and decides the attempt, because it counts toward a kept lock.
  const all = virtualQuorum({ onEvent: ({ error }) => controller.abort(error) });
  await all.rival.request("x", { minHold: "1m" }, () => {});
  setTreatments(
    all,
    undefined,
    onlyForCommand("quorum-acquire", { ...LOADING, requestDelay: 10 }),
    onlyForCommand("quorum-acquire", { requestDelay: 50 }),
  );
  const error = await all.clock.runUntilSettled(rejection(all.locks.acquire("x", { signal: controller.signal })));
  expect(error).toBe(controller.signal.reason);
  await all.clock.advance(5000);
  expect(given(all)).toEqual([1, 1, 1]);
});

test("an abort that coincides with the deciding vote still releases a partial grant", async () => {
  const controller = new AbortController();
  const all = virtualQuorum({ onEvent: ({ error }) => controller.abort(error) });
  await all.members[0]?.set("lock:x", "foreign", { nx: true, px: 600_000 });
  setTreatments(all, undefined, onlyForCommand("quorum-acquire", { ...LOADING, requestDelay: 10 }));

  await all.clock.runUntilSettled(rejection(all.locks.acquire("x", { signal: controller.signal })));
  await all.clock.advance(1);

  expect(holdersOf(all)).toEqual(["foreign", "", ""]);
});
