// Runs the tests and the mock of docs/start/testing.md, in Vitest and in each runtime's own test runner.
// test/package/npm/jest.long.test.ts covers Jest.
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../../support/docs/markdown.ts";
import { MOCK_SUITE } from "../../support/docs/mock-suite.ts";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { checkTypes, runVitest } from "../../support/docs/project-commands.ts";
import { findSample, samplesOf } from "../../support/docs/samples.ts";
import { filesOf, NODE_LOCKS } from "../../support/docs/walkthroughs.ts";
import { BUN, DENO, NODE } from "../../support/processes/executables.ts";
import { startProcess } from "../../support/processes/start.ts";

const PAGE = "docs/start/testing.md";
/** test/docs/platforms/cloudflare uses the plugin that a Worker's configuration needs. */
const { "vitest.config.mts": _forWorkers, ...FILES } = filesOf(PAGE);
const FUNCTION = findSample("try-sync.ts");
const LOCKED_CALL = /await locks\.request.*?\n {4}\);/s;
const FURTHER_TESTS = samplesOf(PAGE).filter((code) => code.startsWith("test("));

function createProject(files: Record<string, string> = {}): string {
  return createNodeProject({
    ...FILES,
    "locks.ts": NODE_LOCKS,
    "shop.ts": "export async function syncShop(_shop: number, _work: { signal: AbortSignal }) {}",
    "try-sync.test.ts": [findSample("try-sync.test.ts"), ...FURTHER_TESTS].join("\n"),
    ...files,
  });
}

test("the page's tests pass", async () => {
  expect(await runVitest(createProject())).toBe("4 passed");
});

test("the page's files type-check", async () => {
  expect(await checkTypes(createProject())).toBe("");
});

test("each of the page's tests fails if the function does not use the lock", async () => {
  const withoutLock = FUNCTION.replace(LOCKED_CALL, "await syncShop(shop, { signal: new AbortController().signal });");

  await expect(runVitest(createProject({ "try-sync.ts": withoutLock }))).rejects.toThrow(/Tests +4 failed/);
});

test("the test of two requests fails if the lock is released before the work ends", async () => {
  const releasesEarly = FUNCTION.replace(
    LOCKED_CALL,
    'const [work] = await locks.request("shop:" + shop, (lease) => [syncShop(shop, lease)]); await work;',
  );

  await expect(runVitest(createProject({ "try-sync.ts": releasesEarly }))).rejects.toThrow(/FAIL.*take turns/);
});

test("the test of two requests also notices an early release if waiters poll rarely", async () => {
  const releasesEarly = FUNCTION.replace(
    LOCKED_CALL,
    `const lease = await locks.acquire("shop:" + shop, { retry: () => 2000 });
    await Promise.all([syncShop(shop, lease), lease.release()]);`,
  );

  await expect(runVitest(createProject({ "try-sync.ts": releasesEarly }))).rejects.toThrow(/FAIL.*take turns/);
});

test("the test of two requests fails if the lock is never released, but expires", async () => {
  const neverReleases = FUNCTION.replace(
    LOCKED_CALL,
    'await syncShop(shop, await locks.acquire("shop:" + shop, { ttl: "3s", retry: () => 50 }));',
  );

  await expect(runVitest(createProject({ "try-sync.ts": neverReleases }))).rejects.toThrow(/FAIL.*take turns/);
});

test("after vi.resetModules(), the function and the test still share one mock", async () => {
  const resetTest = `import { expect, test, vi } from "vitest";
    import { locks, resetLocks } from "./locks.mock.js";
    test("is busy", async () => {
      resetLocks({ maxAttempts: 1 });
      await locks.acquire("shop:42");
      vi.resetModules();
      const { trySync } = await import("./try-sync.js");
      expect(await trySync(42)).toBe(409);
    });`;

  expect(await runVitest(createProject({ "try-sync.test.ts": resetTest }))).toBe("1 passed");
});

test("the outage ends with its test", async () => {
  const existingTest = 'test("syncs", async () => expect(await trySync(7)).toBe(200));';
  const tests = [findSample("try-sync.test.ts"), findSample(PAGE, 'next("fail"'), existingTest];

  expect(await runVitest(createProject({ "try-sync.test.ts": tests.join("\n") }))).toBe("3 passed");
});

test("a test that unmocks locks.ts gets the real file", async () => {
  const realTest = `import { expect, test, vi } from "vitest";
    import { locks } from "./locks.js";
    vi.unmock("./locks.js");
    test("is real", () => expect(locks).toBe("real"));`;
  const folder = createProject({ "locks.ts": 'export const locks = "real";', "real.test.ts": realTest });

  expect(await runVitest(folder)).toBe("5 passed");
});

test.for([
  {
    runtime: "Node.js",
    command: [NODE, "--test"],
    imports: 'import { afterEach, beforeEach, test } from "node:test";',
  },
  { runtime: "Bun", command: [BUN, "test"], imports: 'import { afterEach, beforeEach, test } from "bun:test";' },
  // Deno cannot check the declarations of a linked package.
  {
    runtime: "Deno",
    command: [DENO, "test", "--no-check"],
    imports: "const { test } = Deno, { afterEach, beforeEach } = test;",
  },
])("the mock resets and closes its locks in the hooks of $runtime", async ({ command, imports }) => {
  const folder = createNodeProject({
    "package.json": JSON.stringify({ type: "module", dependencies: { holdfast: "*" } }),
    "locks.mock.js": findSample(PAGE, "// locks.mock.ts"),
    "job.test.js": `${imports}
import assert from "node:assert/strict";
import { closeLocks, locks, resetLocks } from "./locks.mock.js";
${MOCK_SUITE}`,
  });
  const env = { DENO_DIR: `${folder}/.deno`, DENO_NO_UPDATE_CHECK: "1" };

  expect(await startProcess(folder, [...command, "./job.test.js"], env).succeeds()).toMatch(/\b3 pass|pass 3\b/);
});

const BUSY_TEST = `import assert from "node:assert/strict";
import { test } from "node:test";
import { locks, resetLocks } from "./locks.mock.js";
import { trySync } from "./try-sync.js";

test("is busy", async () => {
  resetLocks({ maxAttempts: 1 });
  await locks.acquire("shop:42");
  assert.equal(await trySync(42), 409);
});`;

/** The arguments of the page's command that loads this file. */
function argumentsFor(preload: string, page = PAGE): string[] {
  return findSample(page, `./${preload}`)
    .trim()
    .split(/[\s\\]+/)
    .slice(1);
}

const PRELOAD_FILES = {
  ...filesOf(PAGE),
  "locks.ts": NODE_LOCKS,
  "shop.ts": "export async function syncShop() {}",
  "try-sync.test.ts": BUSY_TEST,
};

/** Returns those files with another extension in their imports. */
function preloadFilesWith(extension: string): Record<string, string> {
  const files = Object.entries(PRELOAD_FILES).map(([path, code]) => [path, code.replaceAll('.js"', `${extension}"`)]);
  return Object.fromEntries(files);
}

test("the preload file mocks locks.ts in Node.js", async () => {
  const folder = createNodeProject(preloadFilesWith(".ts"));

  expect(await startProcess(folder, [NODE, ...argumentsFor("locks.preload.ts")]).succeeds()).toMatch(/pass 1\b/);
});

test("with tsx, the preload file also mocks imports that end in .js", async () => {
  const folder = createNodeProject(PRELOAD_FILES);
  const command = [NODE, "--import", "tsx", ...argumentsFor("locks.preload.ts")];

  expect(await startProcess(folder, command, { TSX_DISABLE_CACHE: "1" }).succeeds()).toMatch(/pass 1\b/);
});

/** Like ts-node/register, this compiles TypeScript for `require` only, and does not map ".js" to ".ts". */
const REGISTER = `const { readFileSync } = require("node:fs");
const { transformSync } = require(${JSON.stringify(join(root, "node_modules/esbuild"))});

require.extensions[".ts"] = (module, file) =>
  module._compile(transformSync(readFileSync(file, "utf8"), { loader: "ts", format: "cjs" }).code, file);`;

test("the CommonJS preload file mocks locks.ts", async () => {
  const page = "docs/operate/errors.md";
  const folder = createNodeProject({
    ...preloadFilesWith(""),
    "package.json": "{}",
    "register.cjs": REGISTER,
    "locks.preload.cjs": findSample(page, "// locks.preload.cjs"),
  });
  const args = argumentsFor("locks.preload.cjs", page).map((arg) => arg.replace("ts-node/register", "./register.cjs"));

  expect(await startProcess(folder, [NODE, ...args]).succeeds()).toMatch(/pass 1\b/);
});
