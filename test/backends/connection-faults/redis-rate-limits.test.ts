import { Redis } from "@upstash/redis";
import { upstash } from "../../../adapters/upstash.ts";
import { SECRET as token } from "./entries.ts";
import { testRateLimit } from "./rate-limits.ts";

testRateLimit("Upstash over fetch", (url) => upstash({ url, token }));

// This client never reports the status, so the body has to name the rate limit.
testRateLimit("@upstash/redis", (url) => upstash(new Redis({ url, token })), ["JSON", "HTML"]);
testRateLimit("@upstash/redis without the adapter", (url) => new Redis({ url, token }), ["JSON", "HTML"]);
