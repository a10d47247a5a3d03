// Checks what The Workers runtime says about `acquire`, `request.signal` and background work, in workerd.
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { bundleWorker } from "../../../support/cloudflare/bundle.ts";
import { DIRECT_SOCKET, LATEST_DATE, startWorkerd, workerOptionsFor } from "../../../support/cloudflare/workerd.ts";
import { root } from "../../../support/docs/markdown.ts";
import { call } from "../../../support/network/call.ts";
import { BACKENDS } from "../../../support/worker-recipes/backends.ts";
import { CROWD_SIZE, startRecipe } from "../../../support/worker-recipes/fixture.ts";
import { BACKGROUND_WORK } from "./background-work.ts";

/** The work ends once the test has requested `/finish`. */
const WORKS_UNDER_LEASE = `
import { createLocks } from "holdfast";
import { database } from "holdfast/database";

const state = { isWorking: false, isDisconnected: false, mayFinish: false };
export default {
  async fetch(request, env) {
    const locks = createLocks(database(env.DB), { ttl: "1h" });
    if (request.url.endsWith("/finish")) state.mayFinish = true;
    if (!request.url.endsWith("/work")) return Response.json({ ...state, held: (await locks.query("job")).held });

    request.signal.addEventListener("abort", () => (state.isDisconnected = true));
    const lease = await locks.acquire("job");
    state.isWorking = true;
    while (!state.mayFinish) await scheduler.wait(10);
    return Response.json(await lease.release());
  },
};`;

test("the work after acquire goes on to its release if the client disconnects, even without the waitUntil option", async () => {
  const code = await bundleWorker({
    stdin: { contents: WORKS_UNDER_LEASE, resolveDir: root },
    external: ["cloudflare:*"],
  });
  const miniflare = startWorkerd({ ...workerOptionsFor(code, LATEST_DATE), d1Databases: ["DB"], ...DIRECT_SOCKET });
  onTestFinished(() => miniflare.dispose());
  const url = await miniflare.unsafeGetDirectURL();
  const read = (path: string) => call(new URL(path, url), null).answer;

  const { leave } = call(new URL("/work", url), null);
  await expect.poll(() => read("/state")).toMatchObject({ isWorking: true });
  leave();
  await expect.poll(() => read("/state")).toMatchObject({ isDisconnected: true, held: true });

  await expect.poll(() => read("/finish"), { timeout: 15_000 }).toMatchObject({ held: false });
});

const WATCHES_SIGNAL = `
const state = { arrived: false, aborted: false };
export default {
  async fetch(request, _env, ctx) {
    if (request.url.endsWith("/state")) return Response.json(state);
    request.signal.addEventListener("abort", () => (state.aborted = true));
    state.arrived = true;
    const work = scheduler.wait(60_000);
    ctx.waitUntil(work);
    await work;
    return Response.json(null);
  },
};`;

test.each([
  { date: "2026-11-16", aborted: false },
  { date: "2026-11-17", aborted: true },
])("a disconnect aborts request.signal at $date: $aborted", async ({ date, aborted }) => {
  const miniflare = startWorkerd({ ...workerOptionsFor(WATCHES_SIGNAL, date), ...DIRECT_SOCKET });
  onTestFinished(() => miniflare.dispose());
  const url = await miniflare.unsafeGetDirectURL();
  const state = () => call(new URL("/state", url), null).answer;
  const { leave } = call(url, null);
  await expect.poll(state).toMatchObject({ arrived: true });
  leave();
  if (!aborted) await sleep(500);
  await expect.poll(state, { timeout: 10_000 }).toMatchObject({ aborted });
});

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
