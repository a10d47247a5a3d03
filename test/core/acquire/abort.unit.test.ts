// The `signal` option cancels the wait for a lock.
import { getEventListeners } from "node:events";
import { describe, expect, test } from "vitest";
import { rejection } from "../../support/outcome.ts";
import { commandsOf, recordWaitUntil, startStopwatch, tokensOf } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { BLACK_HOLE, LOST_REPLY } from "../../support/virtual/wire.ts";

const REASON = { why: "the user left" };

const listenersOf = (signal: AbortSignal): unknown[] => getEventListeners(signal, "abort");

describe("an abort between attempts", () => {
  async function abortBetweenAttempts() {
    const { clock, locks, rival, network, store } = virtualLocks();
    const holder = await rival.acquire("x");
    const controller = new AbortController();
    const error = rejection(locks.acquire("x", { signal: controller.signal, retry: () => 5000 }));
    await clock.advance("1s");
    controller.abort(REASON);
    return { clock, network, store, holder, error, signal: controller.signal, sinceAbort: startStopwatch(clock) };
  }

  test("rejects immediately with the signal's reason", async () => {
    const { error, sinceAbort } = await abortBetweenAttempts();

    expect(await error).toBe(REASON);
    expect(sinceAbort()).toBe(0);
  });

  test("releases the waiter's token", async () => {
    const { clock, network } = await abortBetweenAttempts();

    await clock.advance(0);

    expect(commandsOf(network)).toEqual(["acquire", "release"]);
    expect(tokensOf(network, "release")).toEqual(tokensOf(network, "acquire"));
  });

  test("leaves no listener, and does not keep the process alive", async () => {
    const { clock, signal } = await abortBetweenAttempts();

    await clock.advance(0);

    expect(listenersOf(signal)).toEqual([]);
    expect(clock.pending.referenced).toBe(0);
  });

  test("does not acquire the lock once it is free", async () => {
    const { clock, store, holder } = await abortBetweenAttempts();
    await clock.advance(0);

    await holder.release();
    // Past the next attempt, but within the TTL of a lock that it would acquire.
    await clock.advance("10s");

    expect(lockKeys(store)).toEqual([]);
    expect(clock.pending.count).toBe(0);
  });
});

// A response that arrives after the cleanup triggers a second one.
describe.each([
  ["its response is on its way", { responseDelay: 1000 }, ["acquire", "release", "release"]],
  ["its response is lost", LOST_REPLY, ["acquire", "release"]],
  ["its request is on its way", { requestDelay: 1000 }, ["acquire", "release", "release"]],
])("an abort of an attempt while %s", (_, treatment, commands) => {
  async function abortDuringAttempt() {
    const { promises, waitUntil } = recordWaitUntil();
    const { clock, locks, network, store } = virtualLocks({ waitUntil });
    network.treat = ({ command }) => (command === "acquire" ? treatment : undefined);
    const controller = new AbortController();
    const error = rejection(locks.acquire("x", { signal: controller.signal }));
    await clock.advance(500);
    controller.abort(REASON);
    return { clock, network, store, promises, error, signal: controller.signal, sinceAbort: startStopwatch(clock) };
  }

  test("rejects immediately with the signal's reason", async () => {
    const { error, sinceAbort } = await abortDuringAttempt();

    expect(await error).toBe(REASON);
    expect(sinceAbort()).toBe(0);
  });

  test("passes its cleanup to waitUntil", async () => {
    const { error, promises } = await abortDuringAttempt();

    await error;

    // The first one is the wait's.
    expect(promises).toHaveLength(2);
  });

  test("leaves nothing behind", async () => {
    const { clock, network, store, signal } = await abortDuringAttempt();

    await clock.advance("2s");
    expect(lockKeys(store)).toEqual([]);

    await clock.advance("30s");
    expect(commandsOf(network)).toEqual(commands);
    expect(clock.pending.count).toBe(0);
    expect(listenersOf(signal)).toEqual([]);
  });
});

test("an abort has no effect once the lock is acquired", async () => {
  const { clock, locks } = virtualLocks();
  const controller = new AbortController();
  const lease = await locks.acquire("x", { signal: controller.signal });

  controller.abort(REASON);
  await clock.advance("1s");

  expect(lease.held).toBe(true);
  expect(lease.signal.aborted).toBe(false);
});

describe("a signal that never aborts", () => {
  test("does not affect request", async () => {
    const { locks } = virtualLocks();
    const { signal } = new AbortController();

    const result = await locks.request("x", { signal }, () => "done");

    expect(result).toBe("done");
  });

  test("has no listener once the lock is acquired", async () => {
    const { locks } = virtualLocks();
    const { signal } = new AbortController();

    await locks.acquire("x", { signal });

    expect(listenersOf(signal)).toEqual([]);
  });

  test("has no listener after a thousand timeouts", async () => {
    const { clock, locks, rival } = virtualLocks();
    await rival.acquire("x");
    const { signal } = new AbortController();

    const waits = Array.from({ length: 1000 }, () => rejection(locks.acquire("x", { signal, wait: 0 })));
    await clock.runUntilSettled(Promise.all(waits));

    expect(listenersOf(signal)).toEqual([]);
  });
});

describe("an abort from inside the adapter", () => {
  test("leaves nothing behind", async () => {
    const { clock, locks, network, store } = virtualLocks();
    const controller = new AbortController();
    network.treat = () => void controller.abort("stop");

    await expect(locks.acquire("x", { signal: controller.signal })).rejects.toBe("stop");
    await clock.advance(1);

    expect(lockKeys(store)).toEqual([]);
    expect(clock.pending.count).toBe(0);
  });

  test("does not keep the process alive for a lost response", async () => {
    const { clock, locks, network } = virtualLocks();
    const controller = new AbortController();
    network.treat = () => {
      controller.abort();
      return BLACK_HOLE;
    };

    await rejection(locks.acquire("x", { signal: controller.signal }));
    await clock.advance(1);

    expect(clock.pending.referenced).toBe(0);
  });
});
