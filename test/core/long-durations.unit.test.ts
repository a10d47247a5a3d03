// Options that depend on each other, with durations of an hour or a day.
import { expect, test } from "vitest";
import { failsWith } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

const HOUR = 3_600_000;

test.each([{ ttl: "1h" }, { minHold: "23h" }] as const)(
  "a token alone is restored with the defaults %o",
  async (defaults) => {
    const { locks } = virtualLocks(defaults);
    const { name, token } = (await locks.acquire("x")).handOver();

    expect(await locks.restore({ name, token }).verify()).toBe(true);
  },
);

test("a maxHold below minHold stops the job, but keeps the lock", async () => {
  const { clock, locks } = virtualLocks();

  const call = locks.request("x", { minHold: "23h", maxHold: "1h" }, () => sleep(clock, HOUR + 1));
  const error = await clock.runUntilSettled(failsWith("LOST", call));

  expect(error.reason).toBe("max-hold");
  expect(await locks.query("x")).toMatchObject({ kept: true, remaining: 22 * HOUR - 1 });
});

test("minHold does not count the time between handOver and restore", async () => {
  const { clock, locks } = virtualLocks();
  const serialized = (await locks.acquire("x", { ttl: "1d", minHold: "2h" })).handOver();

  await clock.advance(HOUR);
  await locks.restore(serialized).release();

  expect(await locks.query("x")).toMatchObject({ kept: true, remaining: 2 * HOUR });
});

test.each([3600, "3600"])("a maxHold of %j, below the default TTL, is rejected for lack of a unit", async (maxHold) => {
  const { message } = await failsWith("OPTIONS", virtualLocks().locks.acquire("x", { maxHold }));
  expect(message).toContain('"3600s" or "3600ms"');
});

test("a huge maxHold gives the record a long but valid expiry", async () => {
  const { locks, store } = virtualLocks();

  await locks.acquire("x", { maxHold: Number.MAX_SAFE_INTEGER });

  const longest = Math.max(...store.entries().map(({ pttl }) => pttl));
  expect(longest).toBeGreaterThan(365 * 24 * HOUR);
  expect(new Date(Date.now() + longest).getTime()).not.toBeNaN();
});
