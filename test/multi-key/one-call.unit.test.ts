// A multi-key call has one start and one deadline, and reports the lock that failed.
import { describe, expect, test } from "vitest";
import { AdapterError } from "../../src/backend/adapter-error.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks, virtualLocksWithoutGetMany } from "../support/virtual/locks.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";

test("a timeout and the events count from the start of the call", async () => {
  const { clock, locks, rival, events } = virtualLocks();
  clock.timer(9000, (await rival.acquire("a")).release);
  await rival.acquire("b");
  const error = await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire(["a", "b"])));
  expect(error).toMatchObject({ lockName: "b", waited: 9990 });
  expect(events.find(({ name }) => name === "b")?.ms).toBeGreaterThan(9000);
});

test("free names are acquired even if their round trips add up to more than the wait", async () => {
  const { clock, locks, network } = virtualLocksWithoutGetMany({ wait: "1s" });
  network.treat = () => ({ responseDelay: 300 });
  expect(await clock.runUntilSettled(locks.request([..."abcdef"], () => "ran"))).toBe("ran");
});

describe("once the call has every name", () => {
  const outage = { refuses: new Error("ECONNRESET") };

  test.each([Infinity, 20])("it outlasts an outage within its wait, with maxAttempts: %d", async (maxAttempts) => {
    const { clock, locks, network } = virtualLocksWithoutGetMany({ wait: "45s", maxAttempts });
    const recoversAt = clock.monotonic() + 8000;
    network.treat = ({ command, at }) => (command !== "acquire" && at < recoversAt ? outage : undefined);
    expect(await clock.runUntilSettled(locks.request(["a", "b"], () => "ran"))).toBe("ran");
  });

  test("an exhausted quota ends its wait", async () => {
    const { clock, locks, network } = virtualLocksWithoutGetMany({ wait: "1h" });
    const refuses = new AdapterError("quota", { definitive: true, retryAfter: Infinity });
    network.treat = ({ command }) => (command === "join" ? { refuses } : undefined);
    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire(["a", "b"])));
    expect(network.sent("join")).toBe(2);
  });

  test("its signal still ends it immediately", async () => {
    const { clock, locks, network, store } = virtualLocksWithoutGetMany();
    const controller = new AbortController();
    network.treat = ({ command }) => (command === "join" ? BLACK_HOLE : undefined);
    const call = rejection(locks.acquire(["a", "b"], { signal: controller.signal }));
    await clock.advance(1);
    controller.abort("enough");
    expect(await call).toBe("enough");
    await clock.advance(0);
    expect(lockKeys(store)).toEqual([]);
  });

  test("a single attempt names the lock that it lost in the meantime", async () => {
    const { clock, locks, rival, network } = virtualLocksWithoutGetMany();
    network.treat = ({ command }) => (command === "join" ? { requestDelay: 10 } : undefined);
    clock.timer(5, () => void rival.forceRelease("b"));
    const error = await clock.runUntilSettled(failsWith("LOST", locks.tryAcquire(["a", "b"])));
    expect(error.lockName).toBe("b");
  });
});

test.each([1000, 15_000, 60_000])("after %i ms of work, the error comes from the lock that was lost", async (ms) => {
  const { clock, locks, rival } = virtualLocks();
  const call = locks.request(["a", "b"], async () => {
    await rival.forceRelease("b");
    await sleep(clock, ms);
  });
  expect(await clock.runUntilSettled(rejection(call))).toMatchObject({ lockName: "b", reason: "taken" });
});

test("a signal that is first read after every lock has ended has the original loss", async () => {
  const { clock, locks, rival } = virtualLocks();
  const lease = await locks.acquire(["a", "b"], { renew: true });
  await rival.forceRelease("b");
  await clock.advance(60_000);
  expect(lease.signal.reason).toMatchObject({ lockName: "b", reason: "taken" });
});

test("a lease whose join has used up most of the TTL is renewed in time", async () => {
  const { clock, locks, network } = virtualLocksWithoutGetMany({ ttl: "3s" });
  network.treat = ({ command, nth }) => {
    if (command === "join" && nth === 2) clock.block(2100);
    return undefined;
  };

  const work = locks.request(["a", "b"], () => sleep(clock, 5000).then(() => "done"));

  expect(await clock.runUntilSettled(work)).toBe("done");
});
