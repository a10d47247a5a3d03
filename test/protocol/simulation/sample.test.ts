import { expect, test } from "vitest";
import { chosenWorlds, planOfOptions } from "./chosen.ts";
import { sumOf } from "./runner/batch.ts";

const everyTwentieth = [...chosenWorlds()].filter((_, index) => index % 20 === 0);

/** In each of these runs, a Worker waits for long enough to spread its polls. */
const WORKER_RUNS = [
  ...[5000001, 5000002, 5000003, 5000005].map((seed) => `--contended --seed ${seed}`),
  ...[5000001, 5000005, 5000006, 5000007].map((seed) => `--sharing --seed ${seed}`),
  ...[5000001, 5000010].map((seed) => `--stores 3 --seed ${seed}`),
];

test.for([...everyTwentieth, ...WORKER_RUNS])("the invariants hold in: npm run simulate -- %s", async (options) => {
  const { failed } = await sumOf(planOfOptions(options));
  expect(failed).toEqual([]);
});
