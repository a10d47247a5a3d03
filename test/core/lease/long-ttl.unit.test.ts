// A TTL above 24 hours is only for a lock that nothing renews.
import { expect, test, vi } from "vitest";
import { type Clock, createLocks, type Locks } from "../../../src/index.ts";
import { failsWith } from "../../support/outcome.ts";
import { heldNames, virtualLocks, virtualLocksWithoutGetMany } from "../../support/virtual/locks.ts";

const DAY = 86_400_000;

test.for([
  { kind: "one name", names: ["a"], create: virtualLocks },
  { kind: "a list", names: ["a", "b"], create: virtualLocks },
  { kind: "a list that is acquired name by name", names: ["a", "b"], create: virtualLocksWithoutGetMany },
])("$kind stays held for 30 days from the last extension", async ({ names, create }) => {
  const { clock, store, locks, rival } = create();
  const reservation = (await locks.acquire(names, { ttl: "30d" })).handOver();
  await clock.advance(29 * DAY);

  const restored = rival.restore(reservation);
  await restored.extend();
  await clock.advance(30 * DAY - 1);
  expect(heldNames(store)).toBe(names.join(""));

  await clock.advance(2);
  expect(heldNames(store)).toBe("");
});

test("a lease that began with a short TTL can be extended to 30 days, but not beyond", async () => {
  const { locks, rival } = virtualLocks();
  const lease = await locks.acquire("a", { ttl: "5s" });

  await lease.extend("30d");

  expect(await rival.query("a")).toMatchObject({ remaining: 30 * DAY });
  await failsWith("OPTIONS", lease.extend(30 * DAY + 1));
  await failsWith("OPTIONS", locks.acquire("b", { ttl: 30 * DAY + 1 }));
});

test.for<[string, (locks: Locks, ttl: number) => Promise<unknown>]>([
  ["request", (locks, ttl) => locks.request("a", { ttl }, () => {})],
  ["acquire with renew", (locks, ttl) => locks.acquire("a", { ttl, renew: true })],
  ["a default", async (locks, ttl) => locks.withOptions({ ttl })],
  ["extend", (locks, ttl) => locks.request("a", (lease) => lease.extend(ttl))],
  ["extend of a list", (locks, ttl) => locks.request(["a", "b"], (lease) => lease.extend(ttl))],
  [
    "restore with renew",
    async (locks, ttl) => locks.restore((await locks.acquire("a", { ttl })).handOver(), { renew: true }),
  ],
])("%s refuses more than 24 hours, and points to maxHold", async ([, call]) => {
  await call(virtualLocks().locks, DAY);

  const error = await failsWith("OPTIONS", call(virtualLocks().locks, DAY + 1));

  expect(error.message).toContain('"maxHold"');
});

test("neither the holder nor its waiters set a timer that setTimeout would fire immediately", async () => {
  const { clock, store } = virtualLocks();
  const timer = vi.fn<Clock["timer"]>(clock.timer);
  const open = () => createLocks(store, { clock: { ...clock, timer } });
  const lease = await open().acquire("a", { ttl: "30d" });

  const waits = [{}, { fair: true }, { fair: false }, { mode: "shared" } as const].map((options) =>
    open().request("a", { ...options, wait: "1m" }, () => "ran"),
  );
  await clock.advance(30_000);
  await lease.release();
  await clock.advance(30_000);

  expect(await Promise.all(waits)).toEqual(["ran", "ran", "ran", "ran"]);
  expect(Math.max(...timer.mock.calls.map(([ms]) => ms))).toBeLessThan(2 ** 31);
});
