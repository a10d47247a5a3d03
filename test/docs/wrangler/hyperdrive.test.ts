// Builds the Worker of the Hyperdrive steps with Wrangler. test/docs/backends runs it against PostgreSQL.
import { expect, test } from "vitest";
import { root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { workerFiles } from "../../support/docs/walkthroughs.ts";
import { createProject } from "./project.ts";

const PAGE = "docs/backends/d1-and-hyperdrive.md";

/** Starts from the project of a new Worker, as the steps do. */
function buildWith(settings: object): Promise<string> {
  const config = {
    ...JSON.parse(findSample("docs/start/install.md", "compatibility_date")),
    ...JSON.parse(`{${findSample(PAGE, "localConnectionString")}}`),
    ...settings,
  };
  const { run } = createProject({
    ...workerFiles("upstash"),
    "wrangler.jsonc": JSON.stringify(config),
    "locks.ts": findSample("locks.ts", "env.HYPERDRIVE"),
  });

  return run(`ln -s "${root}/node_modules/pg" node_modules/pg && wrangler deploy --dry-run`);
}

test("the Hyperdrive Worker builds with the setting that the steps name", async () => {
  expect(await buildWith({})).toContain("Total Upload");
});

test("the Hyperdrive Worker does not build without that setting", async () => {
  await expect(buildWith({ compatibility_flags: [] })).rejects.toThrow("Could not resolve");
});
