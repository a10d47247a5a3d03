import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const child = fileURLToPath(new URL("../../support/collect-traced-child.ts", import.meta.url));

test("an unreferenced traced lease is garbage collected, stops renewing and ends its span", async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ["--expose-gc", child], { timeout: 60_000 });
  expect(JSON.parse(stdout)).toEqual({ dropped: 0, restored: 0, kept: 30, held: true, ended: 2 });
}, 60_000);
