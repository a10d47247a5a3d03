// Counts a Worker's subrequests on the emulator, in real time, while ioredis callers use the same Redis.
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks } from "../../../src/index.ts";
import { bundleWithDist } from "../../support/cloudflare/bundle.ts";
import { startWorkerd, workerOptionsFor } from "../../support/cloudflare/workerd.ts";
import { root } from "../../support/docs/markdown.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { startRestServer } from "../../support/upstash/server.ts";
import { FREE_PLAN_SUBREQUESTS, LIMITS, SERVICE_CALLERS, SETUPS, WORK_MS, WORKER_OPTIONS } from "./mixed-callers.ts";

const WORKER = `
import { createLocks } from "holdfast";
import { upstash } from "holdfast/upstash";
import { subscribe } from "holdfast/upstash-subscribe";

export default {
  async fetch(_request, env, ctx) {
    const backend = upstash.fromEnv(env, env.SUBSCRIBES ? { subscribe } : {});
    const locks = createLocks(backend, { ...JSON.parse(env.OPTIONS), waitUntil: ctx });
    const outcome = await locks.request("inventory", () => "served").catch(({ code }) => code);
    await locks.close();
    return new Response(outcome);
  },
};`;

const cells = SETUPS.flatMap((setup) => LIMITS.map((limit) => ({ ...setup, limit })));

// One at a time, because a Worker that is starved of CPU time sends fewer requests.
test.for(cells)("$label, limit $limit: the Worker fits the free plan", async (cell, { expect, onTestFinished }) => {
  const { limit, workerSubscribes = false, servicePolls } = cell;
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const { url, token, requests, close } = await startRestServer({ redisUrl: redis.url });
  onTestFinished(close);

  const contents = await bundleWithDist({ stdin: { contents: WORKER, resolveDir: root } });
  const bindings = {
    UPSTASH_REDIS_REST_URL: url,
    UPSTASH_REDIS_REST_TOKEN: token,
    SUBSCRIBES: workerSubscribes,
    OPTIONS: JSON.stringify({ limit, ...WORKER_OPTIONS }),
  };
  const miniflare = startWorkerd({ ...workerOptionsFor(contents), bindings });
  onTestFinished(() => miniflare.dispose());
  await miniflare.ready;

  const client = new Redis(redis.url);
  const service = createLocks(ioredis(client, { wakeups: !servicePolls }), { limit, wait: "5m" });
  onTestFinished(() => service.close().then(() => client.disconnect()));
  const calls = Array.from({ length: SERVICE_CALLERS * limit }, () =>
    service.request("inventory", () => sleep(WORK_MS)),
  );
  await expect.poll(() => service.query("inventory")).toMatchObject({ held: true });

  const outcome = await (await miniflare.dispatchFetch("http://worker/")).text();
  await Promise.all(calls);

  expect(outcome).toBeOneOf(workerSubscribes ? ["served"] : ["served", "TIMEOUT"]);
  expect(requests.length).toBeLessThanOrEqual(FREE_PLAN_SUBREQUESTS);
});
