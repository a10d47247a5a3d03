import { cpSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { type BuildOptions, build, type Plugin } from "esbuild";
import { bundleWithDist } from "../../support/cloudflare/bundle.ts";

const here = import.meta.dirname;
const root = join(here, "../../..");

/**
 * Creates a project with the built package installed, and compiles the suite for runtimes that load files from disk.
 */
export async function compileProject(folder: string): Promise<void> {
  const modules = join(folder, "node_modules");
  mkdirSync(join(modules, "holdfast"), { recursive: true });
  for (const part of ["package.json", "dist"])
    cpSync(join(root, part), join(modules, "holdfast", part), { recursive: true });
  for (const client of ["ioredis", "redis"])
    symlinkSync(join(root, "node_modules", client), join(modules, client), "dir");
  writeFileSync(
    join(folder, "package.json"),
    JSON.stringify({ name: "matrix", private: true, dependencies: { holdfast: "*", ioredis: "*", redis: "*" } }),
  );
  const options: BuildOptions = { outdir: folder, packages: "external" };
  const entryPoints = { process: "entries/process.ts", deno: "entries/deno.ts", using: "suite/using.ts" };
  await compile({ ...options, entryPoints, format: "esm", splitting: true, outExtension: { ".js": ".mjs" } });
  await compile({ ...options, entryPoints: ["entries/process.ts"], format: "cjs", outExtension: { ".js": ".cjs" } });
}

/** Bundles an entry point and the built package into one string, for runtimes that take source code. */
export function bundle(options: BuildOptions): Promise<string> {
  return bundleWithDist({ absWorkingDir: here, ...options });
}

function compile(options: BuildOptions) {
  return build({
    absWorkingDir: here,
    bundle: true,
    target: "esnext",
    logLevel: "silent",
    // Ignore the repository's tsconfig, whose `paths` map the package name to its sources.
    tsconfigRaw: {},
    ...options,
  });
}

/**
 * workerd only provides Node.js built-ins through `import` with the `node:` prefix, but clients use `require("net")`.
 */
export const nodeModules: Plugin = {
  name: "node-modules",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /.*/ }, ({ path, kind }) => {
      if (!isBuiltin(path)) return undefined;
      const full = path.startsWith("node:") ? path : `node:${path}`;
      return kind === "require-call" ? { path: full, namespace: "required" } : { path: full, external: true };
    });
    onLoad({ filter: /.*/, namespace: "required" }, ({ path }) => ({
      contents: `import builtin from ${JSON.stringify(path)}; module.exports = builtin;`,
    }));
  },
};
