import { expect, inject, onTestFinished, test } from "vitest";
import { upstash } from "../../../../adapters/upstash.ts";
import { subscribe } from "../../../../adapters/upstash-subscribe.ts";
import { createLocks } from "../../../../src/index.ts";
import { startRestServer } from "../../../support/upstash/server.ts";

test("the Upstash adapters ignore whitespace around the URL and token", async () => {
  const server = await startRestServer({ redisUrl: inject("redisUrl") });
  const [url, token] = [` ${server.url}/ \r\n`, `\n${server.token}\r\n`];
  const env = { UPSTASH_REDIS_REST_URL: "\n", KV_REST_API_URL: url, KV_REST_API_TOKEN: token };
  const options = { prefix: `${inject("redisPrefix")}padded:`, fence: false };
  const holder = createLocks(upstash.fromEnv(env), options);
  const waiter = createLocks(upstash({ url, token, subscribe }), options);
  onTestFinished(async () => {
    await Promise.all([holder.close(), waiter.close()]);
    await server.close();
  });
  const lease = await holder.acquire("x");
  const waited = waiter.request("x", () => "done");
  await expect.poll(() => server.requests.map(({ command }) => command[0])).toContain("SUBSCRIBE");
  await lease.release();
  expect(await waited).toBe("done");
});
