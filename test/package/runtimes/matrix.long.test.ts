import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

test("the suite passes in every runtime with every adapter that works there", { timeout: 3_600_000 }, async () => {
  // It prints one line per runtime, and inherits HOLDFAST_LONG.
  const matrix = spawn(process.execPath, [fileURLToPath(new URL("run.ts", import.meta.url))], { stdio: "inherit" });
  expect(await once(matrix, "close")).toEqual([0, null]);
});
