import { fileURLToPath } from "node:url";
import { bundleWithDist } from "../../support/cloudflare/bundle.ts";

const resolveDir = fileURLToPath(new URL("../entries", import.meta.url));

interface BundleOptions {
  /** @default "esm" */
  format?: "esm" | "iife";
  /** Constants to inline in the bundle. */
  define?: Record<string, unknown>;
}

/**
 * Bundles code with the built package into one string, resolving imports from test/workers/entries. Fails on any
 * import that cannot be bundled.
 */
export function bundle(contents: string, { format = "esm", define = {} }: BundleOptions = {}): Promise<string> {
  const constants = Object.entries(define).map(([name, value]) => [name, JSON.stringify(value)]);
  const stdin = { contents, resolveDir, loader: "ts" } as const;
  return bundleWithDist({ stdin, format, platform: "neutral", define: Object.fromEntries(constants) });
}
