// Runs the walkthroughs' reads through `eval` on the real @upstash/redis client.
import { Redis } from "@upstash/redis";
import { describe, expect, test } from "vitest";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { VERCEL_PAGE, WORKERS_PAGE } from "../../support/docs/walkthroughs.ts";
import { startUpstash } from "./worker.ts";

describe.for([WORKERS_PAGE, VERCEL_PAGE])("the reads of %s", (page) => {
  function readBoth(redis: Redis): Promise<unknown[]> {
    const body = `${sampleBody(page, "redis.eval(")} return [value, status];`;
    return new AsyncFunction("redis", "key", "hashKey", body)(redis, "coupon", "order");
  }

  test("return what the client has written", async () => {
    const redis = new Redis(await startUpstash());

    for (const value of ["done", 42, true, { used: true }, ["a", "b"]]) {
      await redis.set("coupon", value);
      await redis.hset("order", { status: value });

      expect(await readBoth(redis)).toEqual([value, value]);
    }
  });

  test("return null for a missing key", async () => {
    const redis = new Redis(await startUpstash());

    expect(await readBoth(redis)).toEqual([null, null]);
  });
});
