// Follows the Workers walkthrough with the tools that it names.
import { expect, test } from "vitest";
import { devVarsFor } from "../../../support/docs/dev-server.ts";
import { read } from "../../../support/docs/markdown.ts";
import { findSample } from "../../../support/docs/samples.ts";
import {
  MOCK_FILES,
  PLUGIN_CONFIG,
  SYNC_PATH,
  WORKER_ADAPTERS,
  WORKERS_PAGE,
  workerConfig,
  workerFiles,
  workerLocks,
} from "../../../support/docs/walkthroughs.ts";
import { createProject, type Project } from "../../../support/docs/worker-project.ts";
import { startMockService } from "../../../support/network/mock-service.ts";

const [, moduleType = "commonjs"] =
  /npm pkg set type=(\w+)/.exec(findSample("docs/start/install.md", "npm init")) ?? [];

const PACKAGE = { "package.json": JSON.stringify({ type: moduleType }) };

const PLUGIN = { "vitest.config.mts": PLUGIN_CONFIG };

/** The plugin's configuration with these setup files. */
function withSetupFiles(...setupFiles: string[]): string {
  return PLUGIN_CONFIG.replace("plugins:", `test: ${JSON.stringify({ setupFiles })}, $&`);
}

/** The Durable Objects project with the plugin and the mock, and without its test, so that a test can add its own. */
const { "sync.test.ts": _test, ...FILES } = {
  ...PACKAGE,
  ...workerFiles("durableObject"),
  ...MOCK_FILES,
  "vitest.config.mts": withSetupFiles("./locks.setup.ts"),
} as Record<string, string>;

/** Only passes if the route gets the mock. */
const THROUGH_ROUTER = `import { expect, test } from "vitest";
import { locks } from "./locks.mock.js";
${findSample("docs/start/testing.md", "exports.default").replace("const response = await", "const post = () =>")}
test("is busy", async () => {
  expect(url).toContain("${SYNC_PATH}");
  await locks.acquire("shop:42");
  expect((await post()).status).toBe(409);
});`;

/** A project without bindings, whose Worker and tests come from a folder next to this file. */
function createFixtureProject(folder: string): Project {
  return createProject({
    ...FILES,
    "wrangler.jsonc": findSample("docs/start/install.md", "compatibility_date"),
    "worker.ts": read(`test/docs/platforms/cloudflare/${folder}/worker.js`),
    "worker.test.ts": read(`test/docs/platforms/cloudflare/${folder}/tests.js`),
  });
}

test.for(WORKER_ADAPTERS)("with %s, the Worker and its tests type-check without any secrets", async (adapter) => {
  const handler = 'import worker from "./worker.js"; worker satisfies ExportedHandler<Env>;';
  const { run } = createProject({ ...PACKAGE, ...workerFiles(adapter), ...PLUGIN, "handler.ts": handler });
  await run("wrangler types && tsc --init");

  expect(await run("tsc --noEmit")).toBe("");
});

test("with a hand-written Env, the Worker type-checks after a cast, whether or not the generated types have the binding", async () => {
  const { run, save } = createProject({ ...FILES, "wrangler.jsonc": JSON.stringify(workerConfig("upstash")) });
  await run("wrangler types && tsc --init");
  await expect(run("tsc --noEmit")).rejects.toThrow("LOCKS");

  save(
    "locks.ts",
    workerLocks("durableObject").replace("env.LOCKS", "(env as unknown as { LOCKS: DurableObjectNamespace }).LOCKS"),
  );
  expect(await run("tsc --noEmit")).toBe("");

  save("wrangler.jsonc", JSON.stringify(workerConfig("durableObject")));
  await run("wrangler types");
  expect(await run("tsc --noEmit")).toBe("");
});

test("the Upstash Worker type-checks once its secrets exist", async () => {
  const devVars = devVarsFor("https://upstash.invalid");
  const { run } = createProject({ ...PACKAGE, ...workerFiles("upstash"), ".dev.vars": devVars });

  expect(await run("wrangler types && tsc --init")).toContain("UPSTASH_REDIS_REST_TOKEN");
  expect(await run("tsc --noEmit")).toBe("");
});

test.for(WORKER_ADAPTERS)("with %s, the Worker passes its tests in the plugin, without a server", async (adapter) => {
  const server = await startMockService(() => ({ status: 401, body: "" }));
  const { run } = createProject({
    ...PACKAGE,
    ...workerFiles(adapter),
    ...PLUGIN,
    ".dev.vars": devVarsFor(server.url),
  });

  expect(await run("vitest run --testTimeout 60000")).toMatch(/Tests +1 passed \(1\)/);
  expect(server.calls).toEqual([]);
});

test("the Worker's tests pass without a package type, as in Cloudflare's templates", async () => {
  const { run } = createProject({ "package.json": "{}", ...workerFiles("durableObject"), ...PLUGIN });

  expect(await run("vitest run --testTimeout 60000")).toMatch(/Tests +1 passed \(1\)/);
});

test("a test through the router gets the mock although another setup file loads the Worker", async () => {
  const { run } = createProject({
    ...FILES,
    "migrations.ts": 'import "cloudflare:test";',
    "vitest.config.mts": withSetupFiles("./locks.setup.ts", "./migrations.ts"),
    "router.test.ts": THROUGH_ROUTER,
  });

  expect(await run("vitest run --testTimeout 60000")).toMatch(/Tests +1 passed \(1\)/);
});

test("the Worker's tests do not load its main file", async () => {
  const { run } = createProject({
    ...PACKAGE,
    ...workerFiles("upstash"),
    ...PLUGIN,
    "worker.ts": 'throw new Error("The main file was loaded");',
  });

  expect(await run("vitest run --testTimeout 60000")).toMatch(/Tests +1 passed \(1\)/);
});

test("in the plugin, resetting or closing the mock does not fail the run with another request's work", async () => {
  const { run } = createFixtureProject("mock-reset");

  expect(await run("vitest run --testTimeout 60000")).toMatch(/Tests +5 passed \(5\)/);
});

/** Like Cloudflare's Vite plugin, this bundles the Worker, and points Wrangler at the bundle. */
const BUILD = {
  "package.json": JSON.stringify({
    type: moduleType,
    scripts: { build: "wrangler deploy --config wrangler.jsonc --dry-run --outdir dist" },
  }),
  ".wrangler/deploy/config.json": JSON.stringify({ configPath: "../../dist/wrangler.json" }),
  "dist/wrangler.json": JSON.stringify({ ...workerConfig("upstash"), main: "worker.js" }),
  "dist/worker.js": 'export default { fetch: () => new Response("Built before the lock was added") };',
};

test.for([
  { project: "has no build", files: PACKAGE },
  { project: "has an outdated build", files: BUILD },
])("the deploy command uploads the lock if the project $project", async ({ files }) => {
  const { run } = createProject({ ...workerFiles("upstash"), ...files });

  await run(`${findSample(WORKERS_PAGE, "wrangler deploy").trim()} --dry-run --outdir "$PWD/upload"`);

  expect(await run("cat upload/worker.js")).toContain("getLocks");
});

// Wrangler only reads `.env` and its variants if there is no `.dev.vars`.
test.each([
  ["wrangler types --include-runtime=false", ".dev.vars"],
  ["wrangler types --include-runtime=false", ".env"],
  ["vitest run --reporter verbose", ".dev.vars"],
  ["vitest run --reporter verbose", ".env"],
])("%s loads %s, but not the CLI's credentials", async (command, loaded) => {
  const { run } = createProject({
    ...FILES,
    [loaded]: "FOR_DEVELOPMENT=1\n",
    ".env.holdfast.local": "FOR_PRODUCTION=1\n",
    "worker.test.ts": `import { env } from "cloudflare:workers";
import { test } from "vitest";
test("prints its variables", () => console.log(Object.keys(env)));`,
  });

  const printed = await run(command);
  expect(printed).toContain("FOR_DEVELOPMENT");
  expect(printed).not.toContain("FOR_PRODUCTION");
});

test("memory() serves every API in the plugin, across requests and within one", async () => {
  const { run } = createFixtureProject("every-api");

  expect(await run("vitest run --testTimeout 60000")).toMatch(/Tests +\d+ passed \(/);
});
