import { expect, test } from "vitest";
import { planOfOptions } from "./chosen.ts";
import { sumOf } from "./runner/batch.ts";

/** In each of these runs, a Worker waits for long enough to spread its polls. */
const RUNS = [
  ...[5000001, 5000002, 5000003, 5000005].map((seed) => `--contended --seed ${seed}`),
  ...[5000001, 5000005, 5000006, 5000007].map((seed) => `--sharing --seed ${seed}`),
  ...[5000001, 5000010].map((seed) => `--stores 3 --seed ${seed}`),
];

test.for(RUNS)("the invariants hold in: npm run simulate -- %s", async (options) => {
  const { failed } = await sumOf(planOfOptions(options));
  expect(failed).toEqual([]);
});
