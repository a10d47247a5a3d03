// What every recipe for a Worker must do in an outage.
import { test } from "vitest";
import type { Backend, Outage } from "./backends.ts";
import { startRecipe } from "./fixture.ts";

interface RecipeInOutage {
  title: string;
  sample: string;
  /** Its response while the backend is down. */
  inOutage: string;
}

export function testOutage(recipes: RecipeInOutage[], backend: Backend, outage: Outage): void {
  test.for(recipes)("$title: a request fails without doing the work", async ({ sample, inOutage }, context) => {
    const recipe = await startRecipe(sample, backend, context);
    await recipe.startOutage(outage);

    context.expect(await recipe.fetchText()).toBe(inOutage);
    await recipe.expectWithinLimit();
    context.expect(recipe.countWork()).toBe(0);
  });

  test.for(recipes)("$title: work that has started is aborted", async ({ sample }, context) => {
    const recipe = await startRecipe(sample, backend, context);
    recipe.holdWork();
    recipe.send("/abortable");
    await recipe.waitForWork();

    await recipe.startOutage(outage);

    await recipe.expectWithinLimit();
  });
}
