/** Runs the background work of docs/platforms/workers-runtime.md. */
import { describe, expect, test } from "vitest";
import { BACKENDS } from "../../support/worker-recipes/backends.ts";
import { CROWD_SIZE, startRecipe } from "../../support/worker-recipes/fixture.ts";
import { BACKGROUND_WORK } from "./background-work.ts";

describe.for(BACKENDS)("on $name", (backend) => {
  test("one request of a crowd starts the work", async (context) => {
    const recipe = await startRecipe(BACKGROUND_WORK, backend, context);
    const finishWork = recipe.holdWork();

    const responses = await recipe.fetchAsCrowd();
    finishWork();

    expect(responses).toEqual(["202", ...Array(CROWD_SIZE - 1).fill("409")]);
    await recipe.expectWithinLimit();
    expect(recipe.countWork()).toBe(1);
  });

  test("work that fails releases the lock", async (context) => {
    const recipe = await startRecipe(BACKGROUND_WORK, backend, context);
    recipe.failFirstWork();

    await recipe.fetchText();
    await recipe.waitUntilIdle();

    expect(await recipe.fetchText()).toBe("202");
  });

  test("the work runs although the client disconnects before the response", async (context) => {
    const recipe = await startRecipe(BACKGROUND_WORK, backend, context);
    await recipe.startOutage("hangs");
    const request = recipe.send();
    await recipe.waitForRequests(1);

    await recipe.disconnect(request);
    await recipe.endOutage();
    await recipe.expectWithinLimit();

    expect(recipe.countWork()).toBe(1);
    expect(await recipe.fetchText()).toBe("202");
  });

  test("the status is 503 during an outage", async (context) => {
    const recipe = await startRecipe(BACKGROUND_WORK, backend, context);
    await recipe.startOutage(backend.failure);

    expect(await recipe.fetchText()).toBe("503");
    expect(recipe.countWork()).toBe(0);
  });
});
