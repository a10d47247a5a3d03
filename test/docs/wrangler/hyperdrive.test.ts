// Builds the Worker of the Hyperdrive steps with Wrangler. test/docs/cloudflare runs it against PostgreSQL.
import { expect, test } from "vitest";
import { root } from "../../support/docs/markdown.ts";
import { findCode } from "../../support/docs/prose.ts";
import { findSample } from "../../support/docs/samples.ts";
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
    "wrangler.jsonc": JSON.stringify(config),
    "worker.ts": findSample(PAGE, "env.HYPERDRIVE"),
  });

  return run(`ln -s "${root}/node_modules/pg" node_modules/pg && wrangler deploy --dry-run`);
}

test("the Hyperdrive Worker builds with the setting that the steps name", async () => {
  const flag = JSON.parse(findCode(PAGE, "nodejs_compat"));

  expect(await buildWith({ compatibility_flags: [flag] })).toContain("Total Upload");
});

test("the Hyperdrive Worker does not build without that setting", async () => {
  await expect(buildWith({})).rejects.toThrow("Could not resolve");
});
