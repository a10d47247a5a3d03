import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const child = fileURLToPath(new URL("../../support/collect-child.ts", import.meta.url));

test("an unreferenced lease stops renewing once garbage collected, but one in use does not (default optimization)", async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ["--expose-gc", child]);
  expect(JSON.parse(stdout)).toEqual({ dropped: 0, kept: 30, request: 30, result: "done", held: true, timers: 0 });
});
