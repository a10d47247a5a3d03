// Runs the tests of docs/start/testing.md in Vitest, against its function and against broken copies of it.
import { expect, test } from "vitest";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { checkTypes, runVitest } from "../../support/docs/project-commands.ts";
import { findSample, samplesOf } from "../../support/docs/samples.ts";
import { filesOf, NODE_LOCKS } from "../../support/docs/walkthroughs.ts";

const PAGE = "docs/start/testing.md";
/** test/docs/wrangler has the plugin that a Worker's configuration needs. */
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
