/** Each recipe responds properly and stays within the subrequest limit when its waits and timeouts run out. */
import { describe, test } from "vitest";
import { BACKENDS } from "../../../support/worker-recipes/backends.ts";
import { CROWD_SIZE, startRecipe } from "../../../support/worker-recipes/fixture.ts";
import { BACKGROUND_WORK } from "./samples.ts";

const RECIPES = [{ title: "background work", sample: BACKGROUND_WORK, inOutage: "503" }];

describe.concurrent.for(BACKENDS)("on $name", (backend) => {
  describe.for(backend.outages)("if the backend %s", (outage) => {
    test.for(RECIPES)("$title: a request fails without doing the work", async ({ sample, inOutage }, context) => {
      const recipe = await startRecipe(sample, backend, context);
      await recipe.startOutage(outage);

      context.expect(await recipe.fetchText()).toBe(inOutage);
      await recipe.expectWithinLimit();
      context.expect(recipe.countWork()).toBe(0);
    });

    test.for(RECIPES)("$title: work that has started is aborted", async ({ sample }, context) => {
      const recipe = await startRecipe(sample, backend, context);
      recipe.holdWork();
      recipe.send("/abortable");
      await recipe.waitForWork();

      await recipe.startOutage(outage);

      await recipe.expectWithinLimit();
    });
  });

  test("background work: a holder does not send the resends of an earlier crowd", async (context) => {
    const recipe = await startRecipe(BACKGROUND_WORK, backend, context);
    recipe.holdWork();
    // Puts all of the crowd's commands in flight together.
    await recipe.startOutage("hangs");
    const responses = recipe.fetchAsCrowd();
    await recipe.waitForRequests(CROWD_SIZE);
    await recipe.endOutage();
    await responses;

    await recipe.startOutage("resets");

    await recipe.expectWithinLimit();
  });

  test.for(RECIPES)("$title: work that hangs ends at maxHold", async ({ sample }, context) => {
    const recipe = await startRecipe(sample, backend, context);
    recipe.holdWork();

    await recipe.fetchText("/abortable");
    await recipe.expectWithinLimit();

    recipe.send("/abortable");
    await recipe.waitForWork(2);
  });
});
