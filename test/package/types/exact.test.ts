import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const root = fileURLToPath(new URL("../../..", import.meta.url));

// What else is checked by tsc and never run is checked with the sources.
test("options may be undefined under exactOptionalPropertyTypes, and older decorators are typed", async () => {
  const words = [
    "node_modules/typescript7/bin/tsc",
    "--singleThreaded",
    "-p",
    "test/package/types/exact.tsconfig.json",
  ];
  const run = promisify(execFile)(process.execPath, words, { cwd: root });
  const { stdout } = await run.catch((error: { stdout: string }) => error);
  // What users see are declarations; how the sources themselves fare under the flag is our own business.
  expect(stdout.split("\n").filter((line) => !/^(src|adapters)\/|^ |^$/.test(line))).toEqual([]);
});
