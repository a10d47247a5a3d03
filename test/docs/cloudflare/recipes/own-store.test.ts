/** "Wait for a refresh of your own store" in docs/tasks/cache.md. */
import { describe, expect, test } from "vitest";
import { BACKENDS } from "./backends.ts";
import { CROWD_SIZE, startRecipe } from "./fixture.ts";
import { OWN_STORE } from "./samples.ts";

describe.for(BACKENDS)("on $name", (backend) => {
  test("a crowd reads the store after one refresh", async (context) => {
    const recipe = await startRecipe(OWN_STORE, backend, context);
    const finishWork = recipe.holdWork();

    const responses = recipe.fetchAsCrowd();
    await recipe.waitForWork();
    await recipe.waitForRequests(CROWD_SIZE);
    finishWork();

    expect(await responses).toEqual(Array(CROWD_SIZE).fill("200 result 1"));
    expect(recipe.countWork()).toBe(1);
    await recipe.expectWithinLimit();
  });

  test("rates that are deleted right after a refresh are refreshed again", async (context) => {
    const recipe = await startRecipe(OWN_STORE, backend, context);
    await recipe.fetchText();

    recipe.store.rates = null;

    expect(await recipe.fetchText()).toBe("200 result 2");
  });

  test("a refresh is saved although its client disconnects", async (context) => {
    const recipe = await startRecipe(OWN_STORE, backend, context);
    const finishWork = recipe.holdWork();
    const request = recipe.send();
    await recipe.waitForWork();

    await recipe.disconnect(request);
    finishWork();

    expect(await recipe.fetchText()).toBe("200 result 1");
    await recipe.expectWithinLimit();
  });

  test("stored rates are served during an outage", async (context) => {
    const recipe = await startRecipe(OWN_STORE, backend, context);
    recipe.store.rates = "stored";

    await recipe.startOutage(backend.failure);

    expect(await recipe.fetchText()).toBe("200 stored");
  });
});
