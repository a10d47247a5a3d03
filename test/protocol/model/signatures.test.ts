import { spawnSync } from "node:child_process";
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { root } from "../../support/docs/markdown.ts";

const COMPARISON = /(?<=\boutcome [!=]== ")\w+/g;

test("the compiler rejects a typo in every comparison of an outcome", () => {
  const folder = mkdtempSync(join(tmpdir(), "holdfast-outcomes-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const name of ["src", "adapters", "package.json", "tsconfig.json", "tsconfig.source.json"]) {
    cpSync(join(root, name), join(folder, name), { recursive: true });
  }
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));

  // Each typo is unique, so that it can be found in the compiler's errors.
  const typos: string[] = [];
  for (const file of globSync("{src,adapters}/**/*.ts", { cwd: folder })) {
    const misspelled = readFileSync(join(folder, file), "utf8").replace(COMPARISON, (outcome, offset) => {
      const typo = `${outcome} in ${file} at ${offset}`;
      typos.push(typo);
      return typo;
    });
    writeFileSync(join(folder, file), misspelled);
  }

  const compiler = [join(root, "node_modules/typescript/bin/tsc"), "--noEmit", "--project", "tsconfig.source.json"];
  const { stdout } = spawnSync(process.execPath, compiler, { cwd: folder, encoding: "utf8" });

  expect(typos.length).toBeGreaterThan(50);
  expect(typos.filter((typo) => !stdout.includes(`"${typo}"`))).toEqual([]);
});
