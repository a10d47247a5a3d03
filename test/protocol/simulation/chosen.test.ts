import { expect, test } from "vitest";
import { chosenWorlds, planOfOptions } from "./chosen.ts";
import { add, type Sum, sumOf } from "./runner/batch.ts";
import { checksOf } from "./runner/report.ts";

const CHOSEN_RUNS = [...chosenWorlds()];

/** In each of these runs, a Worker waits for long enough to spread its polls. */
const WORKER_RUNS = [
  ...[5000001, 5000002, 5000003, 5000005].map((seed) => `--contended --seed ${seed}`),
  ...[5000001, 5000005, 5000006, 5000007].map((seed) => `--sharing --seed ${seed}`),
  ...[5000001, 5000010].map((seed) => `--stores 3 --seed ${seed}`),
];

const results = new Map<string, Promise<Sum>>();

function simulateOnce(options: string): Promise<Sum> {
  return results.getOrInsertComputed(options, () => sumOf(planOfOptions(options)));
}

test.for([...CHOSEN_RUNS, ...WORKER_RUNS])("the invariants hold in: npm run simulate -- %s", async (options) => {
  const { failed } = await simulateOnce(options);

  expect(failed).toEqual([]);
});

test("the chosen runs reach every listed fault, branch and failure", async () => {
  const single: Sum = { seeds: 0, failed: [], tally: {} };
  const quorum: Sum = { seeds: 0, failed: [], tally: {} };
  for (const options of CHOSEN_RUNS) {
    const { servers } = planOfOptions(options);
    add(servers.length > 1 ? quorum : single, await simulateOnce(options));
  }

  const failed = [...checksOf(single, 1), ...checksOf(quorum, 5)].filter(({ ok }) => !ok);

  expect(failed, "choose the runs again with: node test/protocol/simulation/choose.ts").toEqual([]);
});
