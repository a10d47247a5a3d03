/** Stands for `cloudflare:workers` where the examples run in Node.js. */
import type { LocksNamespace } from "../../../adapters/durable-object.ts";
import { createFakeNamespace } from "../../support/docs/fake-clients.ts";

export { waitUntil } from "../../support/docs/fake-clients.ts";

export const variables = { UPSTASH_REDIS_REST_URL: "https://example.upstash.io", UPSTASH_REDIS_REST_TOKEN: "token" };

export const env: typeof variables & { LOCKS: LocksNamespace } = { ...variables, LOCKS: createFakeNamespace() };
