/** Finds the code samples in the manual, and turns them into code that a test can run. */
import { transformSync } from "esbuild";
import { blocksOf, read } from "./markdown.ts";

/** Returns the code blocks of a page in order, optionally only those in one language. */
export function samplesOf(page: string, language?: string): string[] {
  const blocks = blocksOf({ path: page, text: read(page) });
  return blocks.filter((block) => language === undefined || block.language === language).map(({ code }) => code);
}

/** Returns the page's first code block that contains every part, and throws if there is none. */
export function findSample(page: string, ...parts: string[]): string {
  const sample = samplesOf(page).find((code) => parts.every((part) => code.includes(part)));
  if (sample === undefined) throw new Error(`${page} has no sample with ${parts.join(" and ")}`);
  return sample;
}

/** Compiles a sample into a function, from the names of its free variables followed by its code. */
export const AsyncFunction = (async () => {}).constructor as new (
  ...parts: string[]
) => (...given: unknown[]) => Promise<never>;

/** Strips the imports, exports and types from a module. A default export becomes `worker`. */
export function toFunctionBody(code: string): string {
  const body = code
    .replace(/^import [^;]*;\n|^export \{[^;]*;\n|^export (?=const|async|function|interface|type)/gm, "")
    .replace(/^export default/m, "const worker =");
  return transformSync(body, { loader: "ts" }).code;
}

/** Returns a sample as a function body. */
export function sampleBody(page: string, part: string): string {
  return toFunctionBody(findSample(page, part));
}

/** Returns a module of examples/ as a function body, so that a test can supply its timers and process. */
export function exampleFileBody(path: string): string {
  return toFunctionBody(read(`examples/${path}`));
}

/** Returns a sample compiled to CommonJS. */
export function sampleAsCommonJs(page: string, part: string): string {
  return transformSync(findSample(page, part), { loader: "ts", format: "cjs" }).code;
}

/** Evaluates a sample as a module that can import `modules`, and returns its exports. */
export function sampleExports<T>(
  page: string,
  part: string,
  modules: Record<string, unknown>,
  globals: object = {},
): T {
  const module = { exports: {} };
  const scope = { ...globals, module, require: (name: string) => modules[name] };
  new Function(...Object.keys(scope), `{${sampleAsCommonJs(page, part)}}`)(...Object.values(scope));
  return module.exports as T;
}

/** Returns the async function with this name, without running the rest of the sample that declares it. */
export async function sampleFunction<T>(page: string, name: string, scope: object): Promise<T> {
  const sample = findSample(page, `async function ${name}(`);
  const [, declaration = ""] = /^(?:export )?(async function[\s\S]*?^})/m.exec(sample) ?? [];
  const body = `${toFunctionBody(declaration)}return ${name};`;
  return new AsyncFunction(...Object.keys(scope), body)(...Object.values(scope));
}
