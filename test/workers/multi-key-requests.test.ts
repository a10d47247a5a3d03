/** Counts the subrequests of a multi-key lock in a Worker, including its release. */
import { expect, onTestFinished, test } from "vitest";
import { bundleWithDist } from "../support/cloudflare/bundle.ts";
import { startWorkerd, workerOptionsFor } from "../support/cloudflare/workerd.ts";
import { root } from "../support/docs/markdown.ts";
import { respClient } from "../support/redis/resp.ts";
import { startRedis } from "../support/servers/redis.ts";
import { startRestServer } from "../support/upstash/server.ts";

const WORKER = `
import { createLocks } from "holdfast";
import { upstash } from "holdfast/upstash";

export default {
  async fetch(request, env, ctx) {
    const seats = await request.json();
    const locks = createLocks(upstash.fromEnv(env), { waitUntil: ctx });
    return Response.json(await locks.request(seats, (lease) => lease.names));
  },
};`;

test("an order of 24 seats takes 2 subrequests, and leaves no seat locked", async () => {
  const redis = await startRedis();
  const rest = await startRestServer({ redisUrl: redis.url });
  const inspector = respClient(redis.url);
  const code = await bundleWithDist({ stdin: { contents: WORKER, resolveDir: root }, platform: "neutral" });
  const miniflare = startWorkerd({
    ...workerOptionsFor(code),
    bindings: { UPSTASH_REDIS_REST_URL: rest.url, UPSTASH_REDIS_REST_TOKEN: rest.token },
  });
  onTestFinished(async () => {
    await miniflare.dispose();
    await rest.close();
    inspector.close();
    await redis.stop();
  });
  const seats = Array.from({ length: 24 }, (_, index) => `seat:${index}`);

  const response = await miniflare.dispatchFetch("http://worker/", { method: "POST", body: JSON.stringify(seats) });

  expect(await response.json()).toEqual(seats);
  expect(rest.requests.map(({ commands }) => commands.length)).toEqual([2, 24]);
  expect(await inspector.send("KEYS", "lock:*")).toEqual([]);
});
