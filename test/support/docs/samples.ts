/** Finds the code samples in the manual, and turns them into code that a test can run. */
import { transformSync } from "esbuild";
import { blocksOf, pages, read } from "./markdown.ts";

/** Returns the code blocks of a page in order, optionally only those in one language. */
export function samplesOf(page: string, language?: string): string[] {
  const blocks = blocksOf({ path: page, text: read(page) });
  return blocks.filter((block) => language === undefined || block.language === language).map(({ code }) => code);
}

/** The file that a sample names in its first line, as in `// report.ts` or `# job.sh`, or after its `#!` line. */
function fileNameOf(code: string): string | undefined {
  return /^(?:#!.*\n)?(?:\/\/|#|--) (\S*\.\w+)\n/.exec(code)?.[1];
}

/**
 * Returns the sample that contains every part. `source` is the file that the sample names, on whichever page it is, and
 * the parts must then tell it from others of that name. For a fragment, it is a page, whose first match counts.
 */
export function findSample(source: string, ...parts: string[]): string {
  const isPage = source.endsWith(".md");
  const candidates = isPage ? samplesOf(source) : samplesNamed(source);
  const [sample, other] = new Set(candidates.filter((code) => parts.every((part) => code.includes(part))));

  if (sample === undefined) throw new Error(`${source}: no sample has ${JSON.stringify(parts)}`);
  if (!isPage && other) throw new Error(`${source}: several samples have ${JSON.stringify(parts)}`);
  return sample;
}

function samplesNamed(file: string): string[] {
  const samples = pages().flatMap(blocksOf);
  return samples.map(({ code }) => code).filter((code) => fileNameOf(code) === file);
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
export function sampleBody(source: string, ...parts: string[]): string {
  return toFunctionBody(findSample(source, ...parts));
}

/** Returns a module of examples/ as a function body, so that a test can supply its timers and process. */
export function exampleFileBody(path: string): string {
  return toFunctionBody(read(`examples/${path}`));
}

/** Returns a sample compiled to CommonJS. */
export function sampleAsCommonJs(source: string, ...parts: string[]): string {
  return transformSync(findSample(source, ...parts), { loader: "ts", format: "cjs" }).code;
}

/** Evaluates a sample as a module that can import `modules`, and returns its exports. */
export function sampleExports<T>(
  source: string,
  part: string,
  modules: Record<string, unknown>,
  globals: object = {},
): T {
  const module = { exports: {} };
  const scope = { ...globals, module, require: (name: string) => modules[name] };
  new Function(...Object.keys(scope), `{${sampleAsCommonJs(source, part)}}`)(...Object.values(scope));
  return module.exports as T;
}

/** Returns the async function with this name, without running the rest of the sample that declares it. */
export async function sampleFunction<T>(source: string, name: string, scope: object): Promise<T> {
  const sample = findSample(source, `async function ${name}(`);
  const [, declaration = ""] = /^(?:export )?(async function[\s\S]*?^})/m.exec(sample) ?? [];
  const body = `${toFunctionBody(declaration)}return ${name};`;
  return new AsyncFunction(...Object.keys(scope), body)(...Object.values(scope));
}
