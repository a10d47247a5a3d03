import { describe, expect, test, vi } from "vitest";
import { runScheduled } from "../../src/cron.ts";
import type { Clock, LocksOptions } from "../../src/index.ts";
import { type CachedOptions, cached, deleteResult, SingleFlightError, singleFlight } from "../../src/single-flight.ts";
import { rejection } from "../support/outcome.ts";
import { lockKeys } from "../support/virtual/locks.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";
import { CacheScene, errorsOf, KEEP_AND_STALE, longestOf, NAME, valuesOf } from "./cached-support.ts";
import { KEEP, resultOf } from "./support.ts";

describe("storage", () => {
  test("a result is stored for keep plus stale, where singleFlight and deleteResult find it", async () => {
    const scene = new CacheScene();
    const { locks } = scene.open();

    await cached(locks, NAME, KEEP_AND_STALE, () => "first");

    expect(resultOf(scene.store, NAME)?.pttl).toBe(3_660_000);
    expect(await singleFlight(locks, NAME, KEEP, () => "other")).toBe("first");
    await deleteResult(locks, NAME);
    expect(await cached(locks, NAME, KEEP_AND_STALE, () => "second")).toBe("second");
  });

  test.each([undefined, null, 0, "", false])("%j is a result like any other", async (value) => {
    const { locks } = new CacheScene().open();

    expect(await cached(locks, NAME, KEEP, () => value)).toBe(value);
    expect(await cached(locks, NAME, KEEP, () => "again")).toBe(value);
  });

  test("a fresh hit is one request", async () => {
    const scene = new CacheScene();
    await cached(scene.open().locks, NAME, KEEP_AND_STALE, () => 1);
    const { locks, network } = scene.open();

    await cached(locks, NAME, KEEP_AND_STALE, () => 2);
    await scene.clock.advance("10s");

    expect(network.calls).toHaveLength(1);
  });

  test("a stored result that decode rejects is a miss", async () => {
    const { locks } = new CacheScene().open();
    await cached(locks, NAME, { ...KEEP, encode: () => "old format", decode: String }, () => 1);

    expect(await cached(locks, NAME, KEEP, () => 2)).toBe(2);
    expect(await cached(locks, NAME, KEEP, () => 3)).toBe(2);
  });

  test("a computed result that cannot be encoded or decoded rejects, and is not stored", async () => {
    const { locks } = new CacheScene().open();

    await expect(cached(locks, NAME, KEEP, () => 1n)).rejects.toThrow(TypeError);
    await expect(cached(locks, NAME, { ...KEEP, encode: () => "{" }, () => 1)).rejects.toThrow(SyntaxError);
    await expect(cached(locks, NAME, { ...KEEP, encode: () => "\ud83d" }, () => 1)).rejects.toThrow('"encode"');
    expect(await cached(locks, NAME, { ...KEEP, decode: String }, () => 2)).toBe("2");
  });

  test("a result that an earlier deploy stored for longer is a miss", async () => {
    const scene = new CacheScene();
    const { locks } = scene.open();
    await cached(locks, NAME, { keep: "30d" }, () => "old");

    await scene.clock.advance("119s");
    expect(await cached(locks, NAME, KEEP, () => "new")).toBe("old");
    await scene.clock.advance("2s");
    expect(await cached(locks, NAME, KEEP, () => "new")).toBe("new");
  });

  test("callers whose clock is ahead still share one computation", async () => {
    const scene = new CacheScene();
    await cached(scene.open().locks, NAME, KEEP, () => "old");
    const clock = withClockChanges(scene.clock, { now: () => scene.clock.now() + 3_600_000 });
    const source = scene.source(500, "new");

    const answers = await scene.callSteadily(5, 0, () => cached(scene.open({ clock }).locks, NAME, KEEP, source));

    expect(valuesOf(answers)).toEqual(Array(5).fill("new"));
    expect(scene.sourceCalls).toBe(1);
  });

  test("the accept of singleFlight receives nothing but the result", async () => {
    const { locks } = new CacheScene().open();
    const accept = vi.fn(() => true);
    await cached(locks, NAME, KEEP, () => "rates");

    await singleFlight(locks, NAME, { ...KEEP, accept }, () => "other");

    expect(accept.mock.calls).toEqual([["rates"]]);
  });
});

describe("the callback", () => {
  test("it gets no argument", async () => {
    const callback = vi.fn(() => 1);

    await cached(new CacheScene().open().locks, NAME, KEEP, callback);

    expect(callback.mock.calls).toEqual([[]]);
  });

  test.each(["rates", new Error("HTTP 500")])("its caller gets %s although the lock is lost", async (outcome) => {
    const scene = new CacheScene();
    const answer = scene.watch(cached(scene.open().locks, NAME, KEEP, scene.source(15_000, outcome)));
    await scene.clock.advance(500);

    await scene.open().locks.forceRelease(NAME);

    const { value, error } = await scene.settle(answer);
    expect(value ?? error).toBe(outcome);
    expect(resultOf(scene.store, NAME)).toBeUndefined();
  });

  test("its caller gets the result although only the release reveals the loss", async () => {
    const scene = new CacheScene();
    const { locks } = scene.open();

    expect(await cached(locks, NAME, KEEP, () => locks.forceRelease(NAME))).toBe(true);
  });

  test("after maxHold, the lock is released while the work continues unstored", async () => {
    const scene = new CacheScene();
    const answer = cached(scene.open().locks, NAME, KEEP, scene.source(200_000, "rates"));

    await scene.clock.advance(59_900);
    expect(lockKeys(scene.store)).toHaveLength(1);
    await scene.clock.advance(200);
    expect(lockKeys(scene.store)).toEqual([]);

    expect(await scene.settle(answer)).toBe("rates");
    expect(resultOf(scene.store, NAME)).toBeUndefined();
  });

  test("close frees its lock immediately, and its caller still gets the result", async () => {
    const scene = new CacheScene();
    const { locks } = scene.open();
    const answer = cached(locks, NAME, KEEP, scene.source(20_000, "rates"));
    await scene.clock.advance(100);

    await locks.close();

    expect(lockKeys(scene.store)).toEqual([]);
    expect(await scene.settle(answer)).toBe("rates");
  });

  test.each(["BACKEND", "TIMEOUT", "FAILED"])("its own %s error passes unchanged, after one run", async (code) => {
    const scene = new CacheScene();
    const nested = scene.open();
    await scene.open().locks.acquire("held", { ttl: "1h" });
    if (code === "BACKEND") nested.network.treat = () => BLACK_HOLE;
    const error =
      code === "FAILED"
        ? new SingleFlightError("inner")
        : await scene.settle(rejection(nested.locks.acquire("held", { wait: 0 })));

    const answer = await scene.settle(rejection(cached(scene.open().locks, NAME, KEEP, scene.source(0, error))));

    expect(answer).toMatchObject({ code });
    expect(answer).toBe(error);
    expect(scene.sourceCalls).toBe(1);
  });
});

describe("waiting", () => {
  test.each([50, 55_000])("60 callers in three processes share %i ms of work", async (ms) => {
    const scene = new CacheScene();
    const fleet = [0, 1, 2].map(() => scene.open({ sharesProcess: true }));
    const source = scene.source(ms, "rates");

    const answers = await scene.callSteadily(60, 0, (index) =>
      cached(fleet[index % 3]?.locks as never, NAME, { keep: "10s" }, source),
    );
    await scene.clock.advance("5s");

    expect(valuesOf(answers)).toEqual(Array(60).fill("rates"));
    expect(scene.sourceCalls).toBe(1);
  });

  test("callers are served within 7 seconds after the holder is killed", async () => {
    const scene = new CacheScene();
    const killed = scene.open({ ttl: "1m" });
    void cached(killed.locks, NAME, KEEP, scene.source(Infinity, "never"));
    await scene.clock.advance(10);
    killed.network.treat = () => BLACK_HOLE;

    const source = scene.source(1000, "rates");
    const answers = await scene.callSteadily(20, 0, () => cached(scene.open().locks, NAME, KEEP, source));

    expect(valuesOf(answers)).toEqual(Array(20).fill("rates"));
    expect(longestOf(answers)).toBeLessThanOrEqual(7000);
    expect(scene.sourceCalls).toBe(2);
  });

  test("callers reject after twice maxHold plus ttl, and no error advises an option that cached lacks", async () => {
    const scene = new CacheScene();
    const hang = scene.source(Infinity, "never");
    const calls = Array.from({ length: 5 }, () => scene.watch(cached(scene.open().locks, NAME, KEEP, hang)));

    const { error, ms } = await scene.settle(Promise.race(calls));
    await scene.clock.advance("1m");

    expect(error).toMatchObject({ code: "TIMEOUT", lockName: NAME, message: expect.stringContaining('"maxHold"') });
    expect(Math.round(ms / 1000)).toBe(125);
    expect(scene.sourceCalls).toBe(3);
    const losses = scene.events.flatMap((event) => event.error ?? []);
    expect(losses).toHaveLength(3);
    expect([error, ...losses].join()).not.toMatch(/"wait"|extend|renew/);
  });

  test.each<LocksOptions>([
    { wait: 0 },
    { maxAttempts: 1 },
    { ttl: "1s", maxHold: "1s" },
    { ttl: "1h", minHold: "10m" },
    { renew: false },
    { fence: false },
    { fair: true },
    { steal: true },
    { mode: "shared" },
    { limit: 3, weight: 2 },
    { retry: () => 60_000 },
    { signal: AbortSignal.abort() },
  ])("the instance's default %o does not apply", async (defaults) => {
    const scene = new CacheScene();
    const source = scene.source(15_500, "rates");

    const answers = await scene.callSteadily(3, 0, () => cached(scene.open(defaults).locks, NAME, KEEP, source));

    expect(valuesOf(answers)).toEqual(["rates", "rates", "rates"]);
    expect(longestOf(answers)).toBeLessThanOrEqual(16_500);
    expect(scene.sourceCalls).toBe(1);
    expect(lockKeys(scene.store)).toEqual([]);
  });
});

describe.each([true, false])("another caller's failure (sharesProcess: %s)", (sharesProcess) => {
  function openFleet(scene: CacheScene, responseDelay = 0) {
    const fleet = [0, 1].map(() => scene.open({ sharesProcess }));
    for (const { network } of fleet) network.treat = () => ({ responseDelay });
    return (index: number, callback: () => unknown) => cached(fleet[index % 2]?.locks as never, NAME, KEEP, callback);
  }

  test.each([200, 10_000])("one failure after %i ms only rejects its own caller", async (ms) => {
    const scene = new CacheScene();
    const get = openFleet(scene);
    const failure = new Error("The connection was reset");
    const callback = () => scene.source(ms, scene.sourceCalls === 0 ? failure : "rates")();

    const answers = await scene.callSteadily(12, 0, (index) => get(index, callback));

    expect(errorsOf(answers)).toEqual([failure]);
    expect(scene.sourceCalls).toBe(2);
  });

  test.each([
    { gap: 0, roundTrip: 0 },
    { gap: 30, roundTrip: 0 },
    { gap: 0, roundTrip: 500 },
  ])('every caller gets the callback\'s own "not found": %o', async ({ gap, roundTrip }) => {
    const scene = new CacheScene();
    const get = openFleet(scene, roundTrip);
    const notFound = new Error("Not found");

    const answers = await scene.callSteadily(40, gap, (index) => get(index, scene.source(50, notFound)));

    expect(errorsOf(answers)).toEqual(Array(40).fill(notFound));
    expect(scene.lines).toEqual([]);
  });

  test("a source that times out gets few of 300 calls, and nobody waits for long", async () => {
    const scene = new CacheScene();
    const get = openFleet(scene);

    const answers = await scene.callSteadily(300, 100, (index) => get(index, scene.source(5000, new Error("Timeout"))));

    expect(scene.sourceCalls).toBeLessThanOrEqual(8);
    expect(errorsOf(answers).filter((error) => error instanceof SingleFlightError)).toHaveLength(
      300 - scene.sourceCalls,
    );
    expect(longestOf(answers)).toBeLessThanOrEqual(12_000);
  });

  test("a call after a failure computes immediately", async () => {
    const get = openFleet(new CacheScene());
    await rejection(get(0, () => Promise.reject(new Error("HTTP 500"))));

    expect(await get(0, () => "rates")).toBe("rates");
  });
});

describe("invalid arguments", () => {
  test.each<[object, RegExp]>([
    [{ accept: () => true }, /"accept".*singleFlight/],
    [{ fresh: true }, /"fresh".*singleFlight/],
    [{ keep: () => "1m" }, /"keep".*singleFlight/],
    [{ wait: "1m" }, /Unknown option "wait".*keep, stale, encode, decode, ttl, maxHold, maxOutage, waitUntil\./],
    [{ keep: undefined }, /"keep" is required/],
    [{ stale: 3600 }, /"stale".*looks like seconds/],
    [{ keep: "20d", stale: "11d" }, /"stale".* to 10d/],
    [{ maxHold: "1s" }, /"maxHold".*"ttl"/],
    [{ ttl: 5 }, /"ttl"/],
    [{ decode: "json" }, /"decode" must be a function/],
  ])("%o is refused before the work starts", async (options, message) => {
    const scene = new CacheScene();
    const given = { ...KEEP, ...options } as CachedOptions<unknown, unknown>;

    const error = await rejection(cached(scene.open().locks, NAME, given, scene.source(0, 1)));

    expect(error).toMatchObject({ code: "OPTIONS", message: expect.stringMatching(message) });
    expect(scene.sourceCalls).toBe(0);
  });

  test.each(["", 42, undefined])("the name %j is refused, even after close", async (name) => {
    const { locks } = new CacheScene().open();
    await locks.close();

    await expect(cached(locks, name as string, KEEP, () => 1)).rejects.toMatchObject({ code: "OPTIONS" });
  });

  test("a callback in place of the options is refused", async () => {
    const { locks } = new CacheScene().open();

    await expect(cached(locks, NAME, (() => 1) as never, KEEP as never)).rejects.toThrow("cached(locks, name, {");
  });

  test("the name of a scheduled job is refused", async () => {
    const scene = new CacheScene();
    const { locks } = scene.open();
    await runScheduled(locks, NAME, { cron: "* * * * *" }, () => {});

    await expect(cached(locks, NAME, KEEP, () => 1)).rejects.toThrow("scheduled job");
  });
});

function withClockChanges(clock: Clock, changes: Partial<Clock>): Clock {
  return {
    now: () => clock.now(),
    monotonic: () => clock.monotonic(),
    timer: (ms, callback) => clock.timer(ms, callback),
    random: () => clock.random(),
    randomBytes: (length) => clock.randomBytes(length),
    ...changes,
  };
}
