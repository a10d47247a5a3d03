// Checks that a walkthrough's tests notice the usual mistakes in its route.
import { describe, expect, test } from "vitest";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { runVitest } from "../../support/docs/project-commands.ts";
import { findSample } from "../../support/docs/samples.ts";
import {
  filesOf,
  NEXT_PAGE,
  NODE_PAGE,
  testCommandsOf,
  VERCEL_PAGE,
  WORKERS_PAGE,
} from "../../support/docs/walkthroughs.ts";

const MISTAKES = [
  {
    mistake: "does not return its work",
    edit: (route: string) => route.replace(/(syncShop\(.*\)),/, "{ $1; },"),
    // The other requests have either not responded yet, or found the lock free.
    failure: /expected \[( 200, 200 )?\] to deeply equal/,
  },
  {
    mistake: "waits for the lock",
    edit: (route: string) => route.replace("{ wait: 0 }", "{}"),
    failure: "timed out in 5000ms",
  },
  {
    mistake: "never releases the lock",
    edit: (route: string) => route.replace(/locks\.request\((.*{ wait: 0 }), /, "locks.acquire($1).then("),
    failure: "expected 409 to be 200",
  },
  {
    mistake: "has one name for all shops",
    edit: (route: string) => route.replace(/`shop:.*`/, '"shop"'),
    failure: "expected [ 409, 409 ] to deeply equal",
  },
];

// Vercel's handler and test are those of Workers.
describe.for([NODE_PAGE, WORKERS_PAGE])("the test of %s", (page) => {
  test.for(MISTAKES)("fails if the route $mistake", async ({ edit, failure }) => {
    const folder = createNodeProject({ ...filesOf(page), "sync.ts": edit(findSample(page, "// sync.ts")) });

    // Without flags, because only Vitest's default timeout is shorter than the default wait.
    await expect(runVitest(folder, [])).rejects.toThrow(failure);
  });
});

describe.for([NODE_PAGE, VERCEL_PAGE, WORKERS_PAGE])("the command of %s", (page) => {
  const flags = [...testCommandsOf(page).run.split(" ").slice(3), "--testTimeout", "60000"];

  test("runs the page's test without a backend", async () => {
    expect(await runVitest(createNodeProject(filesOf(page)), flags)).toBe("1 passed");
  });

  test("fails if test.include leaves it out", async () => {
    const folder = createNodeProject({
      ...filesOf(page),
      "vitest.config.ts": 'export default { test: { globals: true, include: ["src/*.test.ts"] } };',
      "src/existing.test.ts": 'test("passes", () => {});',
    });

    await expect(runVitest(folder, flags)).rejects.toThrow("No test files found");
  });
});

test("Vercel's test also passes next to the Next.js handler", async () => {
  const folder = createNodeProject({
    ...filesOf(NEXT_PAGE),
    "app/sync.test.ts": findSample("lib/sync.test.ts"),
  });

  expect(await runVitest(folder)).toBe("1 passed");
});
