import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { tryCommand } from "../../support/processes/command.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));

// The other type-only tests are checked together with the sources.
test("options accept undefined under exactOptionalPropertyTypes, and legacy decorators type-check", async () => {
  const words = [
    "node_modules/typescript7/bin/tsc",
    "--singleThreaded",
    "-p",
    "test/package/types/exact.tsconfig.json",
  ];
  const { stdout } = await tryCommand(process.execPath, words, { cwd: root });
  // Ignore errors in the sources, because users see only the declarations.
  expect(stdout.split("\n").filter((line) => !/^(src|adapters)\/|^ |^$/.test(line))).toEqual([]);
});
