// How an object reads and expires the entries in its storage, in virtual time.
import { describe, expect, test } from "vitest";
import { QUEUE_PREFIX } from "../../../src/protocol/keys.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { countHoldersAfterLateExtension, READS_BEFORE_EXPIRY } from "../../support/virtual/last-millisecond.ts";
import { type VirtualObject, virtualObject } from "../../support/virtual/object.ts";

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const FAR_FUTURE = 8e15;

// A wrapper of the class, such as Sentry's, can keep its own keys in the object's storage.
const FOREIGN_VALUES = {
  "an object": { traceId: "abc", sampled: true },
  null: null,
  "a number": 7,
  "a string": "text",
  "an empty array": [],
  "two strings": ["a", "b"],
  "two numbers": [7, FAR_FUTURE],
  "a string and NaN": ["a", Number.NaN],
  "a string and Infinity": ["a", Infinity],
  "an object with numeric keys": { 0: "a", 1: FAR_FUTURE },
};

function createObjectWith(key: string, value: unknown): VirtualObject {
  const object = virtualObject();
  object.entries.set(key, value);
  return object;
}

describe.for(Object.entries(FOREIGN_VALUES))("alongside %s", ([, value]) => {
  test("a lock stays held after an alarm", async () => {
    const { clock, invocation } = createObjectWith("trace", value);
    const { locks } = invocation();
    await clock.runUntilSettled(locks.request("x", () => {}));
    await clock.runUntilSettled(locks.acquire("x", { ttl: "12h" }));

    await clock.advance(11 * HOUR);

    expect(await clock.runUntilSettled(invocation().locks.tryAcquire("x"))).toBeNull();
  });

  test("a result is kept after an alarm", async () => {
    const { clock, invocation } = createObjectWith("trace", value);
    const compute = (result: string) => singleFlight(invocation().locks, "x", { keep: "30d" }, () => result);
    await clock.runUntilSettled(compute("first"));

    await clock.advance(29 * DAY);

    expect(await clock.runUntilSettled(compute("second"))).toBe("first");
  });

  test("an unused object deletes every key and sets no alarm", async () => {
    const { clock, invocation, entries, hasAlarm } = createObjectWith("trace", value);
    await clock.runUntilSettled(invocation().locks.request("x", () => {}));
    expect(hasAlarm()).toBe(true);

    await clock.advance(DAY);

    expect([...entries]).toEqual([]);
    expect(hasAlarm()).toBe(false);
  });

  test("the alarm does not mistake the value for a wait queue", async () => {
    const { clock, invocation, entries } = createObjectWith(`${QUEUE_PREFIX}trace`, value);
    await clock.runUntilSettled(invocation().locks.request("x", () => {}));

    await clock.advance(DAY);

    expect([...entries]).toEqual([]);
  });
});

// A deployed object's clock does not advance during a step, but that of a local workerd does.
test.for(READS_BEFORE_EXPIRY)("a lock that expires during an extension has one holder: %d", async (reads) => {
  const { clock, invocation } = virtualObject();

  expect(await countHoldersAfterLateExtension(reads, { locks: invocation().locks, clock })).toBe(1);
});
