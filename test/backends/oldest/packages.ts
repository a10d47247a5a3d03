import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

/** Loads a package of this folder. Its types are not imported, because the type checker also runs without it. */
export function oldest(name: string): ReturnType<NodeJS.Require> {
  // Otherwise Node.js would fall back to the newest release, which is installed in the root.
  if (!require.resolve(name).startsWith(import.meta.dirname))
    throw new Error(`The oldest ${name} is not installed. Run: node scripts/setup.mjs test/backends/oldest`);
  return require(name);
}

/** A client from one of these packages. */
export type Client = ReturnType<NodeJS.Require>;
