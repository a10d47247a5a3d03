import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { transform } from "esbuild";
import { ModuleKind, ScriptTarget } from "typescript/sync";
import * as decorators from "../../src/decorators.ts";
import { transpile } from "../support/typescript.ts";
import type { Invoices } from "./invoices.ts";

const source = await readFile(fileURLToPath(new URL("invoices.ts", import.meta.url)), "utf8");

const byTypeScript = (experimentalDecorators: boolean) => () =>
  transpile(source, { module: ModuleKind.CommonJS, target: ScriptTarget.ES2022, experimentalDecorators });

const byEsbuild = (experimentalDecorators: boolean) => async () =>
  (
    await transform(source, {
      loader: "ts",
      format: "cjs",
      target: "es2022",
      tsconfigRaw: { compilerOptions: { experimentalDecorators } },
    })
  ).code;

/** The compilers that users are likely to use, each with standard and legacy decorators. */
export const COMPILERS: [string, () => string | Promise<string>][] = [
  ["TypeScript", byTypeScript(false)],
  ["TypeScript, experimentalDecorators", byTypeScript(true)],
  ["esbuild", byEsbuild(false)],
  ["esbuild, experimentalDecorators", byEsbuild(true)],
];

export function evaluate(code: string): { Invoices: typeof Invoices } {
  const module = { exports: {} as { Invoices: typeof Invoices } };
  new Function("module", "exports", "require", code)(module, module.exports, () => decorators);
  return module.exports;
}
