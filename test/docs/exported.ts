import { transformSync } from "esbuild";
import { blocksOf, read } from "./markdown.ts";

/** Evaluates the page's first example that contains `part` as a module, and returns its exports. */
export function exported<T>(page: string, part: string, modules: Record<string, unknown>, globals: object = {}): T {
  const sample = blocksOf({ path: page, text: read(page) }).find(({ code }) => code.includes(part));
  if (!sample) throw new Error(`${page} has no example with ${part}`);
  const { code } = transformSync(sample.code, { loader: "ts", format: "cjs" });
  const module = { exports: {} };
  const scope = { ...globals, module, require: (name: string) => modules[name] };
  new Function(...Object.keys(scope), `{${code}}`)(...Object.values(scope));
  return module.exports as T;
}
