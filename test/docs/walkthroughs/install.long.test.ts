// Resolves the walkthroughs' test packages against the npm registry, without downloading them.
import { expect, test } from "vitest";
import { findCode } from "../../support/docs/prose.ts";
import { NODE_PAGE, VERCEL_PAGE } from "../../support/docs/walkthroughs.ts";
import { createEmptyProject } from "../wrangler/packed-project.ts";

const INSTALL = "--save-dev vitest";

// create-next-app writes this range.
const MANIFEST = JSON.stringify({ devDependencies: { "@types/node": "^20" } });

test.for([
  { page: VERCEL_PAGE, getCommand: () => findCode(VERCEL_PAGE, INSTALL) },
  { page: NODE_PAGE, getCommand: () => findCode(NODE_PAGE, INSTALL).replace("vitest", findCode(NODE_PAGE, "vitest@")) },
])("$page installs Vitest in a project that has @types/node 20", { timeout: 600_000 }, async ({ getCommand }) => {
  const project = createEmptyProject();
  project.save("package.json", MANIFEST);
  await project.install("npm install --package-lock-only");

  await project.install(`${getCommand()} --package-lock-only`);

  expect(project.read("package-lock.json")).toContain("node_modules/vitest");
});
