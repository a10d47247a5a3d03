import { test } from "vitest";
import { cellsOf, expectParity } from "./compare.ts";
import { SITUATIONS } from "./situations.ts";

test.each(Object.keys(SITUATIONS))("every entry point behaves like request: %s", async (situation) => {
  await expectParity(cellsOf(situation));
});
