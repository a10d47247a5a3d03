/** Each recipe responds properly and stays within the subrequest limit when its waits and timeouts run out. */
import { setTimeout as sleep } from "node:timers/promises";
import { describe, test } from "vitest";
import { BACKENDS } from "../../support/worker-recipes/backends.ts";
import { CROWD_SIZE, startRecipe } from "../../support/worker-recipes/fixture.ts";
import { testOutage } from "../../support/worker-recipes/outages.ts";
import { CACHED_RESULT, IDEMPOTENCY, PATIENT_CACHED_RESULT } from "./worker-recipes.ts";

const RECIPES = [{ title: "idempotency keys", sample: IDEMPOTENCY, inOutage: "503 Try again later" }];

describe.concurrent.for(BACKENDS)("on $name", (backend) => {
  describe.for(backend.outages)("if the backend %s", (outage) => {
    testOutage(RECIPES, backend, outage);

    test("the cache: a request does the work itself", async (context) => {
      const recipe = await startRecipe(CACHED_RESULT, backend, context);
      await recipe.startOutage(outage);

      context.expect(await recipe.fetchText()).toBe("200 result 1");
      await recipe.expectWithinLimit();
    });

    test("the cache: requests that are already waiting do the work themselves", async (context) => {
      const recipe = await startRecipe(CACHED_RESULT, backend, context);
      const finishWork = recipe.holdWork();
      const responses = recipe.fetchAsCrowd();
      await recipe.waitForRequests(CROWD_SIZE);

      await recipe.startOutage(outage);
      finishWork();

      for (const response of await responses) context.expect(response).toMatch(/^200 result/);
      // The locks are shared, so if connections drop, one request can get the resends of the whole crowd.
      if (outage === "resets" || outage === "refuses connections") await recipe.waitUntilIdle();
      else await recipe.expectWithinLimit();
    });

    test("idempotency keys: a handler that has lost its lock still responds", async (context) => {
      const recipe = await startRecipe(IDEMPOTENCY, backend, context);
      const finishWork = recipe.holdWork();
      const { response } = recipe.send();
      await recipe.waitForWork();

      await recipe.startOutage(outage);
      // Outlasts the TTL.
      await sleep(11_000);
      finishWork();

      context.expect(await response).toMatchObject({ summary: "201 result 1" });
      await recipe.expectWithinLimit();
    });
  });

  test.for(RECIPES)("$title: work that hangs ends at maxHold", async ({ sample }, context) => {
    const recipe = await startRecipe(sample, backend, context);
    recipe.holdWork();

    await recipe.fetchText("/abortable");
    await recipe.expectWithinLimit();

    recipe.send("/abortable");
    await recipe.waitForWork(2);
  });

  test("the cache: a crowd gives up after the work has timed out twice", async (context) => {
    const recipe = await startRecipe(PATIENT_CACHED_RESULT, backend, context);
    recipe.holdWork();

    context.expect(await recipe.fetchAsCrowd()).toContain("500 SingleFlightError");
    await recipe.expectWithinLimit();
  });
});
