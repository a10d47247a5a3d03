/** "Serve a stale result while it is refreshed" in docs/tasks/cache.md. */
import { describe, expect, test } from "vitest";
import { BACKENDS } from "./backends.ts";
import { CROWD_SIZE, startRecipe } from "./fixture.ts";
import { STALE_RESULT } from "./samples.ts";

describe.for(BACKENDS)("on $name", (backend) => {
  test("a crowd shares one computation if nothing is cached", async (context) => {
    const recipe = await startRecipe(STALE_RESULT, backend, context);
    const finishWork = recipe.holdWork();

    const responses = recipe.fetchAsCrowd();
    await recipe.waitForRequests(CROWD_SIZE);
    finishWork();

    expect(await responses).toEqual(Array(CROWD_SIZE).fill("200 result 1"));
    await recipe.expectWithinLimit();
  });

  test("a crowd receives the stale result during one refresh", async (context) => {
    const recipe = await startRecipe(STALE_RESULT, backend, context);
    await recipe.fetchText("/seed");
    const finishWork = recipe.holdWork();

    expect(await recipe.fetchAsCrowd()).toEqual(Array(CROWD_SIZE).fill("200 old"));

    finishWork();
    await recipe.expectWithinLimit();
    expect(await recipe.fetchText()).toBe("200 result 1");
    expect(recipe.countWork()).toBe(1);
  });

  test("the request after a failed refresh receives the stale result and tries again", async (context) => {
    const recipe = await startRecipe(STALE_RESULT, backend, context);
    await recipe.fetchText("/seed");
    recipe.failFirstWork();
    await recipe.fetchText();
    await recipe.waitUntilIdle();

    expect(await recipe.fetchText()).toBe("200 old");

    await recipe.waitUntilIdle();
    expect(await recipe.fetchText()).toBe("200 result 2");
  });

  test("a result is cached although its client disconnects", async (context) => {
    const recipe = await startRecipe(STALE_RESULT, backend, context);
    const finishWork = recipe.holdWork();
    const request = recipe.send();
    await recipe.waitForWork();

    await recipe.disconnect(request);
    finishWork();

    expect(await recipe.fetchText()).toBe("200 result 1");
    await recipe.expectWithinLimit();
  });
});
