// Checks that a walkthrough's tests notice the usual mistakes in its route.
import { describe, expect, test } from "vitest";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { findCode } from "../../support/docs/prose.ts";
import { findSample } from "../../support/docs/samples.ts";
import { filesOf, NODE_PAGE, VERCEL_PAGE, WORKERS_PAGE } from "../../support/docs/walkthroughs.ts";
import { runVitest } from "./commands.ts";

const ROUTE = findSample(NODE_PAGE, "// app.ts");

test.for([
  {
    mistake: "does not return its work",
    route: ROUTE.replace(/(syncShop\(.*\)),/, "{ $1; },"),
    // The second request has either not responded yet, or found the lock free.
    failure: /expected (undefined|200) to be 409/,
  },
  { mistake: "waits for the lock", route: ROUTE.replace("{ wait: 0 }", "{}"), failure: "timed out in 5000ms" },
  {
    mistake: "never releases the lock",
    route: ROUTE.replace(/locks\.request\((.*{ wait: 0 }), /, "locks.acquire($1).then("),
    failure: "expected 409 to be 200",
  },
  {
    mistake: "has one name for all shops",
    route: ROUTE.replace(/`shop:.*`/, '"shop"'),
    failure: "expected 200 to be 409",
  },
])("the page's tests fail if the route $mistake", async ({ route, failure }) => {
  const folder = createNodeProject({ ...filesOf(NODE_PAGE), "app.ts": route });

  // Without flags, because only Vitest's default timeout is shorter than the default wait.
  await expect(runVitest(folder, [])).rejects.toThrow(failure);
});

describe.for([NODE_PAGE, VERCEL_PAGE])("the command of %s", (page) => {
  const flags = [...findCode(page, "vitest run").split(" ").slice(3), "--testTimeout", "60000"];

  test("runs the page's tests", async () => {
    expect(await runVitest(createNodeProject(filesOf(page)), flags)).toBe("3 passed");
  });

  test("fails if test.include leaves them out", async () => {
    const folder = createNodeProject({
      ...filesOf(page),
      "vitest.config.ts": 'export default { test: { globals: true, include: ["src/*.test.ts"] } };',
      "src/existing.test.ts": 'test("passes", () => {});',
    });

    await expect(runVitest(folder, flags)).rejects.toThrow("No test files found");
  });
});

test.for([WORKERS_PAGE, VERCEL_PAGE])("%s has the same tests", (page) => {
  const testsOf = (path: string) => findSample(path, "afterEach(").split("afterEach(")[1];

  expect(testsOf(page)).toBe(testsOf(NODE_PAGE));
});
