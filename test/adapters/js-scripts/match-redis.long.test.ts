import * as fc from "fast-check";
import { afterAll, test } from "vitest";
import { close, compare, OF_AN_OBJECT, OF_MEMORY } from "../../protocol/model/compare.ts";

afterAll(close);

test.each([...OF_MEMORY, ...OF_AN_OBJECT])("500 random runs %s", { timeout: 900_000 }, async (_, runPorts, runs) => {
  const property = fc.asyncProperty(runs, (run) => compare(runPorts, run));
  await fc.assert(property, { numRuns: 500, seed: 1 });
});
