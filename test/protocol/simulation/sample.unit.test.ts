import { expect, test } from "vitest";
import { sumOf } from "./batch.ts";
import { chosenWorlds, planOfOptions } from "./chosen.ts";

const everyTwentieth = [...chosenWorlds()].filter((_, index) => index % 20 === 0);

test.for(everyTwentieth)("the invariants hold in: npm run simulate -- %s", async (options) => {
  const { failed } = await sumOf(planOfOptions(options));
  expect(failed).toEqual([]);
});
