// A bare 3600 was probably meant as an hour, unless a program computed it.
import { describe, expect, test } from "vitest";
import type { Duration, Locks } from "../../src/index.ts";
import { lead } from "../../src/leader.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { lockEntry } from "./fixtures.ts";

const COMMON_SECONDS = [1800, 3600, 7200, 21_600, 43_200, 86_400, 604_800, 2_592_000];

describe.each<[string, (locks: Locks, duration: Duration) => Promise<unknown>]>([
  ["ttl", (locks, ttl) => locks.request("x", { ttl }, () => "done")],
  ["minHold", (locks, minHold) => locks.request("x", { minHold }, () => "done")],
  ["keep", (locks, keep) => singleFlight(locks, "x", { keep }, () => "done")],
])("%s", (option, call) => {
  test.each([...COMMON_SECONDS, "3600", " 3600 "])("rejects %j, and offers both units", async (duration) => {
    const { locks, network } = virtualLocks();
    const bare = Number(duration);

    const error = await rejection(call(locks, duration));

    const advice = `"${option}" must be "${bare}s" or "${bare}ms"`;
    expect(error).toMatchObject({ code: "OPTIONS", message: expect.stringContaining(advice) });
    expect(network.calls).toEqual([]);
  });

  test.each(["3600ms", "3600s", 3601, 5400, 3_600_000])("accepts %j", async (duration) => {
    expect(await call(virtualLocks().locks, duration)).toBe("done");
  });
});

describe("3600 is accepted", () => {
  test.each(["wait", "maxOutage", "commandTimeout", "maxHold"])("as %s", async (option) => {
    const { locks } = virtualLocks({ ttl: "1s" });

    expect(await locks.request("x", { [option]: 3600 }, () => "done")).toBe("done");
  });

  test("by extend", async () => {
    const { locks, store } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "1s" });

    await lease.extend(3600);

    expect(lockEntry(store, "x")).toMatchObject({ pttl: 3600 });
  });

  test("from a keep function", async () => {
    const { locks } = virtualLocks();

    expect(await singleFlight(locks, "x", { keep: () => 3600 }, () => "done")).toBe("done");
  });

  test.each([Number, String])("in a handed-over lease, stored with %o", async (convert) => {
    const { locks } = virtualLocks();
    const serialized = (await locks.acquire("x", { ttl: "3600ms", minHold: "3600ms" })).handOver();
    const stored = { ...serialized, ttl: convert(serialized.ttl), minHold: convert(serialized.minHold) };

    const lease = locks.restore(stored as typeof serialized, { maxHold: "1h" });

    expect(await lease.verify()).toBe(true);
  });

  test("once it has been parsed from a default with a unit", async () => {
    const { clock, locks: base } = virtualLocks({ ttl: "3600ms", minHold: "3600ms" });
    const locks = base.withOptions({ owner: "me" });
    const stop = new AbortController();

    const calls = Promise.all([
      locks.request(["a", "b"], () => "multi-key"),
      locks.wrap(() => "wrap", { name: "c", ttl: "3600ms" })(),
      singleFlight(locks, "d", { keep: "3600ms" }, () => "singleFlight"),
      lead(locks, "e", { signal: stop.signal }, () => stop.abort()).then(() => "lead"),
    ]);

    expect(await clock.runUntilSettled(calls)).toEqual(["multi-key", "wrap", "singleFlight", "lead"]);
  });
});
