// A waiting call outlasts an outage, and reports it to `onEvent` meanwhile.
import { describe, expect, test, vi } from "vitest";
import { createLocks, LockBackendError, type LockEvent, type Locks, LockTimeoutError } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { failsWith, rejection } from "../../support/outcome.ts";
import { DOWN, LOADING } from "../../support/virtual/faults-and-timing.ts";
import { commandsOf, listFirst, startStopwatch } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { BLACK_HOLE, LOST_REPLY, type Wire } from "../../support/virtual/wire.ts";

const FOREVER = { wait: Infinity, retry: () => 1000 };

const failuresIn = (events: LockEvent[]) =>
  events
    .filter(({ during }) => during === "acquire")
    .map(({ ms, retrying = false, repeated = false }) => ({ seconds: Math.round(ms / 1000), retrying, repeated }));

describe.each<[string, (locks: Locks) => Promise<unknown>]>([
  ["a lock", (locks) => locks.request("x", FOREVER, () => "done")],
  ["a shared lock", (locks) => locks.request("x", { ...FOREVER, mode: "shared" }, () => "done")],
  ["a multi-key lock", (locks) => locks.request(["x", "y"], FOREVER, () => "done")],
  ["a single-flight call", (locks) => singleFlight(locks, "x", { ...FOREVER, keep: "1m" }, () => "done")],
])("an endless wait for %s", (_, call) => {
  test("succeeds once the outage is over", async () => {
    const { clock, locks, network } = virtualLocks();
    network.treat = () => LOADING;
    const result = call(locks);
    await clock.advance("70s");

    network.treat = () => undefined;

    expect(await clock.runUntilSettled(result)).toBe("done");
  });

  test("reports the outage immediately, and then every 30 s", async () => {
    const { clock, locks, network, events } = virtualLocks();
    network.treat = () => LOADING;

    void call(locks);
    await clock.advance("70s");

    expect(failuresIn(events)).toEqual([
      { seconds: 0, retrying: true, repeated: false },
      { seconds: 30, retrying: true, repeated: true },
      { seconds: 60, retrying: true, repeated: true },
    ]);
    expect(events[0]?.error).toMatchObject({ code: "BACKEND", message: expect.stringContaining("LOADING") });
  });
});

test("a silent backend is reported after one command timeout, and on rejection", async () => {
  const { clock, locks, network, events } = virtualLocks({ commandTimeout: "5s" });
  network.treat = () => BLACK_HOLE;

  const error = await clock.runUntilSettled(rejection(locks.acquire("x", { wait: "20s" })));

  expect(failuresIn(events)).toEqual([
    { seconds: 5, retrying: true, repeated: false },
    { seconds: 20, retrying: false, repeated: true },
  ]);
  expect(events[1]?.error).toBe(error);
});

test("a flapping backend is reported at most every 30 s", async () => {
  const { clock, locks, rival, network, events } = virtualLocks();
  const held = await rival.acquire("x", { ttl: "1h" });
  const waiting = locks.acquire("x", FOREVER);

  for (const seconds of [0, 10, 100]) {
    await clock.advance(seconds * 1000 + 2000);
    network.treat = () => LOADING;
    await clock.advance(6000);
    network.treat = () => undefined;
  }
  await clock.advance(100_000);

  expect(failuresIn(events)).toMatchObject([{ repeated: false }, { repeated: false }]);

  await held.release();
  await clock.runUntilSettled(waiting);
});

test("a TTL that barely covers a round trip is reported while the call waits", async () => {
  const { clock, locks, network, events } = virtualLocks({ ttl: "100ms" });
  network.treat = () => ({ responseDelay: 98 });

  const waiting = rejection(locks.acquire("x", FOREVER));
  await clock.advance(1000);

  expect(events).toMatchObject([{ retrying: true, error: { message: expect.stringContaining("expired before") } }]);

  await clock.runUntilSettled(Promise.all([locks.close(), waiting]));
});

test.each([
  ["mentions an outage that lasted until the end", Infinity, true],
  ["does not mention an outage that is over", 3000, false],
])("a timeout %s", async (_, outageEndsAfter, isMentioned) => {
  const { clock, locks, rival, network } = virtualLocks();
  await rival.acquire("x");
  const elapsed = startStopwatch(clock);
  network.treat = () => (elapsed() > 1000 && elapsed() < outageEndsAfter ? LOADING : undefined);

  const { message } = await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire("x")));

  expect(message.includes("became unavailable")).toBe(isMentioned);
});

test("an adapter that throws synchronously is retried, and leaves no timer", async () => {
  const { clock, store } = virtualLocks();
  const send = vi.fn(store.eval).mockImplementationOnce(() => {
    throw new Error("connection refused");
  });
  const locks = createLocks({ set: store.set, eval: send }, { clock });

  expect(await clock.runUntilSettled(locks.request("x", () => "ran"))).toBe("ran");
  expect(clock.pending.count).toBe(0);
});

// A caller can always tell a held lock from a backend that is unavailable.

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
