// Runs the manual's mock in each runtime's own test runner. test/package/npm/jest.long.test.ts covers Jest.
import { expect, test } from "vitest";
import { MOCK_SUITE } from "../../support/docs/mock-suite.ts";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { findSample } from "../../support/docs/samples.ts";
import { BUN, DENO } from "../../support/processes/executables.ts";
import { NODE_VERSIONS } from "../../support/processes/nodes.ts";
import { startProcess } from "../../support/processes/start.ts";

test.for([
  ...NODE_VERSIONS.map(({ major, file }) => ({
    runtime: `Node.js ${major}`,
    command: [file, "--test"],
    imports: 'import { afterEach, beforeEach, test } from "node:test";',
  })),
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
    "locks.mock.js": findSample("docs/testing.md", "// locks.mock.ts"),
    "job.test.js": `${imports}
import assert from "node:assert/strict";
import { closeLocks, locks, resetLocks } from "./locks.mock.js";
${MOCK_SUITE}`,
  });
  const env = { DENO_DIR: `${folder}/.deno`, DENO_NO_UPDATE_CHECK: "1" };

  expect(await startProcess(folder, [...command, "./job.test.js"], env).succeeds()).toMatch(/\b3 pass|pass 3\b/);
});
