import { expect, test } from "vitest";
import { chosenWorlds, planOfOptions } from "./chosen.ts";
import { sumOf } from "./runner/batch.ts";

const everyTwentieth = [...chosenWorlds()].filter((_, index) => index % 20 === 0);

test.for(everyTwentieth)("the invariants hold in: npm run simulate -- %s", async (options) => {
  const { failed } = await sumOf(planOfOptions(options));
  expect(failed).toEqual([]);
});
