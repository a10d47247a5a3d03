// If an outage leads to a loss or a timeout, the error's `cause` is the last failure.
import { describe, expect, test } from "vitest";
import type { Locks } from "../../src/index.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { DOWN, LOADING, sleep } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import type { Treatment } from "../support/virtual/wire.ts";
import { eventsOf } from "./fixtures.ts";

const LOADING_ERROR = { code: "BACKEND", message: expect.stringContaining("LOADING") };

describe("a loss", () => {
  test.each<[string, (locks: Locks, work: () => Promise<void>) => Promise<unknown>]>([
    ["request", (locks, work) => locks.request("x", work)],
    ["a multi-key request", (locks, work) => locks.request(["x", "y"], work)],
    ["singleFlight", (locks, work) => singleFlight(locks, "x", { keep: 0 }, work)],
  ])("in %s has the last failed renewal as its cause", async (_, call) => {
    const { clock, locks, network, events } = virtualLocks({ ttl: "9s", commandTimeout: "1s" });
    async function work(): Promise<void> {
      network.treat = () => DOWN;
      await sleep(clock, 4000);
      network.treat = () => LOADING;
      await sleep(clock, 6000);
    }

    const error = await clock.runUntilSettled(rejection(call(locks, work)));

    const expected = { code: "LOST", reason: "unreachable", cause: LOADING_ERROR };
    expect(error).toMatchObject(expected);
    expect(eventsOf(events, "lost")[0]?.error).toMatchObject(expected);
  });

  test("has no cause if a later renewal succeeded", async () => {
    const { clock, locks, network, rival } = virtualLocks({ ttl: "9s" });
    const { signal } = await locks.acquire("x", { renew: true });
    network.treat = () => DOWN;
    await clock.advance(4000);
    network.treat = () => undefined;
    await clock.advance(1000);

    await rival.forceRelease("x");
    await clock.advance(3000);

    expect(signal.reason).toMatchObject({ reason: "taken" });
    expect(signal.reason).not.toHaveProperty("cause");
  });
});

describe("a timeout", () => {
  /** Waits for a held lock during an outage. The last quarter of the wait gets `finalTreatment`. */
  async function timeOutAfterOutage(finalTreatment: Treatment): Promise<Error> {
    const { clock, locks, network, rival } = virtualLocks({ wait: "10s" });
    await rival.acquire("x");
    const error = failsWith("TIMEOUT", locks.acquire("x"));
    for (const treatment of [DOWN, LOADING, finalTreatment]) {
      await clock.advance(2500);
      network.treat = () => treatment;
    }
    return clock.runUntilSettled(error);
  }

  test("has the last failure as its cause", async () => {
    const { cause } = await timeOutAfterOutage(LOADING);

    expect(cause).toMatchObject(LOADING_ERROR);
  });

  test("has no cause if the backend recovered", async () => {
    const { cause } = await timeOutAfterOutage({});

    expect(cause).toBeUndefined();
  });

  test("has a refusal in its last millisecond as its cause", async () => {
    const { clock, locks, network, rival } = virtualLocks({ wait: 1000 });
    await rival.acquire("x");
    const refusedAt = clock.monotonic() + 999.5;
    network.treat = ({ nth, at }) => (nth === 2 ? { ...LOADING, requestDelay: refusedAt - at } : undefined);

    const error = await clock.runUntilSettled(rejection(locks.acquire("x")));

    expect(error).toMatchObject({ code: "TIMEOUT", cause: LOADING_ERROR });
  });
});
