// A release that has not succeeded after one commandTimeout continues after its call has returned.
import { describe, expect, test } from "vitest";
import { singleFlight } from "../../src/single-flight.ts";
import { DOWN } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { virtualQueue } from "../support/virtual/queue.ts";
import { BLACK_HOLE, LOST_REPLY, type Wire } from "../support/virtual/wire.ts";
import { startStopwatch } from "./fixtures.ts";

describe.each([
  ["30s", "hangs", BLACK_HOLE],
  ["30s", "refuses connections", DOWN],
  ["24h", "hangs", BLACK_HOLE],
  ["24h", "refuses connections", DOWN],
])("with a TTL of %s, if Redis %s during the release", (ttl, _, treatment) => {
  async function requestIntoOutage() {
    const { clock, locks, store, network } = virtualLocks({ commandTimeout: "2s" });
    const elapsed = startStopwatch(clock);
    const call = locks.request("x", { ttl }, async () => {
      network.treat = () => treatment;
      return "receipt";
    });
    return { clock, store, network, elapsed, result: await clock.runUntilSettled(call) };
  }

  test("request returns its result after one commandTimeout", async () => {
    const { result, elapsed } = await requestIntoOutage();

    expect(result).toBe("receipt");
    expect(elapsed()).toBe(2000);
  });

  test("the release does not keep the process alive", async () => {
    const { clock, store } = await requestIntoOutage();

    await clock.advance("10s");

    expect(lockKeys(store)).toEqual(["lock:x"]);
    expect(clock.pending.referenced).toBe(0);
  });

  test("the lock is released once Redis is back", async () => {
    const { clock, store, network } = await requestIntoOutage();
    await clock.advance("10s");

    network.treat = () => undefined;
    await clock.advance("10s");

    expect(lockKeys(store)).toEqual([]);
    expect(clock.pending.count).toBe(0);
  });
});

describe("if Redis refuses to store a single-flight result", () => {
  const refuses = Object.assign(new Error("ERR max request size exceeded"), { definitive: true });
  const refuseResult: Wire["treat"] = ({ command }) => (command === "result-release" ? { refuses } : undefined);

  test("the call still returns it and releases the lock", async () => {
    const { locks, network, store } = virtualLocks();
    network.treat = refuseResult;

    const result = await singleFlight(locks, "x", { keep: "1m" }, () => "report");

    expect(result).toBe("report");
    expect(lockKeys(store)).toEqual([]);
  });

  test("a failed event says why", async () => {
    const { locks, network, events } = virtualLocks();
    network.treat = refuseResult;

    await singleFlight(locks, "x", { keep: "1m" }, () => "report");

    const message = expect.stringMatching(/^Could not store the result of "x" on Redis: ERR max request size exceeded/);
    expect(events).toMatchObject([{ type: "acquired" }, { type: "failed", error: { message } }, { type: "released" }]);
  });
});

test("with pub/sub and fence: false, a release returns true after a lost response", async () => {
  const { clock, process } = await virtualQueue("shared subscription", { fair: undefined, fence: false });
  const { locks, network } = process();
  const lease = await locks.acquire("x");
  network.treat = ({ command, nth }) => (command === "queue-release" && nth === 1 ? LOST_REPLY : undefined);

  const released = await clock.runUntilSettled(lease.release());

  expect(released).toBe(true);
  expect(network.sent("queue-release")).toBe(2);
});
