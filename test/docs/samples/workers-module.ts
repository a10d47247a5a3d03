/** Stands for `cloudflare:workers` where the examples run in Node.js. */
import { createFakeNamespace } from "../../support/docs/fake-clients.ts";

export { waitUntil } from "../../support/docs/fake-clients.ts";

export const variables = {
  UPSTASH_REDIS_REST_URL: "https://example.upstash.io",
  UPSTASH_REDIS_REST_TOKEN: "token",
  LOCK_PREFIX: "lock:",
};

/** No example that runs here uses the other bindings. */
export const env = { ...variables, LOCKS: createFakeNamespace() } as typeof variables & Env;
