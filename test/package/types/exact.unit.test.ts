import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const root = fileURLToPath(new URL("../../..", import.meta.url));

// The other type-only tests are checked together with the sources.
test("options accept undefined under exactOptionalPropertyTypes, and legacy decorators type-check", async () => {
  const words = [
    "node_modules/typescript7/bin/tsc",
    "--singleThreaded",
    "-p",
    "test/package/types/exact.tsconfig.json",
  ];
  const run = promisify(execFile)(process.execPath, words, { cwd: root });
  const { stdout } = await run.catch((error: { stdout: string }) => error);
  // Ignore errors in the sources, because users see only the declarations.
  expect(stdout.split("\n").filter((line) => !/^(src|adapters)\/|^ |^$/.test(line))).toEqual([]);
});
