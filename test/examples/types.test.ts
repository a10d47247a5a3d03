import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { read } from "../support/docs/markdown.ts";
import { typeCheck } from "../support/docs/type-check.ts";
import { DENO, NODE, TSC } from "../support/processes/executables.ts";
import { startProcess } from "../support/processes/start.ts";
import { install, PROJECTS } from "./support/deployed.ts";
import { addSamples } from "./support/next-samples.ts";

const examples = fileURLToPath(new URL("../../examples", import.meta.url));
/** These folders hold files to copy, and are not projects. */
const MODULES = ["fencing", "patterns"];
const commands: Record<string, string[]> = { "deno-server": [DENO, "check", "--cached-only", "main.ts"] };

test.each(PROJECTS)("%s compiles", async (example) => {
  const folder = mkdtempSync(join(tmpdir(), "holdfast-types-"));
  try {
    install(example, folder);
    if (example === "vercel-next") addSamples(folder);
    const { code, printed } = await startProcess(folder, commands[example] ?? [NODE, TSC]).ended;
    expect({ code, printed }).toMatchObject({ code: 0 });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

test.each(MODULES)("each file of %s compiles on its own", (example) => {
  const files = readdirSync(join(examples, example)).filter((file) => file.endsWith(".ts"));
  const blocks = files
    .map((file) => `examples/${example}/${file}`)
    .map((page) => ({ page, line: 1, language: "ts", runnable: false, code: read(page) }));
  expect(typeCheck(blocks)).toBe("");
});
