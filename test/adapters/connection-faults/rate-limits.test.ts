// The HTTP clients, against a backend that limits their rate.
import { Redis } from "@upstash/redis";
import { afterAll, test } from "vitest";
import { database } from "../../../adapters/database.ts";
import { upstash } from "../../../adapters/upstash.ts";
import {
  connectTurso,
  createLibsqlClient,
  createTursoCompatClient,
  neon,
  neonConfig,
} from "../../support/drivers/sql.ts";
import { SECRET, SECRET as token } from "./entries.ts";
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

const { fetchEndpoint, fetchFunction } = neonConfig;
afterAll(() => void Object.assign(neonConfig, { fetchEndpoint, fetchFunction }));
neonConfig.fetchEndpoint = (host, port) => `http://${host}:${port}/sql`;
neonConfig.fetchFunction = undefined;

testRateLimit("Neon over HTTP", (url) => database(neon(`postgres://locks:${SECRET}@${new URL(url).host}/postgres`)));

// These clients report the status only if the body has no `message`.
const BODIES = ["JSON", "HTML", "no body"] as const;
testRateLimit("@libsql/client", (url) => database(createLibsqlClient({ url })), BODIES);
testRateLimit("@tursodatabase/serverless", (url) => database(connectTurso({ url })), BODIES);
testRateLimit("@tursodatabase/serverless/compat", (url) => database(createTursoCompatClient({ url })), BODIES);
