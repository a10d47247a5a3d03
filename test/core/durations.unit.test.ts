import { describe, expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { readDuration } from "../../src/core/validation.ts";
import { createLocks } from "../../src/index.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { durationLike, validDuration } from "../support/random/durations.ts";
import { fuzz } from "../support/random/fuzz.ts";

const parse = (value: unknown): number => readDuration("wait", value, 0, Infinity);

test.each([
  ["250ms", 250],
  ["30s", 30_000],
  ["5m", 300_000],
  ["1.5h", 5_400_000],
])("%s is %i milliseconds", (text, ms) => {
  expect(parse(text)).toBe(ms);
});

test("every spelling of every unit parses exactly", () =>
  fuzz(8000, validDuration, async ({ text, ms }) => void expect(parse(text)).toBe(ms)));

test("any string gives whole milliseconds or a LockOptionsError", () =>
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

describe.each(["ttl", "minHold", "keep"])("a string of digits for %s", (option) => {
  const callWith = async (text: string) =>
    singleFlight(createLocks(memory()), "x", { keep: "30d", [option]: text }, () => "done");

  test("is accepted", async () => {
    expect(await callWith("40000\n")).toBe("done");
  });

  test("is rejected if it may mean seconds", async () => {
    await expect(callWith("40\n")).rejects.toThrow(`"${option}" must be "40s" or "40ms"`);
  });
});
