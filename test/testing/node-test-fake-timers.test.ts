import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { runCommand } from "../support/processes/command.ts";

const program = fileURLToPath(new URL("with-node-test.ts", import.meta.url));

test("node:test's fake timers work as docs/start/testing-clocks.md describes", async () => {
  const { stdout } = await runCommand(process.execPath, ["--test-reporter=tap", program]);
  expect(stdout).toMatch(/^# pass 4$/m);
  expect(stdout).toMatch(/^# fail 0$/m);
});
