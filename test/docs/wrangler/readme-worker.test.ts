// Follows the README and the testing page with the tools that they name.
import { expect, test } from "vitest";
import { read } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { createProject } from "./project.ts";

const [, moduleType = "commonjs"] = /npm pkg set type=(\w+)/.exec(findSample("README.md", "npm init")) ?? [];

const FILES = {
  "package.json": JSON.stringify({ type: moduleType }),
  "wrangler.jsonc": findSample("README.md", "compatibility_date"),
  "worker.ts": findSample("README.md", "ExecutionContext"),
  "vitest.config.ts": findSample("docs/testing.md", "cloudflareTest"),
  "worker.test.ts": findSample("docs/testing.md", "cloudflare:workers"),
};

test("the README's Worker and its test type-check, before and after its secrets exist", async () => {
  const handler = 'import worker from "./worker.js"; worker satisfies ExportedHandler<Env>;';
  const { run, save } = createProject({ ...FILES, "handler.ts": handler });
  await run("wrangler types && tsc --init");
  expect(await run("tsc --noEmit")).toBe("");

  save(".dev.vars", "UPSTASH_REDIS_REST_URL=https://upstash.invalid\nUPSTASH_REDIS_REST_TOKEN=token\n");
  expect(await run("wrangler types")).toContain("UPSTASH_REDIS_REST_TOKEN");
  expect(await run("tsc --noEmit")).toBe("");
});

test("the README's Worker passes the manual's test in Cloudflare's Vitest plugin", async () => {
  expect(await createProject(FILES).run("vitest run")).toMatch(/Tests +1 passed \(1\)/);
});

test("memory() serves every API in the plugin, across requests and within one", async () => {
  const { run } = createProject({
    ...FILES,
    "worker.ts": read("test/docs/wrangler/every-api/worker.js"),
    "worker.test.ts": read("test/docs/wrangler/every-api/tests.js"),
  });

  expect(await run("vitest run --testTimeout 60000")).toMatch(/Tests +\d+ passed \(/);
});
