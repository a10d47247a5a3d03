import { afterEach, expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { platformClock } from "../../../src/api/clock.ts";
import { createLocks } from "../../../src/index.ts";
import { isToken, Tokens } from "../../../src/protocol/token.ts";
import { virtualClock } from "../../../src/testing.ts";
import { failsWith } from "../../support/outcome.ts";

test("tokens never repeat, and every position uses all 64 characters", () => {
  const tokens = new Tokens(virtualClock());
  const minted = Array.from({ length: 2000 }, () => tokens.mint(undefined));

  expect(minted.every(isToken)).toBe(true);
  expect(new Set(minted).size).toBe(minted.length);
  for (let position = 1; position <= 22; position++) {
    expect(new Set(minted.map((token) => token[position])).size).toBe(64);
  }
});

afterEach(() => void vi.restoreAllMocks());

/** Mints the tokens of one batch of random bytes, with both clocks stopped. */
function mintAt(wall: number, mono: number, count = 24): string[] {
  vi.spyOn(Date, "now").mockReturnValue(wall);
  vi.spyOn(performance, "now").mockReturnValue(mono);
  const tokens = new Tokens(platformClock);
  return Array.from({ length: count }, () => tokens.mint(undefined));
}

test("clones of a memory snapshot mint different tokens if either clock differs at all", () => {
  vi.spyOn(crypto, "getRandomValues").mockImplementation((bytes) => bytes);
  const steps = Array.from({ length: 20 }, (_, power) => 2 ** power);

  const tokens = steps.flatMap((step) => [mintAt(1.8e12 + step, 500, 1), mintAt(1.8e12, 500 + step / 1000, 1)]).flat();

  expect(new Set(tokens).size).toBe(tokens.length);
});

test("tokens use all characters at each position while the clocks stand still", () => {
  const tokens = mintAt(1.8e12, 0, 4000);

  for (let position = 1; position <= 22; position++) {
    expect(new Set(tokens.map((token) => token[position])).size).toBe(64);
  }
});

test("a request is not retried where timers throw, as in a Worker's global scope", async () => {
  let timers = 0;
  const clock = virtualClock();
  const timer = () => {
    // Ends the test's retries if the library does not.
    if (++timers > 100) clock.block("1m");
    throw new Error("Disallowed operation called within global scope");
  };

  const { message } = await failsWith("BACKEND", createLocks(memory(), { clock: { ...clock, timer } }).query("x"));

  expect(message).toContain("global scope");
  expect(timers).toBeLessThan(5);
});

test("processes that are restored from one memory snapshot exclude each other", async () => {
  const backend = memory();

  // The same seed and the same history give the same memory. Only randomness from after the restore differs.
  const clones = [1, 2, 3].map(async () => {
    const clock = virtualClock(1);
    const locks = createLocks(backend, { clock });
    await locks.forceRelease("startup");
    await clock.advance(50);
    clock.randomBytes = (length) => crypto.getRandomValues(new Uint8Array(length));
    return locks.tryAcquire("job");
  });

  expect((await Promise.all(clones)).filter(Boolean)).toHaveLength(1);
});
