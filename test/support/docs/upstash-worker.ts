import { Response } from "miniflare";
import { onTestFinished } from "vitest";
import { startRedis } from "../servers/redis.ts";
import { startRestServer } from "../upstash/server.ts";
import { type Sample, startSample, walkthroughWorker } from "./worker-samples.ts";

const WORKER: string = walkthroughWorker("upstash");

/** A program next to an Upstash `locks.ts`, whose lock is deleted during its work. It prints the error's code, if any. */
export const EVICTED_HOLDER: string = `import { locks } from "./locks.ts";
  const { UPSTASH_REDIS_REST_URL: url, UPSTASH_REDIS_REST_TOKEN: token } = process.env;
  const headers = { authorization: "Bearer " + token };
  const evict = () => fetch(url, { method: "POST", headers, body: '["DEL", "lock:job"]' });
  await locks.request("job", evict).catch((error) => console.log(error.code));`;

/** Starts an emulator of Upstash until the test ends. `variables` are the Worker's secrets. */
export async function startUpstash(): Promise<{ url: string; token: string; variables: Record<string, string> }> {
  const redis = await startRedis();
  const { url, token, close } = await startRestServer({ redisUrl: redis.url });
  onTestFinished(() => close().then(() => redis.stop()));
  return { url, token, variables: { UPSTASH_REDIS_REST_URL: url, UPSTASH_REDIS_REST_TOKEN: token } };
}

/** Runs a Worker on Upstash until the test ends, with `work` as its `syncInventory`. */
export async function startWorker(work: () => unknown, isDown = () => false, code: string = WORKER): Promise<Sample> {
  const { url, token, variables } = await startUpstash();
  return startSample(
    code,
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
    variables,
  );
}
