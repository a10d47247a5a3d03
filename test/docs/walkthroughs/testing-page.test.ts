// Runs the tests of docs/testing.md in Vitest, against its function and against broken copies of it.
import { expect, test } from "vitest";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { findSample, samplesOf } from "../../support/docs/samples.ts";
import { filesOf, NODE_LOCKS, NODE_PAGE, VERCEL_PAGE, WORKERS_PAGE } from "../../support/docs/walkthroughs.ts";
import { checkTypes, runVitest } from "./commands.ts";

const PAGE = "docs/testing.md";
const FUNCTION = findSample(PAGE, "// sync.ts");
const FURTHER_TESTS = samplesOf(PAGE).filter((code) => code.startsWith("test("));

function createProject(sync: string = FUNCTION): string {
  return createNodeProject({
    ...filesOf(PAGE),
    "locks.ts": NODE_LOCKS,
    "shop.ts": "export async function syncShop(_shop: number, _work: { signal: AbortSignal }) {}",
    "sync.ts": sync,
    "sync.test.ts": [findSample(PAGE, "// sync.test.ts"), ...FURTHER_TESTS].join("\n"),
  });
}

test("the page's tests pass", async () => {
  expect(await runVitest(createProject())).toBe("4 passed");
});

test("the page's files type-check", async () => {
  expect(await checkTypes(createProject())).toBe("");
});

test("each of the page's tests fails if the function does not use the lock", async () => {
  const withoutLock = FUNCTION.replace(
    /await locks\.request.*?\n {4}\);/s,
    "await syncShop(shop, { signal: new AbortController().signal });",
  );

  await expect(runVitest(createProject(withoutLock))).rejects.toThrow(/Tests +4 failed/);
});

test.each([WORKERS_PAGE, VERCEL_PAGE, NODE_PAGE])("%s has the same mock", (page) => {
  const mockOf = (path: string) => findSample(path, "function resetLocks(").replace(/^.*\n/, "");

  expect(mockOf(page)).toBe(mockOf(PAGE));
});
