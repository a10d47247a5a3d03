import { afterAll, expect, test } from "vitest";
import { bundleWorker } from "../support/cloudflare/bundle.ts";
import { startWorkerd, workerOptionsFor } from "../support/cloudflare/workerd.ts";
import { startRedis } from "../support/servers/redis.ts";

const script = await bundleWorker({
  entryPoints: [`${import.meta.dirname}/entries/node-redis.ts`],
  platform: "node",
  external: ["@node-rs/xxhash", "@opentelemetry/api"],
  // node-redis loads the modules of Node.js with require().
  banner: { js: 'import { createRequire } from "node:module"; const require = createRequire("/");' },
});
const server = await startRedis();
const miniflare = startWorkerd({
  ...workerOptionsFor(script),
  compatibilityFlags: ["nodejs_compat"],
  bindings: { REDIS_URL: server.url },
});
afterAll(() => miniflare.dispose().finally(server.stop));

test.each(["connects", "reconnects"])("a single attempt succeeds while node-redis %s", async (moment) => {
  const response = await miniflare.dispatchFetch(`http://worker/${moment}`);

  expect(await response.text()).toBe("ran");
});

test("a grant from database 0 does not count if node-redis gives up after its handshake", async () => {
  const response = await miniflare.dispatchFetch("http://worker/gives-up");

  expect(await response.text()).toMatch(/^LockBackendError/);
});
