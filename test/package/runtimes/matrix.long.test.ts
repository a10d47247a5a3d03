import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

test("in every runtime the suite passes over every transport that it has", { timeout: 3_600_000 }, async () => {
  // It prints a line for each runtime, and takes HOLDFAST_LONG from us.
  const matrix = spawn(process.execPath, [fileURLToPath(new URL("run.ts", import.meta.url))], { stdio: "inherit" });
  expect(await once(matrix, "close")).toEqual([0, null]);
});
