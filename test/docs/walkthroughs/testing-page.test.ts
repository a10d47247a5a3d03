// Runs the tests of docs/start/testing.md in Vitest, against its function and against broken copies of it.
import { describe, expect, test } from "vitest";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { findCode } from "../../support/docs/prose.ts";
import { findSample, samplesOf } from "../../support/docs/samples.ts";
import { filesOf, NODE_LOCKS, NODE_PAGE, VERCEL_PAGE, WORKERS_PAGE } from "../../support/docs/walkthroughs.ts";
import { checkTypes, runVitest } from "./commands.ts";

const PAGE = "docs/start/testing.md";
const FUNCTION = findSample(PAGE, "// sync.ts");
const LOCKED_CALL = /await locks\.request.*?\n {4}\);/s;
const FURTHER_TESTS = samplesOf(PAGE).filter((code) => code.startsWith("test("));

function createProject(files: Record<string, string> = {}): string {
  return createNodeProject({
    ...filesOf(PAGE),
    "locks.ts": NODE_LOCKS,
    "shop.ts": "export async function syncShop(_shop: number, _work: { signal: AbortSignal }) {}",
    "sync.test.ts": [findSample(PAGE, "// sync.test.ts"), ...FURTHER_TESTS].join("\n"),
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

  await expect(runVitest(createProject({ "sync.ts": withoutLock }))).rejects.toThrow(/Tests +4 failed/);
});

test("the test of two requests fails if the lock is released before the work ends", async () => {
  const releasesEarly = FUNCTION.replace(
    LOCKED_CALL,
    'const [work] = await locks.request("shop:" + shop, (lease) => [syncShop(shop, lease)]); await work;',
  );

  await expect(runVitest(createProject({ "sync.ts": releasesEarly }))).rejects.toThrow(/FAIL.*take turns/);
});

test("the test of two requests also notices an early release if waiters poll rarely", async () => {
  const releasesEarly = FUNCTION.replace(
    LOCKED_CALL,
    `const lease = await locks.acquire("shop:" + shop, { retry: () => 2000 });
    await Promise.all([syncShop(shop, lease), lease.release()]);`,
  );

  await expect(runVitest(createProject({ "sync.ts": releasesEarly }))).rejects.toThrow(/FAIL.*take turns/);
});

test("the test of two requests fails if the lock is never released, but expires", async () => {
  const neverReleases = FUNCTION.replace(
    LOCKED_CALL,
    'await syncShop(shop, await locks.acquire("shop:" + shop, { ttl: "3s", retry: () => 50 }));',
  );

  await expect(runVitest(createProject({ "sync.ts": neverReleases }))).rejects.toThrow(/FAIL.*take turns/);
});

test("after vi.resetModules(), the function and the test still share one mock", async () => {
  const resetTest = `import { expect, test, vi } from "vitest";
    import { locks, resetLocks } from "./locks.mock.js";
    test("is busy", async () => {
      resetLocks({ maxAttempts: 1 });
      await locks.acquire("shop:42");
      vi.resetModules();
      const { sync } = await import("./sync.js");
      expect(await sync(42)).toBe(409);
    });`;

  expect(await runVitest(createProject({ "sync.test.ts": resetTest }))).toBe("1 passed");
});

test("the outage ends with its test", async () => {
  const existingTest = 'test("syncs", async () => expect(await sync(7)).toBe(200));';
  const tests = [findSample(PAGE, "// sync.test.ts"), findSample(PAGE, 'next("fail"'), existingTest];

  expect(await runVitest(createProject({ "sync.test.ts": tests.join("\n") }))).toBe("3 passed");
});

test("a test that unmocks locks.ts gets the real file", async () => {
  const realTest = `import { expect, test, vi } from "vitest";
    import { locks } from "./locks.js";
    ${findCode(PAGE, "vi.unmock")};
    test("is real", () => expect(locks).toBe("real"));`;
  const folder = createProject({ "locks.ts": 'export const locks = "real";', "real.test.ts": realTest });

  expect(await runVitest(folder)).toBe("5 passed");
});

describe.for([WORKERS_PAGE, VERCEL_PAGE, NODE_PAGE])("%s", (page) => {
  test.for([
    { name: "mock", pattern: /import { memory }.*mockLocks\(.*/s },
    { name: "setup file", pattern: /vi\.mock\(.*/s },
    { name: "afterEach hook for Vitest", pattern: /afterEach\([^;]*vi\..*?\n\n/s },
  ])("has the same $name", ({ pattern }) => {
    const codeIn = (path: string) => samplesOf(path).flatMap((code) => code.match(pattern) ?? []);

    expect(codeIn(page)).toHaveLength(1);
    expect(codeIn(page)).toEqual(codeIn(PAGE));
  });
});
