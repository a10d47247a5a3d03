import { expect, test } from "vitest";
import { lossesSuite } from "../../bench/losses/suite.ts";

/** Runs one round, and returns each of holdfast's rows by the titles of its columns. */
async function runScenario(only: string): Promise<Record<string, number>[]> {
  const context = { progress() {}, scale: 1, only, quick: true, peers: false };
  const results: Record<string, number>[] = [];
  for await (const { head, rows } of lossesSuite.run(context)) {
    results.push(...rows.map((row) => Object.fromEntries(head.map((title, column) => [title, Number(row[column])]))));
  }

  expect(results).toHaveLength(2);
  return results;
}

test.each(["eviction", "failovers"])("%s: some jobs overlap, and exactly those report a loss", async (scenario) => {
  for (const result of await runScenario(scenario)) {
    expect(result.overlaps).toBeGreaterThan(0);
    expect(result).toMatchObject({ "overlaps reported": result.overlaps, "false reports": 0 });
  }
});

test("connection resets cause no overlap and no report", async () => {
  for (const result of await runScenario("reset")) expect(result).toMatchObject({ overlaps: 0, "false reports": 0 });
});
