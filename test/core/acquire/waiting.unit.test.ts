// A caller that finds the lock held retries until it is free, or until `wait` or `maxAttempts` runs out.
import { describe, expect, test, vi } from "vitest";
import { type AcquireOptions, createLocks, LockTimeoutError } from "../../../src/index.ts";
import { failsWith, rejection } from "../../support/outcome.ts";
import { callsOf, startStopwatch } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { BLACK_HOLE, LOST_REPLY, type Wire } from "../../support/virtual/wire.ts";

const HOUR = 3_600_000;
const BUSY = ["busy", -1, "", "="];

/** When each attempt was sent, in milliseconds since the first. */
function attemptTimes(network: Wire): number[] {
  const attempts = callsOf(network, "acquire");
  return attempts.map(({ at }) => at - attempts[0]!.at);
}

test("a waiter acquires the lock once its holder releases it", async () => {
  const { clock, locks, rival } = virtualLocks();
  const holder = await rival.acquire("x");
  const work = vi.fn();
  const call = locks.request("x", work);
  await clock.advance("3s");
  expect(work).not.toHaveBeenCalled();

  await holder.release();
  await clock.runUntilSettled(call);

  expect(work).toHaveBeenCalledOnce();
});

test("a waiter times out if the lock stays held", async () => {
  const { clock, locks, rival } = virtualLocks();
  await rival.acquire("x", { owner: "worker 7" });

  const error = await clock.runUntilSettled(rejection(locks.acquire("x", { wait: "5s" })));

  expect(error).toMatchObject({ code: "TIMEOUT", lockName: "x", holder: "worker 7" });
});

test.each<[AcquireOptions, RegExp]>([
  [{ wait: "1s" }, /990 ms.*"x".*"wait"/],
  [{ maxAttempts: 2, retry: () => 50 }, /2 attempts.*"x".*"maxAttempts"/],
  [{ wait: 0 }, /"x".*"wait" is 0/],
  [{ wait: 5 }, /milliseconds.*"5s"/],
])("a timeout says what ended the wait: %o", async (options, expected) => {
  const { clock, locks, rival } = virtualLocks();
  await rival.acquire("x");

  const { message } = await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire("x", options)));

  expect(message).toMatch(expected);
});

describe("wait", () => {
  test("has its last attempt just before it ends", async () => {
    const { clock, locks, rival } = virtualLocks();
    await rival.acquire("x", { ttl: "1h" });
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(rejection(locks.acquire("x", { wait: "10s", retry: () => 60_000 })));

    expect(elapsed()).toBeGreaterThan(9900);
  });

  test.each([
    ["no request arrives", BLACK_HOLE],
    ["every response is lost", LOST_REPLY],
    ["every response takes 700 ms", { responseDelay: 700, replacementReply: BUSY }],
  ])("ends on time when %s", async (_, treatment) => {
    const { clock, locks, network } = virtualLocks();
    network.treat = () => treatment;
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(rejection(locks.acquire("x", { wait: "3s", commandTimeout: "1s" })));

    expect(elapsed()).toBeGreaterThan(2000);
    expect(elapsed()).toBeLessThanOrEqual(3000);
    expect(network.sent("acquire")).toBeGreaterThan(1);
  });

  test("of 0 gives a single attempt one commandTimeout", async () => {
    const { clock, locks, network } = virtualLocks();
    network.treat = () => BLACK_HOLE;
    const calledAt = clock.monotonic();

    await clock.runUntilSettled(rejection(locks.acquire("x", { wait: 0, commandTimeout: "2s" })));

    expect(callsOf(network, "acquire")).toMatchObject([{ at: calledAt }]);
    expect(clock.monotonic()).toBe(calledAt + 2000);
  });

  test.each([
    { roundTrip: 400, wait: 1000, releasedAfter: 600 },
    { roundTrip: 400, wait: 1000, releasedAfter: 950 },
    { roundTrip: 1000, wait: 2000, releasedAfter: 1200 },
    { roundTrip: 2000, wait: 5000, releasedAfter: 2500 },
    { roundTrip: 3500, wait: 10_000, releasedAfter: 9500 },
  ])("is not shortened by a slow first response: %j", async ({ roundTrip, wait, releasedAfter }) => {
    const { clock, locks, rival, network } = virtualLocks();
    const holder = await rival.acquire("x", { ttl: "1m" });
    clock.timer(releasedAfter, () => void holder.release());
    network.treat = ({ nth }) => {
      const delay = nth === 1 ? roundTrip / 2 : 10;
      return { requestDelay: delay, responseDelay: delay };
    };

    const result = await clock.runUntilSettled(locks.request("x", { wait }, () => "done"));

    expect(result).toBe("done");
  });

  test("is not shortened by a blocked event loop", async () => {
    const { clock, locks, rival, network } = virtualLocks();
    const holder = await rival.acquire("x", { ttl: "1m" });
    clock.timer(250, () => void holder.release());
    network.treat = () => ({ requestDelay: 1 });

    const call = locks.request("x", { wait: 400 }, () => "done");
    clock.block(150);

    expect(await clock.runUntilSettled(call)).toBe("done");
  });
});

describe("maxAttempts", () => {
  test("ends the wait for a held lock", async () => {
    const { clock, locks, network, rival } = virtualLocks();
    await rival.acquire("x");

    const error = await clock.runUntilSettled(rejection(locks.acquire("x", { maxAttempts: 3 })));

    expect(error).toMatchObject({ code: "TIMEOUT", attempts: 3 });
    expect(network.sent("acquire")).toBe(3);
  });

  test("ends an endless wait for a silent backend", async () => {
    const { clock, locks, network } = virtualLocks();
    network.treat = () => BLACK_HOLE;
    const options: AcquireOptions = { wait: Infinity, maxAttempts: 3, commandTimeout: "1s" };

    await clock.runUntilSettled(rejection(locks.acquire("x", options)));

    const attempts = callsOf(network, "acquire");
    expect(attempts).toHaveLength(3);
    expect(clock.monotonic() - attempts[2]!.at).toBe(1000);
  });

  test("of 1 sends one request, even without fencing", async () => {
    const { clock, locks, network, rival } = virtualLocks();
    await rival.acquire("x");

    await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire("x", { fence: false, maxAttempts: 1 })));

    expect(network.calls).toHaveLength(1);
  });
});

describe("a waiter", () => {
  test("never sleeps past the expiry of the lock", async () => {
    const { clock, locks, rival } = virtualLocks();
    await rival.acquire("x", { ttl: "2s" });
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.acquire("x", { wait: "1h", retry: () => HOUR }));

    expect(elapsed()).toBeGreaterThanOrEqual(2000);
    expect(elapsed()).toBeLessThan(2020);
  });

  test("follows the new expiry if the holder extends the lock", async () => {
    const { clock, locks, rival } = virtualLocks();
    const holder = await rival.acquire("x", { ttl: "2s" });
    const elapsed = startStopwatch(clock);

    const waiting = locks.acquire("x", { wait: "1h", retry: () => HOUR });
    await clock.advance(1500);
    await holder.extend("5s");
    await clock.runUntilSettled(waiting);

    expect(elapsed()).toBeGreaterThanOrEqual(6500);
    expect(elapsed()).toBeLessThan(6540);
  });

  test("does not sleep if the lock expired during a response", async () => {
    const { clock, locks, network, rival } = virtualLocks();
    await rival.acquire("x", { ttl: "1s" });
    network.treat = ({ command, nth }) => (command === "acquire" && nth === 2 ? { responseDelay: 50 } : undefined);
    const retry = (attempt: number) => (attempt === 1 ? 990 : HOUR);
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(locks.acquire("x", { wait: "2h", retry }));

    expect(elapsed()).toBeLessThan(1100);
  });

  test.each<AcquireOptions>([
    { wait: "1s" },
    { wait: "10s" },
    { maxAttempts: 3 },
    { wait: 0 },
    { wait: 1 },
    { wait: "1s", retry: () => 700 },
  ])("does not sleep after its last attempt: %o", async (options) => {
    for (let seed = 1; seed <= 5; seed++) {
      const { clock, locks, network, rival } = virtualLocks({}, seed);
      await rival.acquire("x");

      const error = await clock.runUntilSettled(rejection(locks.acquire("x", options)));

      expect(error).toBeInstanceOf(LockTimeoutError);
      expect(callsOf(network, "acquire").at(-1)).toMatchObject({ at: clock.monotonic() });
    }
  });

  test("makes about 25 attempts by default, and always fewer than 35", async () => {
    const counts: number[] = [];

    for (let seed = 1; seed <= 30; seed++) {
      const { clock, locks, network, rival } = virtualLocks({}, seed);
      await rival.acquire("x");
      await clock.runUntilSettled(rejection(locks.acquire("x")));
      counts.push(network.sent("acquire"));
    }

    const mean = counts.reduce((sum, count) => sum + count) / counts.length;
    expect(mean).toBeGreaterThan(22);
    expect(mean).toBeLessThan(27);
    expect(Math.max(...counts)).toBeLessThan(35);
  });
});

describe("a retry function that throws", () => {
  const retryError = new Error("enough");
  function retry(): never {
    throw retryError;
  }

  test.each([false, true])("ends the wait without a failed event, with fair: %s", async (fair) => {
    const { clock, locks, rival, events } = virtualLocks({ fair });
    await rival.acquire("x");

    const error = await clock.runUntilSettled(rejection(locks.acquire("x", { retry })));

    expect(error).toBe(retryError);
    expect(events).toMatchObject([{ type: "waiting" }]);
  });

  test.each([false, true])("is not called after the last attempt, with fair: %s", async (fair) => {
    const { clock, locks, rival } = virtualLocks({ fair });
    await rival.acquire("x");
    await clock.runUntilSettled(rejection(locks.acquire("x", { retry })));

    const error = await clock.runUntilSettled(rejection(locks.acquire("x", { retry, maxAttempts: 1 })));

    expect(error).toBeInstanceOf(LockTimeoutError);
  });

  test.each([
    ["found the lock held", { intercepted: BUSY }],
    ["may have been granted", { throws: new Error("ECONNRESET") }],
  ])("leaves nothing behind if the last attempt %s", async (_, treatment) => {
    const { clock, locks, network, store } = virtualLocks();
    network.treat = ({ command }) => (command === "acquire" ? treatment : undefined);

    await expect(clock.runUntilSettled(locks.acquire("x", { retry }))).rejects.toBe(retryError);
    await clock.advance("1s");

    expect(lockKeys(store)).toEqual([]);
    expect(clock.pending.count).toBe(0);
  });
});

// The `retry` option sets the delays between the attempts of a waiter.

const DOUBLING = { min: 50, factor: 2, jitter: 1 };

interface Wait {
  attempts: number;
  /** What every call of `clock.random()` returns. */
  random: number;
  retry?: AcquireOptions["retry"];
}

/** The delays between the attempts of a wait for a held lock, in whole milliseconds. */
async function delaysOf({ attempts, random, retry }: Wait): Promise<number[]> {
  const { clock, network, rival } = virtualLocks();
  await rival.acquire("x", { ttl: "24h" });
  const locks = createLocks(network, { clock: { ...clock, random: () => random }, fair: false });

  await clock.runUntilSettled(rejection(locks.acquire("x", { wait: "12h", maxAttempts: attempts, retry })));

  const times = callsOf(network, "acquire").map(({ at }) => at);
  return times.slice(1).map((at, index) => Math.round(at - times[index]!));
}

test("by default, the delay grows by an eighth per attempt", async () => {
  expect(await delaysOf({ attempts: 5, random: 0.5 })).toEqual([100, 112, 125, 140]);
});

test("by default, jitter changes a delay by up to 50%", async () => {
  expect(await delaysOf({ attempts: 3, random: 0 })).toEqual([50, 56]);
  expect(await delaysOf({ attempts: 3, random: 1 })).toEqual([150, 168]);
});

test("without jitter, the delay grows from min and stays at max", async () => {
  const delays = await delaysOf({ attempts: 9, random: 0.3, retry: { ...DOUBLING, jitter: 0 } });

  expect(delays).toEqual([50, 100, 200, 400, 800, 1000, 1000, 1000]);
});

test("full jitter ranges from nearly 0 to twice the mean, up to max", async () => {
  const retry = DOUBLING;

  expect(await delaysOf({ attempts: 7, random: 0, retry })).toEqual([5, 5, 5, 5, 5, 5]);
  expect(await delaysOf({ attempts: 7, random: 0.25, retry })).toEqual([25, 50, 100, 200, 400, 500]);
  expect(await delaysOf({ attempts: 7, random: 0.9, retry })).toEqual([90, 180, 360, 720, 1000, 1000]);
});

test("a custom jitter and factor apply together", async () => {
  const retry = { min: 100, factor: 3, jitter: 0.2, max: 10_000 };

  expect(await delaysOf({ attempts: 4, random: 0, retry })).toEqual([80, 240, 720]);
  expect(await delaysOf({ attempts: 4, random: 1, retry })).toEqual([120, 360, 1080]);
});

test("a min of 0 is raised to 5 ms, to prevent a busy loop", async () => {
  expect(await delaysOf({ attempts: 4, random: 0, retry: { ...DOUBLING, min: 0 } })).toEqual([5, 5, 5]);
});

describe("a retry function", () => {
  test("sets the delay before each attempt", async () => {
    const { clock, locks, network, rival } = virtualLocks();
    await rival.acquire("x");

    await clock.runUntilSettled(rejection(locks.acquire("x", { maxAttempts: 3, retry: () => 700 })));

    expect(attemptTimes(network)).toEqual([0, 700, 1400]);
  });

  test("receives the number of the failed attempt", async () => {
    const { clock, locks, rival } = virtualLocks();
    await rival.acquire("x");
    const retry = vi.fn((_attempt: number) => 100);

    await clock.runUntilSettled(rejection(locks.acquire("x", { maxAttempts: 4, retry })));

    expect(retry.mock.calls.map(([attempt]) => attempt)).toEqual([1, 2, 3]);
  });

  test.each(["0.2s", "200", "2e2"])("may return the string %j", async (delay) => {
    expect(await delaysOf({ attempts: 3, random: 0.5, retry: () => delay as never })).toEqual([200, 200]);
  });

  test.each([0, -5, 4.9, Number.NaN, -Infinity, undefined, "soon", {}])("that returns %o waits 5 ms", async (delay) => {
    expect(await delaysOf({ attempts: 4, random: 0.5, retry: () => delay as never })).toEqual([5, 5, 5]);
  });

  test("that returns NaN still lets a queued caller acquire the lock", async () => {
    const { clock, locks, rival } = virtualLocks();
    await rival.acquire("x", { ttl: "100ms" });

    const lease = await clock.runUntilSettled(locks.acquire("x", { fair: true, retry: () => Number.NaN }));

    expect(lease.held).toBe(true);
  });
});
