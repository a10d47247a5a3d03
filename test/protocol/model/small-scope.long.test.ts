import { expect, test } from "vitest";
import { explore } from "./small-scope/explore.ts";
import { SCOPES } from "./small-scope/world.ts";

test.each(Object.entries(SCOPES))("the invariants hold one step deeper: %s", { timeout: 900_000 }, (_, scope) => {
  expect(explore({ ...scope, steps: scope.steps + 1 }).broken).toBeUndefined();
});
