import { expect, test } from "vitest";
import { runCommand } from "../../../support/processes/command.ts";
import { readCatalog } from "./catalog.ts";

/** Long enough to try every seed. It also stops a bug that makes a run hang. */
const timeout = 300_000;

test.for(readCatalog().map(({ name }) => name))("the simulation finds the bug %s", { timeout }, async (name) => {
  const { stdout } = await runCommand(process.execPath, [`${import.meta.dirname}/main.ts`, name], { timeout });

  expect(stdout).toMatch(/^seed \d+ breaks invariant/);
});
