// An application that keeps more than its locks in Upstash, with Upstash's own libraries.
import { Ratelimit } from "@upstash/ratelimit";
import { Redis } from "@upstash/redis";
import { expect, onTestFinished, test } from "vitest";
import { MANUAL_REDIS_URL, startDevServer } from "../support/docs/dev-server.ts";
import { findSample } from "../support/docs/samples.ts";
import { startRedis } from "../support/servers/redis.ts";

/** Too long to end during a test. */
const WINDOW = "3650 d";

async function connectAsDocumented(): Promise<Redis> {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());

  const command = findSample("docs/backends/upstash.md", "npx --no-install holdfast dev", MANUAL_REDIS_URL);
  const { url } = await startDevServer(command.replace(MANUAL_REDIS_URL, redis.url));
  return new Redis({ url, token: "local" });
}

test.each([
  ["a fixed window", Ratelimit.fixedWindow(3, WINDOW)],
  ["a sliding window", Ratelimit.slidingWindow(3, WINDOW)],
  ["a token bucket", Ratelimit.tokenBucket(3, WINDOW, 3)],
])("@upstash/ratelimit enforces and resets %s", async (_, limiter) => {
  const limits = new Ratelimit({ redis: await connectAsDocumented(), limiter, ephemeralCache: false, timeout: 0 });

  const verdicts = await Promise.all(Array.from({ length: 5 }, () => limits.limit("visitor")));
  expect(verdicts.filter(({ success }) => success)).toHaveLength(3);

  await limits.resetUsedTokens("visitor");
  expect(await limits.limit("visitor")).toMatchObject({ success: true });
});

test("a subscriber receives what the application publishes", async () => {
  const redis = await connectAsDocumented();
  const subscriber = redis.subscribe("news");
  onTestFinished(() => subscriber.unsubscribe());
  const received = new Promise((resolve) => subscriber.on("message", resolve));
  await new Promise((resolve) => subscriber.on("subscribe", resolve));

  await redis.publish("news", { title: "one, two\nthree" });

  expect(await received).toEqual({ channel: "news", message: { title: "one, two\nthree" } });
});

test("in memory, the rate limiter's error says to add --redis", async () => {
  const { url } = await startDevServer();
  const limits = new Ratelimit({
    redis: new Redis({ url, token: "local" }),
    limiter: Ratelimit.fixedWindow(3, WINDOW),
  });

  await expect(limits.limit("visitor")).rejects.toThrow("start it with --redis");
});
