import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const program = fileURLToPath(new URL("with-node-test.ts", import.meta.url));

test("node:test's fake timers work as docs/testing.md describes", async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ["--test-reporter=tap", program]);
  expect(stdout).toMatch(/^# pass 4$/m);
  expect(stdout).toMatch(/^# fail 0$/m);
});
