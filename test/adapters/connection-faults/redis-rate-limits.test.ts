import { Redis } from "@upstash/redis";
import { test } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { SECRET as token } from "./entries.ts";
import { MIN_DELAY, retryAgainst, testRateLimit } from "./rate-limits.ts";

testRateLimit("Upstash over fetch", (url) => upstash({ url, token }));

// This client never reports the status, so the body has to name the rate limit.
testRateLimit("@upstash/redis", (url) => upstash(new Redis({ url, token })), ["JSON", "HTML"]);

test.concurrent.for([
  ["fetch", (url: string) => upstash({ url, token })],
  ["@upstash/redis", (url: string) => upstash(new Redis({ url, token }))],
  [
    "@upstash/redis without pipelines",
    (url: string) => upstash(new Redis({ url, token, enableAutoPipelining: false })),
  ],
] as const)("%s backs off when Upstash reports its rate limit with HTTP 200", async ([, connect], { expect }) => {
  const body = '{"error":"Your database has been temporarily rate-limited, please contact support."}';
  const { delay, error } = await retryAgainst(connect, { status: 200, type: "application/json", body });
  expect(delay).toBeGreaterThan(MIN_DELAY);
  expect(`${error}`).toMatch(/rate.limit.*Send fewer requests/);
});
