import { relative } from "node:path";
import { expect, test } from "vitest";
import { ROOT, readCatalog } from "./catalog.ts";
import { planSearch, withMissingKiller } from "./killers.ts";

const mutants = readCatalog();

test("every mutant still matches the source", () => {
  const unmatched = mutants.filter(({ stale, changed }) => stale || changed.size === 0);

  expect(unmatched.map(({ name, stale }) => `${name}: ${stale}`)).toEqual([]);
  expect(mutants).not.toHaveLength(0);
});

test("no two mutants have the same name", () => {
  const names = mutants.map(({ name }) => name);

  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
});

test("a killer is missing if no file has its title", () => {
  const report = [{ assertionResults: [] }, { assertionResults: [{ ancestorTitles: ["group"], title: "new name" }] }];
  const killers = ["group > new name", "group > old name", "simulation: 5 --seed 33"];

  const missing = withMissingKiller(
    killers.map((killer) => ({ killer })),
    report,
  );

  expect(missing).toEqual([{ killer: "group > old name" }]);
});

test("the search for a killer starts with the files that quote it, and reaches every file that CI runs", () => {
  const [first, ...later] = planSearch(["every mutant still matches the source"]);

  expect(first).toEqual([relative(ROOT, import.meta.filename)]);
  expect(later.flat()).toContain("test/support/pauses.test.ts");
  expect(later.flat().filter((file) => file.endsWith(".long.test.ts"))).toEqual([]);
});
