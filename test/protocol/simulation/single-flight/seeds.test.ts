import { expect, test } from "vitest";
import { simulateFlights, simulateSeeds } from "./simulate.ts";
import type { Tamper } from "./world.ts";

const SEEDS = 300;

test("no caller gets a stale result, and no finished call still holds the lock", async () => {
  const { failed, tally } = await simulateSeeds(SEEDS);
  expect(failed).toEqual([]);
  for (const what of [
    "fresh: done",
    "accept: done",
    "plain: done",
    "delete: done",
    "fault: crash",
    "fault: unanswered",
    "fault: refused",
    "fault: reset",
  ])
    expect(tally.get(what), what).toBeGreaterThan(SEEDS / 20);
});

/** Changes the last argument of the single-flight acquire script: the fencing token that a result must exceed. */
const changed = (how: (after: string) => string) => (args: string[]) =>
  args.length === 6 ? [...args.slice(0, 5), how(args[5] as string)] : args;

test.each<[string, Tamper, RegExp]>([
  [
    "accepts a stored result before it knows the last fencing token",
    changed((after) => after || "0"),
    /fresh: got version/,
  ],
  [
    "accepts the result of a computation that started before its call",
    changed((after) => `${Number(after || 1) - 1}`),
    /fresh: got version/,
  ],
])("the simulation detects a caller that %s", async (_, tamper, broken) => {
  // Stop at the first seed that shows it, because a broken caller can spin for seconds in later ones.
  let violation = "";
  for (let seed = 1; seed <= 30 && !broken.test(violation); seed++) {
    [violation = ""] = (await simulateFlights(seed, tamper)).violations;
  }
  expect(violation).toMatch(broken);
});
