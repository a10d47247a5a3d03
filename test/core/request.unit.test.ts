// `request` acquires a lock, runs a callback, and releases the lock. These tests run on a virtual clock. `locks` is the
// process under test, `rival` is another one, and `network.treat` decides what happens to each request to the backend.
import { describe, expect, test, vi } from "vitest";
import { rejection } from "../support/outcome.ts";
import { DOWN, sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import type { Wire } from "../support/virtual/wire.ts";
import { eventsOf } from "./fixtures.ts";

test("two callers take turns", async () => {
  const { clock, locks, rival } = virtualLocks();
  const steps: string[] = [];
  async function work(caller: string): Promise<void> {
    steps.push(`${caller} starts`);
    await sleep(clock, 1000);
    steps.push(`${caller} ends`);
  }

  const first = locks.request("x", () => work("first"));
  await clock.advance(100);
  const second = rival.request("x", () => work("second"));
  await clock.runUntilSettled(Promise.all([first, second]));

  expect(steps).toEqual(["first starts", "first ends", "second starts", "second ends"]);
});

test("locks with different names do not block each other", async () => {
  const { locks, rival } = virtualLocks();
  await rival.acquire("x");

  const result = await locks.request("y", { wait: 0 }, () => "done");

  expect(result).toBe("done");
});

describe("when the callback returns", () => {
  test("request resolves to its result", async () => {
    const { locks } = virtualLocks();

    const result = await locks.request("x", () => "done");

    expect(result).toBe("done");
  });

  test("the lock is released", async () => {
    const { locks, store } = virtualLocks();

    const keysInCallback = await locks.request("x", () => lockKeys(store));

    expect(keysInCallback).toEqual(["lock:x"]);
    expect(lockKeys(store)).toEqual([]);
  });

  test("the lease ends without aborting its signal", async () => {
    const { clock, locks } = virtualLocks();

    const lease = await clock.runUntilSettled(locks.request("x", (lease) => sleep(clock, 95_000).then(() => lease)));
    await clock.advance("1h");

    expect(lease.held).toBe(false);
    expect(lease.signal.aborted).toBe(false);
  });

  test("the renewals stop", async () => {
    const { clock, locks, network } = virtualLocks();

    await clock.runUntilSettled(locks.request("x", () => sleep(clock, 95_000)));
    const timersAtReturn = clock.pending.count;
    const requestsAtReturn = network.calls.length;
    await clock.advance("1h");

    expect(timersAtReturn).toBe(0);
    expect(network.calls).toHaveLength(requestsAtReturn);
  });
});

describe("when the callback throws", () => {
  test("request rejects with its error", async () => {
    const { locks } = virtualLocks();
    const error = new Error("card declined");

    const call = locks.request("x", () => Promise.reject(error));

    await expect(call).rejects.toBe(error);
  });

  test("the lock is released", async () => {
    const { locks, store } = virtualLocks();

    await rejection(locks.request("x", () => Promise.reject(new Error("card declined"))));

    expect(lockKeys(store)).toEqual([]);
  });

  test("the signal's reason is passed on as the same object", async () => {
    const { clock, locks } = virtualLocks();
    let reason: unknown;

    const call = locks.request("x", { renew: false }, async ({ signal }) => {
      await sleep(clock, 60_000);
      reason = signal.reason;
      signal.throwIfAborted();
    });
    const error = await clock.runUntilSettled(rejection(call));

    expect(error).toBe(reason);
    expect(error).toMatchObject({ code: "LOST", reason: "expired" });
  });
});

describe("when the callback releases the lock itself", () => {
  test("request still resolves to its result", async () => {
    const { locks } = virtualLocks();

    const result = await locks.request("x", async (lease) => ({ released: await lease.release(), held: lease.held }));

    expect(result).toEqual({ released: true, held: false });
  });

  test("request does not release it again", async () => {
    const { locks, network } = virtualLocks();

    await locks.request("x", (lease) => lease.release());

    expect(network.sent("release")).toBe(1);
  });
});

describe("when the release fails", () => {
  const refuseReleases: Wire["treat"] = ({ command }) =>
    command === "release" ? { refuses: new Error("NOAUTH Authentication required.") } : undefined;

  test("request still resolves to the callback's result", async () => {
    const { locks, network } = virtualLocks();
    network.treat = refuseReleases;

    const result = await locks.request("x", () => "done");

    expect(result).toBe("done");
  });

  test("request still rejects with the callback's error", async () => {
    const { locks, network } = virtualLocks();
    network.treat = refuseReleases;
    const error = new Error("card declined");

    const call = locks.request("x", () => Promise.reject(error));

    await expect(call).rejects.toBe(error);
  });

  test("the failure is reported to onEvent", async () => {
    const { locks, network, events } = virtualLocks();
    network.treat = refuseReleases;

    await locks.request("x", () => "done");
    await rejection(locks.request("y", () => Promise.reject(new Error("card declined"))));

    expect(eventsOf(events, "failed")).toMatchObject([
      { name: "x", during: "release" },
      { name: "y", during: "release" },
    ]);
  });
});

describe("with ifAvailable", () => {
  test("the callback gets null if the lock is held", async () => {
    const { locks, rival } = virtualLocks();
    await rival.acquire("x");

    const lease = await locks.request("x", { ifAvailable: true }, (lease) => lease);

    expect(lease).toBeNull();
  });

  test("an outage is not mistaken for a held lock", async () => {
    const { locks, network } = virtualLocks();
    network.treat = () => DOWN;
    const callback = vi.fn((_lease) => {});

    const call = locks.request("x", { ifAvailable: true }, callback);

    await expect(call).rejects.toMatchObject({ code: "BACKEND" });
    expect(callback).not.toHaveBeenCalled();
  });

  test("a wrapped function only runs while the lock is free", async () => {
    const { locks, rival } = virtualLocks();
    const greet = locks.wrap((name: string) => `Hello, ${name}`, { name: "x", ifAvailable: true });
    const holder = await rival.acquire("x");

    const whileHeld = await greet("Ada");
    await holder.release();
    const whileFree = await greet("Grace");

    expect(whileHeld).toBeUndefined();
    expect(whileFree).toBe("Hello, Grace");
  });

  test("a wrapped function rejects in an outage", async () => {
    const { locks, network, rival } = virtualLocks();
    const job = locks.wrap(() => "done", { name: "x", ifAvailable: true });
    const holder = await rival.acquire("x");
    expect(await job()).toBeUndefined();
    await holder.release();
    expect(await job()).toBe("done");

    network.treat = () => DOWN;

    await expect(job()).rejects.toMatchObject({ code: "BACKEND" });
  });
});

test("a nested request times out, because locks are not reentrant", async () => {
  const { clock, locks } = virtualLocks({ owner: "worker 7" });

  const call = locks.request("x", () => locks.request("x", { wait: "1s" }, () => "never"));
  const error = await clock.runUntilSettled(rejection(call));

  expect(error).toMatchObject({
    code: "TIMEOUT",
    holder: "worker 7",
    message: expect.stringMatching(/held by "worker 7".* not reentrant/),
  });
});
