/** Runs the recipe of Cache a result in workerd, and against a real Redis during outages. */
import { Redis } from "ioredis";
import { describe, expect, type TestContext, test, vi } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks } from "../../../src/index.ts";
import { cached } from "../../../src/single-flight.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { startTcpProxy, type TcpProxy } from "../../support/network/tcp-proxy.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { BACKENDS } from "../../support/worker-recipes/backends.ts";
import { CROWD_SIZE, startRecipe } from "../../support/worker-recipes/fixture.ts";
import { PATIENT_CACHED_RESULT } from "./worker-recipes.ts";

describe.for(BACKENDS)("the cache on $name", (backend) => {
  test("a crowd shares one computation if nothing is cached", async (context) => {
    const recipe = await startRecipe(PATIENT_CACHED_RESULT, backend, context);
    const finishWork = recipe.holdWork();

    const responses = recipe.fetchAsCrowd();
    await recipe.waitForRequests(CROWD_SIZE);
    finishWork();

    expect(await responses).toEqual(Array(CROWD_SIZE).fill("200 result 1"));
    await recipe.expectWithinLimit();
  });

  test("a crowd receives the stale result during one refresh", async (context) => {
    const recipe = await startRecipe(PATIENT_CACHED_RESULT, backend, context);
    await recipe.fetchText("/seed");
    const finishWork = recipe.holdWork();

    expect(await recipe.fetchAsCrowd()).toEqual(Array(CROWD_SIZE).fill("200 old"));

    await recipe.fetchText("/restore");
    finishWork();
    await recipe.expectWithinLimit();
    expect(await recipe.fetchText()).toBe("200 result 1");
    expect(recipe.countWork()).toBe(1);
  });

  test("after a failed refresh, requests receive the stale result until a later refresh succeeds", async (context) => {
    const recipe = await startRecipe(PATIENT_CACHED_RESULT, backend, context);
    await recipe.fetchText("/seed");
    recipe.failFirstWork();
    await recipe.fetchText();
    await recipe.waitUntilIdle();

    expect(await recipe.fetchText()).toBe("200 old");

    await expect.poll(() => recipe.fetchText(), { interval: 200 }).toMatch(/^200 result/);
    await recipe.expectWithinLimit();
  });

  test("a result is cached although its client disconnects", async (context) => {
    const recipe = await startRecipe(PATIENT_CACHED_RESULT, backend, context);
    const finishWork = recipe.holdWork();
    const request = recipe.send();
    await recipe.waitForWork();

    await recipe.disconnect(request);
    finishWork();

    expect(await recipe.fetchText()).toBe("200 result 1");
    await recipe.expectWithinLimit();
  });
});

const RATES = { USD: 1.1 };

interface Outage {
  replicas?: number;
  begin(proxy: TcpProxy): unknown;
}

const OUTAGES: Record<string, Outage> = {
  "a closed port": { begin: (proxy) => proxy.refuse() },
  "a silent connection": { begin: (proxy) => proxy.blackhole(true) },
  "a full Redis": { begin: ({ url }) => sendOnce(url, "CONFIG", "SET", "maxmemory", "1") },
  "a missing replica": { replicas: 1, begin() {} },
};

async function setUp({ onTestFinished }: TestContext, replicas?: number) {
  const server = await startRedis();
  const proxy = await startTcpProxy(server.port);
  const client = new Redis(proxy.url).on("error", () => {});
  const locks = createLocks(ioredis(client, { replicas }), { onEvent() {} });
  onTestFinished(async () => {
    const closing = locks.close();
    client.disconnect();
    await closing;
    await Promise.all([proxy.close(), server.stop()]);
  });
  await client.ping();

  const fetchRates = vi.fn(async () => RATES);
  const scope = { locks, cached, fetchRates };
  const getRates = new AsyncFunction(...Object.keys(scope), `${sampleBody("rates.ts")}return getRates("EUR");`);
  return { proxy, fetchRates, rates: () => getRates(...Object.values(scope)) };
}

test.concurrent.for(Object.entries(OUTAGES))(
  "the work runs once without a lock: %s",
  { timeout: 60_000 },
  async ([, outage], context) => {
    const { proxy, fetchRates, rates } = await setUp(context, outage.replicas);
    await outage.begin(proxy);

    // The test times out before the call's wait ends.
    expect(await rates()).toEqual(RATES);

    expect(fetchRates).toHaveBeenCalledOnce();
  },
);
