/** The background work responds properly and stays within the subrequest limit when its waits and timeouts run out. */
import { describe, test } from "vitest";
import { BACKENDS } from "../../../support/worker-recipes/backends.ts";
import { CROWD_SIZE, startRecipe } from "../../../support/worker-recipes/fixture.ts";
import { testOutage } from "../../../support/worker-recipes/outages.ts";
import { BACKGROUND_WORK } from "./background-work.ts";

describe.concurrent.for(BACKENDS)("on $name", (backend) => {
  describe.for(backend.outages)("if the backend %s", (outage) => {
    testOutage([{ title: "background work", sample: BACKGROUND_WORK, inOutage: "503" }], backend, outage);
  });

  test("a holder does not send the resends of an earlier crowd", async (context) => {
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

  test("work that hangs ends at maxHold", async (context) => {
    const recipe = await startRecipe(BACKGROUND_WORK, backend, context);
    recipe.holdWork();

    await recipe.fetchText("/abortable");
    await recipe.expectWithinLimit();

    recipe.send("/abortable");
    await recipe.waitForWork(2);
  });
});
