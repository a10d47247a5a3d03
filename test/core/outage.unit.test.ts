// A waiting call outlasts an outage, and reports it to `onEvent` meanwhile.
import { describe, expect, test, vi } from "vitest";
import { createLocks, type LockEvent, type Locks } from "../../src/index.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { LOADING } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";
import { startStopwatch } from "./fixtures.ts";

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
