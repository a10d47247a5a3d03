/** Evaluates the manual's samples with the variables that a build or a deployment has. */
import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, type Locks, type LocksOptions } from "../../../src/index.ts";
import { sampleBody, sampleExports } from "../../support/docs/samples.ts";

type Variables = Record<string, string>;

interface Sample {
  getLocks(): Locks;
}

const CREDENTIALS = { KV_REST_API_URL: "https://upstash.invalid", KV_REST_API_TOKEN: "token" };
const PRODUCTION = { VERCEL_ENV: "production", VERCEL_TARGET_ENV: "production" };
const PREVIEW = { VERCEL_ENV: "preview", VERCEL_TARGET_ENV: "preview" };
const STAGING = { VERCEL_ENV: "preview", VERCEL_TARGET_ENV: "staging" };

/** Imports the page's first sample that reads Upstash's variables, but keeps its locks in memory. */
function importSample(page: string, env: Variables): Sample & { prefixes: unknown[] } {
  const prefixes: unknown[] = [];
  function createInMemory(_transport: unknown, options?: LocksOptions): Locks {
    prefixes.push(options?.prefix);
    return createLocks(memory({ wakeups: false }), options);
  }

  const modules = {
    holdfast: { createLocks: createInMemory },
    "holdfast/upstash": { upstash },
    "next/server": { after() {} },
    "@vercel/functions": { waitUntil() {} },
  };
  const globals = { globalThis: {}, process: { env } };
  return { ...sampleExports<Sample>(page, "fromEnv(process.env)", modules, globals), prefixes };
}

test.each(["docs/platforms/vercel.md", "docs/platforms/nextjs.md", "docs/api/upstash.md"])(
  "without credentials, the module in %s only throws on first use",
  (page) => {
    const { getLocks } = importSample(page, PRODUCTION);

    expect(getLocks).toThrow("UPSTASH_REDIS_REST_URL");
  },
);

test.each<[Variables, string]>([
  [PRODUCTION, "lock:"],
  [{ VERCEL_ENV: "production" }, "lock:"],
  [{ APP_ENV: "live" }, "lock-live:"],
  [PREVIEW, "lock-preview:"],
  [STAGING, "lock-staging:"],
  [{ ...PREVIEW, APP_ENV: "production" }, "lock:"],
])("with %j, the Next.js prefix is %s", async (env, prefix) => {
  const { getLocks, prefixes } = importSample("docs/platforms/nextjs.md", { ...CREDENTIALS, ...env });

  await getLocks().close();

  expect(prefixes).toEqual([prefix]);
});

test.each<Variables>([{}, { APP_ENV: "" }])("with %j, Next.js refuses to guess its prefix", (env) => {
  const { getLocks } = importSample("docs/platforms/nextjs.md", { ...CREDENTIALS, ...env });

  expect(getLocks).toThrow("APP_ENV");
});

test.each<[Variables, string]>([
  [PRODUCTION, "lock:"],
  [PREVIEW, "lock:"],
  [STAGING, "lock-staging:"],
])("once previews are listed as live, the Vercel function's prefix with %j is %s", (env, prefix) => {
  const code = sampleBody("lib/locks.ts", "const LIVE").replace('["production"]', '["production", "preview"]');
  const scope = { process: { env: { ...CREDENTIALS, ...env } }, upstash, waitUntil() {}, createLocks: vi.fn() };

  new Function(...Object.keys(scope), `${code} getLocks();`)(...Object.values(scope));

  expect(scope.createLocks.mock.lastCall?.[1]).toMatchObject({ prefix });
});

test.each<[Variables, string]>([
  [PRODUCTION, "lock:"],
  [{ APP_ENV: "live" }, "lock:"],
  [PREVIEW, "lock-preview:"],
  [STAGING, "lock-staging:"],
])("with %j, the Vercel function's prefix is %s", async (env, prefix) => {
  const { getLocks, prefixes } = importSample("docs/platforms/vercel.md", { ...CREDENTIALS, ...env });

  await getLocks().close();

  expect(prefixes).toEqual([prefix]);
});
