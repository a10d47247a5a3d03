import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { readDuration } from "../../../src/core/validation.ts";
import { createLocks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { durationLike, validDuration } from "../../support/random/durations.ts";
import { fuzz } from "../../support/random/fuzz.ts";

const parse = (value: unknown) => readDuration("wait", value, 0, Infinity);

test("every spelling of every unit parses to the exact number of milliseconds", () =>
  fuzz(8000, validDuration, async ({ text, ms }) => void expect(parse(text)).toBe(ms)));

test("any string either parses to whole milliseconds or throws a LockOptionsError", () =>
  fuzz(8000, durationLike, async (text) => {
    const outcome = await (async () => parse(text))().then(Number.isSafeInteger, ({ code }) => code);
    expect([true, "OPTIONS"]).toContain(outcome);
  }));

test.each([
  "1M",
  "1mo",
  "1 month",
  "1y",
  "1h30m",
  "1,5s",
  "1 000",
  "1.5",
  "0.1ms",
  " ",
  "1constructor",
  "9".repeat(400),
])("ambiguous or malformed string %# is rejected", (text) =>
  expect(() => parse(text)).toThrow('"wait" must be a duration'),
);

test.each(["ttl", "minHold", "keep"])("%s accepts a string of digits, unless it may mean seconds", async (name) => {
  const call = async (text: string) => singleFlight(createLocks(memory()), "x", { keep: "30d", [name]: text }, () => 1);
  expect(await call("40000\n")).toBe(1);
  await expect(call("40\n")).rejects.toThrow(`"${name}" must be "40s" or "40ms"`);
});
