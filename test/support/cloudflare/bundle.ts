// Bundles code into one string, for runtimes that take source code instead of files.
import { type BuildOptions, build } from "esbuild";

/** Bundles a Worker into one module. Inside the repository, "holdfast" resolves to the sources. */
export async function bundleWorker(options: BuildOptions): Promise<string> {
  const { outputFiles } = await build({ bundle: true, format: "esm", logLevel: "silent", ...options, write: false });
  return outputFiles[0]?.text ?? "";
}

/** Like `bundleWorker`, but "holdfast" resolves to the built package, as it does for an edge runtime. */
export function bundleWithDist(options: BuildOptions): Promise<string> {
  return bundleWorker({
    target: "esnext",
    conditions: ["workerd", "worker", "browser", "import"],
    // Ignore the repository's tsconfig, whose `paths` map the package name to its sources.
    tsconfigRaw: {},
    ...options,
  });
}
