import { Response } from "miniflare";
import { onTestFinished } from "vitest";
import { type Sample, startSample, walkthroughWorker } from "../../support/docs/worker-samples.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { startRestServer } from "../../support/upstash/server.ts";

/** Runs the Worker from docs/workers.md on Upstash, in workerd, until the test ends. */
export async function startWorker(work: () => unknown, isDown = () => false): Promise<Sample> {
  const redis = await startRedis();
  const { url, token, close } = await startRestServer({ redisUrl: redis.url });
  onTestFinished(() => close().then(() => redis.stop()));
  return startSample(
    walkthroughWorker()
      .replace(/^export \{ LocksObject.*/m, 'import { upstash } from "holdfast/upstash";')
      .replace("durableObject(env.LOCKS)", "upstash.fromEnv(env)"),
    async (request) => {
      if (!request.url.startsWith(url)) return work();
      if (isDown()) return new Response("Service Unavailable", { status: 503 });
      const reply = await fetch(url, {
        method: "POST",
        headers: { authorization: `Bearer ${token}` },
        body: await request.text(),
      });
      return new Response(await reply.text(), { status: reply.status });
    },
    { UPSTASH_REDIS_REST_URL: url, UPSTASH_REDIS_REST_TOKEN: token },
  );
}
