// An option is applied or refused, and never ignored.
import { describe, expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { locked } from "../../src/decorators.ts";
import { createLocks, type Locks, type RetryOptions } from "../../src/index.ts";
import { lead } from "../../src/leader.ts";
import { instrument } from "../../src/otel.ts";
import { respond } from "../../src/respond.ts";
import { deleteResult, singleFlight } from "../../src/single-flight.ts";
import { mockLocks } from "../../src/testing.ts";
import { failsWith } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

const work = (): Response => new Response("done");
const IF_AVAILABLE = { ifAvailable: true };

describe("with ifAvailable, a callback without a parameter", () => {
  test.each<[string, (locks: Locks) => Promise<unknown>, string]>([
    ["request", (locks) => locks.request("x", IF_AVAILABLE, work), "skipIfHeld"],
    ["traced locks", (locks) => instrument().traced(locks).request("x", IF_AVAILABLE, work), "skipIfHeld"],
    ["respond", (locks) => respond(locks, "x", IF_AVAILABLE, work), "409"],
  ])("is refused by %s, even if the lock is free", async (_, call, advice) => {
    const { locks, network } = virtualLocks();

    const { message } = await failsWith("OPTIONS", call(locks));

    expect(message).toContain(advice);
    expect(network.calls).toEqual([]);
  });

  test("is accepted by wrap, which skips it", async () => {
    const { locks, rival } = virtualLocks();
    await rival.acquire("x");

    expect(await locks.wrap(work, { name: "x", ...IF_AVAILABLE })()).toBeUndefined();
  });
});

describe("an inherited option", () => {
  const inheriting = <Own extends object>(own: Own): Own => Object.assign(Object.create({ ttl: "10m" }), own);

  test.each<[string, (locks: Locks) => unknown]>([
    ["createLocks", () => createLocks(memory(), inheriting({}))],
    ["request", (locks) => locks.request("x", inheriting({}), work)],
    ["acquire", (locks) => locks.acquire("x", inheriting({}))],
    ["withOptions", (locks) => locks.withOptions(inheriting({}))],
    ["wrap", (locks) => locks.wrap(work, inheriting({ name: "x" }))],
    ["restore", (locks) => locks.restore({ name: "x", token: "t".repeat(23) }, inheriting({}))],
    ["singleFlight", (locks) => singleFlight(locks, "x", inheriting({ keep: 0 }), work)],
    ["deleteResult", (locks) => deleteResult(locks, "x", inheriting({}))],
    ["respond", (locks) => respond(locks, "x", inheriting({}), work)],
    ["lead", (locks) => lead(locks, "x", inheriting({}), work)],
    ["@locked", (locks) => locked(inheriting({ name: "x", locks: () => locks }))],
    ["mockLocks", () => mockLocks(memory, inheriting({}))],
  ])("is refused by %s", async (_, call) => {
    const { message } = await failsWith("OPTIONS", Promise.resolve(virtualLocks().locks).then(call));

    expect(message).toContain('"ttl" is inherited');
  });

  test("is not confused with the other members of a class", async () => {
    class JobOptions {
      owner = "job-7";
      describe(): void {}
    }

    expect((await virtualLocks().locks.acquire("x", new JobOptions())).owner).toBe("job-7");
  });
});

test("tryAcquire refuses a call's positive wait, but not an instance's", async () => {
  const { locks } = virtualLocks({ wait: "5s" });

  await failsWith("OPTIONS", locks.tryAcquire("x", { wait: "2s" }));

  expect(await locks.tryAcquire("x", { wait: 0 })).not.toBeNull();
  expect(await locks.tryAcquire("y")).not.toBeNull();
});

test("restore accepts the last milliseconds of a minHold", async () => {
  const { clock, locks } = virtualLocks();
  const lease = await locks.acquire("x", { minHold: "5s" });
  await clock.advance(4900);

  await locks.restore(lease.handOver()).release();

  expect(await locks.query("x")).toMatchObject({ kept: true, remaining: 100 });
});

test("wrap refuses an invalid list of names immediately", () => {
  expect(() => virtualLocks().locks.wrap(work, { name: [] })).toThrow("empty");
});

describe("retry", () => {
  /** Resolves to the first delay of a caller that polls. */
  async function measureDelay(instance: RetryOptions, derived: RetryOptions, call: RetryOptions): Promise<number> {
    const { clock, locks, rival } = virtualLocks({ fair: false, retry: { jitter: 0, ...instance } });
    await rival.acquire("x", { ttl: "1h" });

    const waiting = locks.withOptions({ retry: derived }).acquire("x", { wait: "1m", maxAttempts: 2, retry: call });
    return (await clock.runUntilSettled(failsWith("TIMEOUT", waiting))).waited;
  }

  test.each<[string, RetryOptions, RetryOptions, RetryOptions, number]>([
    ["accepts durations", {}, {}, { min: "2s", max: "2s" }, 2000],
    ["keeps the instance's other fields", { min: 2000 }, { factor: 2 }, { jitter: 0 }, 2000],
    ["raises an inherited max to a given min", { max: 200 }, {}, { min: 3000 }, 3000],
    ["lowers an inherited min to a given max", { min: 2000 }, { max: 500 }, {}, 500],
    ["accepts a short max with a unit", {}, {}, { max: "30ms" }, 30],
    ["accepts a short max above an inherited min", { min: 10 }, {}, { max: 50 }, 10],
  ])("%s", async (_, instance, derived, call, expected) => {
    expect(await measureDelay(instance, derived, call)).toBe(expected);
  });

  test.each([{ max: 3 }, { min: "2s", max: "1s" }])("refuses %j", async (retry) => {
    const { locks } = virtualLocks({ retry: { min: 2000 } });

    await failsWith("OPTIONS", locks.acquire("x", { retry }));
  });
});
