import { expect, test } from "vitest";
import { readCatalog } from "./catalog.ts";

test("every mutant still matches the source", () => {
  const mutants = readCatalog();
  const unmatched = mutants.filter(({ stale, changed }) => stale || changed.size === 0);
  expect(unmatched.map(({ name, stale }) => `${name}: ${stale}`)).toEqual([]);
  expect(mutants).not.toHaveLength(0);
});
