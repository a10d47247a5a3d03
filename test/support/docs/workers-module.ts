/** Stands for `cloudflare:workers` where the examples run in Node.js. */
import type { LocksNamespace } from "../../../adapters/durable-object.ts";
import { createFakeNamespace } from "./fake-clients.ts";

export { waitUntil } from "./fake-clients.ts";

export const variables = {
  UPSTASH_REDIS_REST_URL: "https://example.upstash.io",
  UPSTASH_REDIS_REST_TOKEN: "token",
  LOCK_PREFIX: "lock:",
};

/** No example that runs here uses a database, so those bindings only exist for the type check. */
interface Bindings {
  LOCKS: LocksNamespace;
  DB: {
    batch(statements: object[]): Promise<unknown>;
    prepare(sql: string): { bind(...values: unknown[]): object };
  };
  HYPERDRIVE: { connectionString: string };
}

export const env: typeof variables & Bindings = { ...variables, LOCKS: createFakeNamespace() } as typeof variables &
  Bindings;
