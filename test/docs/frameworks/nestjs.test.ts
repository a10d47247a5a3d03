import { execFileSync } from "node:child_process";
import { join } from "node:path";
import ts from "typescript";
import { expect, test } from "vitest";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { findSample } from "../../support/docs/samples.ts";

test("the example in docs/platforms/frameworks.md runs under Nest, and closes the locks after the workers and before the database", () => {
  const sample = findSample("locks.module.ts");
  const { outputText } = ts.transpileModule(sample, {
    compilerOptions: {
      target: ts.ScriptTarget.ES2023,
      module: ts.ModuleKind.ESNext,
      experimentalDecorators: true,
      emitDecoratorMetadata: true,
    },
  });
  const folder = createNodeProject({ "invoices.mjs": outputText });

  const program = join(import.meta.dirname, "over-memory.ts");
  const printed = execFileSync(process.execPath, [program, join(folder, "invoices.mjs")], { encoding: "utf8" });

  expect(printed).toBe("true settled 7\nnull\nsettled 8\nsettled last\njob finished\nCLOSED\nsettled 10\n");
});
