// The paths of the runtimes and tools that tests run.
import { fileURLToPath } from "node:url";

const path = (file: string) => fileURLToPath(new URL(`../../../${file}`, import.meta.url));
export const NODE: string = process.execPath;
export const DENO: string = path("test/package/runtimes/node_modules/.bin/deno");
export const OLDEST_DENO: string = path("test/package/runtimes/oldest-deno/node_modules/.bin/deno");
export const TSC: string = path("node_modules/typescript/bin/tsc");
export const BUN: string = path("test/node_modules/.bin/bun");
