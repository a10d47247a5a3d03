// Runs the Upstash page's reads through `eval` on the real @upstash/redis client.
import { Redis } from "@upstash/redis";
import { expect, test } from "vitest";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { startUpstash } from "../../support/docs/upstash-worker.ts";

function readBoth(redis: Redis): Promise<unknown[]> {
  const body = `${sampleBody("docs/backends/upstash.md", "redis.eval(")} return [value, status];`;
  return new AsyncFunction("redis", "key", "hashKey", body)(redis, "coupon", "order");
}

test("the reads return what the client has written", async () => {
  const redis = new Redis(await startUpstash());

  for (const value of ["done", 42, true, { used: true }, ["a", "b"]]) {
    await redis.set("coupon", value);
    await redis.hset("order", { status: value });

    expect(await readBoth(redis)).toEqual([value, value]);
  }
});

test("the reads return null for a missing key", async () => {
  const redis = new Redis(await startUpstash());

  expect(await readBoth(redis)).toEqual([null, null]);
});
