import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const packages: Record<string, string> = {
  20: "test/package/runtimes/node_modules/node20",
  22: "test/package/runtimes/node_modules/node22",
  24: "test/package/runtimes/node_modules/node24",
  26: "node_modules/node",
};

function repositoryUrl(path: string): URL {
  return new URL(`../../../${path}`, import.meta.url);
}

/** Each supported major version of Node.js, with its installed version. */
export const NODE_VERSIONS: readonly { major: string; version: string; file: string }[] = Object.entries(packages).map(
  ([major, path]) => ({
    major,
    version: JSON.parse(readFileSync(repositoryUrl(`${path}/package.json`), "utf8")).version,
    file: fileURLToPath(repositoryUrl(`${path}/bin/node`)),
  }),
);

/** Returns the path of the Node.js binary for a major version. */
export function nodeBinary(major: string): string {
  const found = NODE_VERSIONS.find((each) => each.major === major);
  if (!found) throw new Error(`there is no Node ${major} here`);
  return found.file;
}
