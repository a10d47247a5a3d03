import { fileURLToPath } from "node:url";
import { bundle as bundled } from "../../../package/runtimes/compile.ts";

const resolveDir = fileURLToPath(new URL("../workers", import.meta.url));

interface BundleOptions {
  /** @default "esm" */
  format?: "esm" | "iife";
  /** Constants of the program. */
  define?: Record<string, unknown>;
}

/** A program in test/backends/edge/workers, over the built package, as one text. Fails on any import that is not bundled. */
export function bundle(contents: string, { format = "esm", define = {} }: BundleOptions = {}): Promise<string> {
  const constants = Object.entries(define).map(([name, value]) => [name, JSON.stringify(value)]);
  const stdin = { contents, resolveDir, loader: "ts" } as const;
  return bundled({ stdin, format, platform: "neutral", define: Object.fromEntries(constants) });
}
