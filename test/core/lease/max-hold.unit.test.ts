// With default options, a lock lasts as long as its work.
import { describe, expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Lease, type Locks } from "../../../src/index.ts";
import { rejection } from "../../support/outcome.ts";
import { CALLBACK_CALLS } from "../../support/virtual/callbacks.ts";
import { captureDefaultLog } from "../../support/virtual/default-log.ts";
import { DOWN, sleep } from "../../support/virtual/faults-and-timing.ts";
import { eventsOf } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";

const MINUTE = 60_000;
const hang = (): Promise<never> => new Promise(() => {});

describe("a lease", () => {
  test.each<[string, (locks: Locks) => Promise<Lease | null>]>([
    ["acquire", (locks) => locks.acquire("x")],
    ["tryAcquire", (locks) => locks.tryAcquire("x")],
    ["a call with other options", (locks) => locks.acquire("x", { owner: "me", ttl: undefined })],
    ["an instance with a ttl", (locks) => locks.withOptions({ ttl: "10s" }).acquire("x")],
  ])("from %s is renewed until maxHold", async (_, acquire) => {
    const { clock, locks, store } = virtualLocks();
    const lease = await acquire(locks);

    await clock.advance("14m");
    expect(lease?.held).toBe(true);

    await clock.advance("2m");
    expect([lease?.signal.reason.reason, lockKeys(store)]).toEqual(["max-hold", []]);
  });

  test.each<[string, (locks: Locks) => Promise<unknown>]>([
    ["its call sets a ttl", (locks) => locks.tryAcquire("x", { ttl: "30s" })],
    ["its call has a minHold", (locks) => locks.acquire("x", { minHold: "10s" })],
    ["its instance has a minHold", (locks) => locks.withOptions({ minHold: "10s" }).acquire("x")],
    [
      "it is restored",
      async (locks) => locks.restore({ name: "x", token: (await locks.acquire("x")).handOver().token }).verify(),
    ],
  ])("expires if %s", async (_, acquire) => {
    const { clock, locks, store } = virtualLocks();
    await acquire(locks);

    await clock.advance("31s");

    expect(lockKeys(store)).toEqual([]);
  });
});

describe.each(CALLBACK_CALLS)("at the default maxHold, $call", ({ keys, run }) => {
  test("aborts the signal and fails, but keeps the lock until the callback returns", async () => {
    const { clock, locks, store } = virtualLocks();
    let running: Lease | undefined;
    const call = rejection(
      run(locks, (lease) => {
        running = lease;
        return sleep(clock, 20 * MINUTE);
      }),
    );

    await clock.advance("19m");
    expect([running?.signal.aborted, running?.held, lockKeys(store)]).toEqual([true, false, keys]);

    expect(await clock.runUntilSettled(call)).toMatchObject({ code: "LOST", reason: "max-hold" });
    expect([lockKeys(store), clock.pending.count]).toEqual([[], 0]);
  });

  test("lets close end the renewals", async () => {
    const { clock, locks, store, events } = virtualLocks();
    void run(locks, hang);
    await clock.advance("20m");

    await clock.runUntilSettled(locks.close());
    await clock.advance("31s");

    expect(lockKeys(store)).toEqual([]);
    expect(eventsOf(events, "lost")).toMatchObject(keys.map(() => ({ reason: "max-hold" })));
  });
});

test("the loss at the default maxHold says that the job blocks others", async () => {
  const { clock, locks, events } = virtualLocks();
  void locks.request("x", hang);

  await clock.advance("16m");

  expect(eventsOf(events, "lost")[0]?.error?.message).toContain("blocks other callers");
});

test("a lock that was extended beyond the default maxHold is kept too", async () => {
  const { clock, locks, store } = virtualLocks();
  void locks.request("x", (lease) => lease.extend("1h").then(hang));

  await clock.advance("3h");

  expect(lockKeys(store)).toEqual(["lock:x"]);
});

test("the release of a kept lock is retried through an outage", async () => {
  const { clock, locks, network, store } = virtualLocks();
  void locks.request("x", () => sleep(clock, 20 * MINUTE)).catch(() => {});
  await clock.advance(20 * MINUTE - 1);

  network.treat = () => DOWN;
  await clock.advance("6s");
  network.treat = () => undefined;
  await clock.advance("6s");

  expect(lockKeys(store)).toEqual([]);
});

test.each(["20s", "15m"])("an explicit maxHold of %s frees the lock of a job that hangs", async (maxHold) => {
  const { clock, locks, store } = virtualLocks();
  void locks.request("x", { maxHold }, hang);

  await clock.advance(maxHold);
  await clock.advance("31s");

  expect(lockKeys(store)).toEqual([]);
});

describe("the default log", () => {
  test("a lock that is kept past maxHold repeats its line every 60 renewals, until its callback returns", async () => {
    const { clock, lines } = captureDefaultLog();
    void createLocks(memory({ clock }), { clock })
      .request("logged:report", () => sleep(clock, 40 * MINUTE))
      .catch(() => {});

    await clock.advance("24m");
    expect(lines).toEqual([expect.stringContaining("blocks other callers")]);

    await clock.advance("12m");
    expect(lines).toEqual(Array(3).fill(lines[0]));

    await clock.advance("1h");
    expect(lines).toHaveLength(3);
  });
});
