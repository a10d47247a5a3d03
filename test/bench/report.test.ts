import { describe, expect, test } from "vitest";
import { type Acquisition, assertExclusive, contentionStats } from "../../bench/contention/acquisitions.ts";
import { defined, interleave, series } from "../../bench/support/interleave.ts";
import {
  differences,
  median,
  medianDeviation,
  quantile,
  ratios,
  whenFulfilled,
} from "../../bench/support/statistics.ts";

describe("statistics", () => {
  test("median, quantile and deviation are not skewed by a single outlier", () => {
    expect([median([5, 1, 3]), median([4, 1, 3, 2]), median([1, 2, Number.POSITIVE_INFINITY])]).toEqual([3, 2.5, 2]);
    expect([quantile([10, 20, 30, 40, 50], 0.25), quantile([10, 20], 0.25)]).toEqual([20, 12.5]);
    expect(medianDeviation([1, 2, 3, 4, 1e9])).toBe(1);
    expect(median([])).toBeNaN();
  });

  test("two series are compared round by round, skipping rounds in which either failed", () => {
    expect(ratios([2, 9, 8], [1, 3, 4])).toEqual([2, 3, 2]);
    expect(differences([2, 9, 8], [1, 3, 4])).toEqual([1, 6, 4]);
    expect(ratios([2, undefined, 8], [1, 3])).toEqual([2]);
  });

  test("whenFulfilled settles on the k-th successful reply, from any server", async () => {
    const bad = () => Promise.reject(new Error("no"));
    expect(await whenFulfilled([bad(), Promise.resolve(), Promise.resolve(), new Promise(() => {})], 2, () => 5)).toBe(
      5,
    );
    await expect(whenFulfilled([bad(), bad(), new Promise(() => {})], 2)).rejects.toThrow("no");
  });
});

test("every task runs once per round, and warm-up and failed rounds are not measured", async () => {
  const order: string[] = [];
  const task = (name: string, fails = 0) => ({
    name,
    async runRound() {
      if (order.push(name) && order.filter((one) => one === name).length === fails) throw new Error("not now");
      return { ms: 1 };
    },
  });
  const results = await interleave([task("a"), task("b"), task("unlucky", 5)], {
    rounds: 20,
    warmUp: 3,
  });
  const rounds = Array.from({ length: 23 }, (_, round) => order.slice(round * 3, round * 3 + 3));
  for (const round of rounds) expect([...round].sort()).toEqual(["a", "b", "unlucky"]);
  expect(new Set(rounds.map(String)).size).toBe(6);
  expect(defined(series(results.get("a"), "ms"))).toHaveLength(20);
  expect(defined(series(results.get("unlucky"), "ms"))).toHaveLength(19);
  expect(results.get("unlucky")).toMatchObject({ attemptedRounds: 23, errors: ["not now"] });
});

test("contention is measured by total time over time held, and by overlapping holders", () => {
  // Three callers all start waiting at 100, then hold the lock for 10 ms each, with gaps of 2 and 4 ms.
  const acquisitions: Acquisition[] = [
    { requestedAt: 100, acquiredAt: 126, finishedAt: 136 },
    { requestedAt: 100, acquiredAt: 100, finishedAt: 110 },
    { requestedAt: 100, acquiredAt: 112, finishedAt: 122 },
  ];
  const times = { gap: 3, medianWait: 12, longestWait: 26 };
  expect(contentionStats(acquisitions)).toEqual({
    acquisitions: 3,
    elapsedRatio: 36 / 30,
    ...times,
    mostGrantsPerWait: 2,
  });
  expect(() => assertExclusive("a", acquisitions)).not.toThrow();
  expect(() => assertExclusive("a", [...acquisitions, { requestedAt: 100, acquiredAt: 101, finishedAt: 130 }])).toThrow(
    "3 overlapping",
  );
});
