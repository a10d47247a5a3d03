// Follows the Upstash guide and the testing page with the tools that they name.
import { expect, test } from "vitest";
import { devVarsOf } from "../../support/docs/dev-server.ts";
import { read } from "../../support/docs/markdown.ts";
import { findCode } from "../../support/docs/prose.ts";
import { findSample } from "../../support/docs/samples.ts";
import { startMockService } from "../examples/support/mock-service.ts";
import { createProject } from "./project.ts";

const [, moduleType = "commonjs"] = /npm pkg set type=(\w+)/.exec(findSample("README.md", "npm init")) ?? [];

const FILES = {
  "package.json": JSON.stringify({ type: moduleType }),
  "wrangler.jsonc": findSample("docs/upstash.md", "compatibility_date"),
  "worker.ts": findSample("docs/upstash.md", "ExecutionContext"),
  "vitest.config.ts": findSample("docs/testing.md", "cloudflareTest"),
  "worker.test.ts": findSample("docs/testing.md", "cloudflare:workers"),
};

test("the manual's Worker and its test type-check, before and after its secrets exist", async () => {
  const handler = 'import worker from "./worker.js"; worker satisfies ExportedHandler<Env>;';
  const { run, save } = createProject({ ...FILES, "handler.ts": handler });
  await run("wrangler types && tsc --init");
  expect(await run("tsc --noEmit")).toBe("");

  save(".dev.vars", devVarsOf("docs/upstash.md", "https://upstash.invalid"));
  expect(await run("wrangler types")).toContain("UPSTASH_REDIS_REST_TOKEN");
  expect(await run("tsc --noEmit")).toBe("");
});

test("the manual's Worker passes the manual's test in the Vitest plugin, without a server", async () => {
  const server = await startMockService(() => ({ status: 401, body: "" }));
  const { run } = createProject({ ...FILES, ".dev.vars": devVarsOf("docs/upstash.md", server.url) });

  expect(await run("vitest run")).toMatch(/Tests +1 passed \(1\)/);
  expect(server.calls).toEqual([]);
});

// Wrangler only reads `.env` and its variants if there is no `.dev.vars`.
test.each([
  ["wrangler types --include-runtime=false", ".dev.vars"],
  ["wrangler types --include-runtime=false", ".env"],
  ["vitest run --reporter verbose", ".dev.vars"],
  ["vitest run --reporter verbose", ".env"],
])("%s loads %s, but not the CLI's credentials", async (command, loaded) => {
  const [, credentials = ""] = /--env-file (\S+)/.exec(findCode("docs/runbook.md", "--env-file .")) ?? [];
  const { run } = createProject({
    ...FILES,
    [loaded]: "FOR_DEVELOPMENT=1\n",
    [credentials]: "FOR_PRODUCTION=1\n",
    "worker.test.ts": `import { env } from "cloudflare:workers";
import { test } from "vitest";
test("prints its variables", () => console.log(Object.keys(env)));`,
  });

  const printed = await run(command);
  expect(printed).toContain("FOR_DEVELOPMENT");
  expect(printed).not.toContain("FOR_PRODUCTION");
});

test("memory() serves every API in the plugin, across requests and within one", async () => {
  const { run } = createProject({
    ...FILES,
    "worker.ts": read("test/docs/wrangler/every-api/worker.js"),
    "worker.test.ts": read("test/docs/wrangler/every-api/tests.js"),
  });

  expect(await run("vitest run --testTimeout 60000")).toMatch(/Tests +\d+ passed \(/);
});
