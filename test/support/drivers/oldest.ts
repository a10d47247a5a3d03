// The oldest supported clients, which `npm run test:long` installs in test/adapters/oldest.
import { createRequire } from "node:module";
import { join } from "node:path";

const FOLDER = join(import.meta.dirname, "../../adapters/oldest");
const require = createRequire(join(FOLDER, "package.json"));

/** Loads a package of that folder. Its types are not imported, because the type checker also runs without it. */
export function requireOldest(name: string): ReturnType<NodeJS.Require> {
  // Otherwise Node.js would fall back to the newest release, which is installed in the root.
  if (!require.resolve(name).startsWith(FOLDER))
    throw new Error(`The oldest ${name} is not installed. Run: node scripts/setup.mjs test/adapters/oldest`);
  return require(name);
}

/** A client from one of these packages. */
export type Client = ReturnType<NodeJS.Require>;
