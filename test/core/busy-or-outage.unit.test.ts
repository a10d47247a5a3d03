// A caller can always tell a held lock from a backend that is unavailable.
import { describe, expect, test } from "vitest";
import { LockBackendError, LockTimeoutError } from "../../src/index.ts";
import { rejection } from "../support/outcome.ts";
import { DOWN, LOADING } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { LOST_REPLY, type Wire } from "../support/virtual/wire.ts";
import { commandsOf, listFirst, startStopwatch } from "./fixtures.ts";

describe("tryAcquire", () => {
  test("returns null immediately if the lock is held", async () => {
    const { clock, locks, rival } = virtualLocks();
    await rival.acquire("x");
    const elapsed = startStopwatch(clock);

    const lease = await locks.tryAcquire("x");

    expect(lease).toBeNull();
    expect(elapsed()).toBe(0);
  });

  test("only costs one request if the lock is held", async () => {
    const { clock, locks, rival, network } = virtualLocks();
    await rival.acquire("x");

    await locks.tryAcquire("x");
    await clock.advance(0);

    expect(commandsOf(network)).toEqual(["acquire"]);
    expect(clock.pending.referenced).toBe(0);
  });

  // A refused connection needs a cleanup, because the client may have sent the command earlier and lost the response.
  describe.each([
    ["the server is down", DOWN, ["acquire", "release"]],
    ["the server is not ready", LOADING, ["acquire"]],
    ["the connection drops", { throws: new Error("socket hang up") }, ["acquire", "release"]],
    ["the response is lost", LOST_REPLY, ["acquire", "release"]],
  ])("when %s", (_, treatment, commands) => {
    const failAcquire: Wire["treat"] = ({ command }) => (command === "acquire" ? treatment : undefined);

    test("rejects with a backend error", async () => {
      const { clock, locks, network } = virtualLocks();
      network.treat = failAcquire;

      const error = await clock.runUntilSettled(rejection(locks.tryAcquire("x")));

      expect(error).toBeInstanceOf(LockBackendError);
    });

    test("leaves nothing behind", async () => {
      const { clock, locks, network, store } = virtualLocks();
      network.treat = failAcquire;

      await clock.runUntilSettled(rejection(locks.tryAcquire("x")));
      await clock.advance(0);

      expect(commandsOf(network)).toEqual(commands);
      expect(lockKeys(store)).toEqual([]);
      expect(clock.pending.count).toBe(0);
    });
  });
});

describe("a wait that ends without the lock", () => {
  test("is a backend error if Redis never responded", async () => {
    const { clock, locks, network } = virtualLocks();
    network.treat = () => DOWN;

    const error = await clock.runUntilSettled(rejection(locks.acquire("x")));

    expect(error).toBeInstanceOf(LockBackendError);
    expect(network.sent("acquire")).toBeGreaterThan(5);
  });

  test.each([
    ["before", 1],
    ["after", 6],
  ])("is a timeout if Redis reported a holder %s an outage", async (_, answeredAttempt) => {
    const { clock, locks, rival, network } = virtualLocks();
    await rival.acquire("x", { owner: "job 7" });
    network.treat = ({ command, nth }) => (command === "acquire" && nth !== answeredAttempt ? DOWN : undefined);
    const elapsed = startStopwatch(clock);

    const error = await clock.runUntilSettled(rejection(locks.acquire("x")));

    expect(error).toBeInstanceOf(LockTimeoutError);
    expect(error).toMatchObject({
      code: "TIMEOUT",
      lockName: "x",
      holder: "job 7",
      attempts: network.sent("acquire"),
      waited: Math.round(elapsed()),
    });
  });
});

describe("a wait that is shorter than a round trip", () => {
  const SLOW = { requestDelay: 300, responseDelay: 300 };

  test("is a backend error that says so", async () => {
    const { clock, locks, rival, network } = virtualLocks();
    await rival.acquire("x");
    network.treat = () => SLOW;

    const error = await clock.runUntilSettled(rejection(locks.acquire("x", { wait: 500 })));

    expect(error).toMatchObject({ code: "BACKEND", message: expect.stringContaining("too short for a round trip") });
  });

  test("is a timeout if an earlier response reported a holder", async () => {
    const { clock, locks, rival, network } = virtualLocks();
    await rival.acquire("x", { owner: "job 7" });
    network.treat = ({ nth }) => (nth > 1 ? SLOW : undefined);

    const error = await clock.runUntilSettled(rejection(locks.acquire("x", { wait: 500 })));

    expect(error).toMatchObject({ code: "TIMEOUT", holder: "job 7", attempts: 2 });
  });
});

test.each(["NOSCRIPT No matching script. Please use EVAL.", "READONLY You can't write against a read only replica."])(
  "a transient error is retried: %s",
  async (message) => {
    const { clock, locks, network } = virtualLocks();
    network.treat = ({ nth }) => (nth <= 3 ? { refuses: new Error(message) } : undefined);

    const lease = await clock.runUntilSettled(locks.acquire("x"));

    expect(lease.held).toBe(true);
    expect(network.calls).toHaveLength(4);
  },
);

test.each([
  ...["", "0", "-1", "1.5", "9007199254740993"].map((fence) => [["granted", 30_000, fence, "="]]),
  ...["soon", null, 1.5, -1].map((left) => [["granted", left, "1", "="]]),
])("a malformed response does not grant the lock: %j", async (replacementReply) => {
  const { clock, locks, network, store } = virtualLocks();
  network.treat = ({ command }) => (command === "acquire" ? { replacementReply } : undefined);

  expect(await rejection(locks.tryAcquire("x"))).toMatchObject({ code: "BACKEND" });
  await clock.advance(0);

  expect(network.sent("release")).toBe(1);
  expect(lockKeys(store)).toEqual([]);
});

test.each([["<html>502</html>"], [[]], [["0", "=lock:x"]], [[["=0"]]], [null]])(
  "list() retries a malformed page, and then rejects: %j",
  async (replacementReply) => {
    const { clock, locks, network } = virtualLocks();
    network.treat = ({ command }) => (command === "scan" ? { replacementReply } : undefined);

    const error = await clock.runUntilSettled(rejection(listFirst(locks)));

    expect(error).toMatchObject({ code: "BACKEND" });
    expect(network.sent("scan")).toBeGreaterThan(1);
  },
);
