/** Runs the Idempotency-Key middleware of Run work once with Hono in workerd. */
import { describe, expect, test } from "vitest";
import { BACKENDS } from "../../support/worker-recipes/backends.ts";
import { CROWD_SIZE, startRecipe } from "../../support/worker-recipes/fixture.ts";
import { IDEMPOTENCY } from "./worker-recipes.ts";

type Scope = [path: string, headers?: Record<string, string>];

const LONG = "a".repeat(4000);
const ODD = encodeURIComponent('"\\{a}*\n\0 é😀');

/** Pairs of requests that only differ in the last character of one part. */
const SCOPES: Record<string, (suffix: string) => Scope> = {
  "long paths": (suffix) => [`/${LONG}${suffix}`],
  "long user IDs": (suffix) => ["/", { user: LONG + suffix }],
  "one user ID in two tenants": (suffix) => ["/", { claims: JSON.stringify({ tenant: suffix, id: 7 }) }],
  "long keys": (suffix) => ["/", { "idempotency-key": LONG + suffix }],
  "odd characters": (suffix) => [`/${ODD}%ff%ED%A0%80${suffix}`, { user: ODD, "idempotency-key": '"é\\' }],
};

describe.for(BACKENDS)("on $name", (backend) => {
  test("one request of a crowd runs the handler", async (context) => {
    const recipe = await startRecipe(IDEMPOTENCY, backend, context);
    const finishWork = recipe.holdWork();
    const responses: string[] = [];

    const requests = Array.from({ length: CROWD_SIZE }, async () => responses.push(await recipe.fetchText()));
    await expect.poll(() => responses.length).toBe(CROWD_SIZE - 1);
    finishWork();
    await Promise.all(requests);

    expect(responses).toEqual([...Array(CROWD_SIZE - 1).fill("409 In progress"), "201 result 1"]);
    await recipe.expectWithinLimit();
  });

  test("a repeat receives the first status, body and headers", async (context) => {
    const recipe = await startRecipe(IDEMPOTENCY, backend, context);
    await recipe.fetchText();

    expect(await recipe.send().response).toMatchObject({ summary: "201 result 1", headers: { location: "/order" } });
  });

  test("a key that is reused with another body or query is refused", async (context) => {
    const recipe = await startRecipe(IDEMPOTENCY, backend, context);
    await recipe.fetchText("/?to=ann", {}, "10 EUR");

    expect(await recipe.fetchText("/?to=ann", {}, "99 EUR")).toMatch(/^422/);
    expect(await recipe.fetchText("/?to=bob", {}, "10 EUR")).toMatch(/^422/);
    expect(await recipe.fetchText("/?to=ann", {}, "10 EUR")).toBe("201 result 1");
    expect(recipe.countWork()).toBe(1);
  });

  test("earlier middleware and the handler can still read the body", async (context) => {
    const recipe = await startRecipe(IDEMPOTENCY, backend, context);

    for (const path of ["/parsed", "/raw"]) {
      expect(await recipe.fetchText(path, {}, "[1]")).toBe("200 [1]");
      expect(await recipe.fetchText(path, {}, "[2]")).toMatch(/^422/);
    }
  });

  test("a response without a body is repeated", async (context) => {
    const recipe = await startRecipe(IDEMPOTENCY, backend, context);
    await recipe.fetchText("/empty");

    expect(await recipe.fetchText("/empty")).toBe("204");
    expect(recipe.countWork()).toBe(1);
  });

  test("a server error is not repeated", async (context) => {
    const recipe = await startRecipe(IDEMPOTENCY, backend, context);
    recipe.failFirstWork();

    expect(await recipe.fetchText()).toMatch(/^500/);
    expect(await recipe.fetchText()).toBe("201 result 2");
  });

  test("a request to try again later is not repeated", async (context) => {
    const recipe = await startRecipe(IDEMPOTENCY, backend, context);
    let runs = 0;

    for (const status of [401, 408, 409, 429]) {
      expect(await recipe.fetchText(`/status/${status}`)).toBe(`${status} result ${++runs}`);
      expect(await recipe.fetchText(`/status/${status}`)).toBe(`${status} result ${++runs}`);
    }
  });

  test("a declined payment is repeated", async (context) => {
    const recipe = await startRecipe(IDEMPOTENCY, backend, context);

    expect(await recipe.fetchText("/status/402")).toBe("402 result 1");
    expect(await recipe.fetchText("/status/402")).toBe("402 result 1");
  });

  test("users without a tenant or an ID are refused, instead of sharing their responses", async (context) => {
    const recipe = await startRecipe(IDEMPOTENCY, backend, context);
    const sendAs = (user: object) => recipe.fetchText("/", { claims: JSON.stringify(user) });

    for (const missing of [undefined, null, ""]) {
      expect(await sendAs({ tenant: "acme", id: missing })).toBe("500 Error");
      expect(await sendAs({ tenant: missing, id: "ann" })).toBe("500 Error");
    }
    expect(await sendAs({ tenant: 0, id: 0 })).toBe("201 result 1");
  });

  test.for(Object.entries(SCOPES))("requests with %s each keep their own response", async ([, scopeOf], context) => {
    const recipe = await startRecipe(IDEMPOTENCY, backend, context);

    const responses: string[] = [];
    for (const suffix of ["1", "2", "1", "2"]) responses.push(await recipe.fetchText(...scopeOf(suffix)));

    expect(responses).toEqual(["201 result 1", "201 result 2", "201 result 1", "201 result 2"]);
  });

  test("a client that disconnects receives the response when it retries", async (context) => {
    const recipe = await startRecipe(IDEMPOTENCY, backend, context);
    const finishWork = recipe.holdWork();
    const request = recipe.send();
    await recipe.waitForWork();

    await recipe.disconnect(request);
    finishWork();

    await expect.poll(() => recipe.fetchText()).toBe("201 result 1");
    await recipe.expectWithinLimit();
  });

  test("the handler does not run during an outage", async (context) => {
    const recipe = await startRecipe(IDEMPOTENCY, backend, context);
    await recipe.startOutage(backend.failure);

    expect(await recipe.fetchText()).toBe("503 Try again later");
    expect(recipe.countWork()).toBe(0);
  });
});
