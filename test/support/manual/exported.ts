import { transformSync } from "esbuild";
import { blocksOf, read } from "./markdown.ts";

/** Returns the page's first example that contains `part`, compiled to CommonJS. */
export function compiled(page: string, part: string): string {
  const sample = blocksOf({ path: page, text: read(page) }).find(({ code }) => code.includes(part));
  if (!sample) throw new Error(`${page} has no example with ${part}`);
  return transformSync(sample.code, { loader: "ts", format: "cjs" }).code;
}

/** Evaluates the page's first example that contains `part` as a module, and returns its exports. */
export function exported<T>(page: string, part: string, modules: Record<string, unknown>, globals: object = {}): T {
  const code = compiled(page, part);
  const module = { exports: {} };
  const scope = { ...globals, module, require: (name: string) => modules[name] };
  new Function(...Object.keys(scope), `{${code}}`)(...Object.values(scope));
  return module.exports as T;
}
