// Checks that the library's bundle for an edge function stays within its size budget and does not depend on Node.js. It
// measures dist, so build first.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { build, type OutputFile } from "esbuild";

/** The gzipped size of `createLocks` and the Upstash adapter that the README and the two benchmark pages state. */
const STATED_KILOBYTES = 53;
/** The largest size in bytes that rounds to it. */
const BUDGET = STATED_KILOBYTES * 1000 + 499;

const ENTRY = `
  import { createLocks } from "./dist/index.js";
  import { upstash } from "./dist/upstash.js";
  export { createLocks, upstash };
`;
const NODE_ONLY = {
  "`require`": /\brequire\s*\(|typeof require\b/,
  "`process.`": /\bprocess\??[.[]\w/,
  "`Buffer`": /\bBuffer\b/,
};
/** The optional peer, and the only bundle that may import it. */
const PEERS: Record<string, string> = { "holdfast/otel alone": "@opentelemetry/api" };
const NO_ADAPTERS = new Set([".", "./conformance", "./package.json"]);
const root = new URL("..", import.meta.url);
const problems: string[] = [];

/** Bundles as for a Worker or a browser. Packages and Node.js modules stay external, and are reported as problems. */
async function measure(label: string, contents: string, note = "") {
  const { outputFiles, metafile } = await build({
    stdin: { contents, resolveDir: fileURLToPath(root), sourcefile: "entry.js" },
    bundle: true,
    minify: true,
    metafile: true,
    write: false,
    format: "esm",
    platform: "neutral",
    packages: "external",
    target: "es2022",
    logLevel: "silent",
  });
  const { contents: bytes, text } = outputFiles[0] as OutputFile;
  const gzipped = gzipSync(bytes, { level: 9 }).length;
  const count = (size: number) => `${size.toLocaleString("en-US").padStart(7)} B`;
  console.log(`${label.padEnd(32)} ${count(bytes.length)} minified ${count(gzipped)} gzipped${note}`);
  for (const { path } of Object.values(metafile.outputs).flatMap((output) => output.imports)) {
    if (path !== PEERS[label]) problems.push(`${label} imports ${path}`);
  }
  return { text, gzipped };
}

/** Wrangler does not minify by default, and keeps the docstrings of class members. */
function checkComments(): void {
  for (const file of readdirSync(new URL("dist", root)).filter((name) => /\.c?js$/.test(name)))
    if (/^ *\/\*\*/m.test(readFileSync(new URL(`dist/${file}`, root), "utf8")))
      problems.push(`${file} has a docstring`);
}

async function main(): Promise<void> {
  const manifest = readFileSync(new URL("package.json", root), "utf8");
  const exports: Record<string, { import?: string }> = JSON.parse(manifest).exports;
  const targets = Object.values(exports).flatMap((target) => target.import ?? []);
  const missing = targets.filter((file) => !existsSync(new URL(file, root)));
  if (missing.length > 0) {
    problems.push(...missing.map((file) => `${file} of "exports" was not built`));
    return;
  }
  checkComments();

  const label = "createLocks + upstash";
  const { text, gzipped } = await measure(label, ENTRY, `, budget ${BUDGET.toLocaleString("en-US")} B`);
  if (gzipped > BUDGET) problems.push(`${label} is ${gzipped - BUDGET} B over its budget`);
  for (const [what, pattern] of Object.entries(NODE_ONLY)) {
    const at = text.search(pattern);
    if (at >= 0) problems.push(`${label} contains ${what}: ${text.slice(Math.max(0, at - 60), at + 60)}`);
  }

  for (const [subpath, target] of Object.entries(exports)) {
    if (NO_ADAPTERS.has(subpath)) continue;
    await measure(`holdfast${subpath.slice(1)} alone`, `export * from ${JSON.stringify(target.import)};`);
  }
}

await main();
for (const problem of problems) console.error(`error: ${problem}`);
process.exitCode = problems.length > 0 ? 1 : 0;
