import { readFileSync } from "node:fs";
import { mkdir, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { NODE, TSC } from "../../../support/processes/executables.ts";
import { type Project, root } from "./project.ts";
import { run } from "./run.ts";

const packages: Record<string, string> = {
  "6": "test/package/npm/node_modules/typescript",
  "7": "node_modules/typescript",
};

/** Each supported TypeScript release, with its installed version. */
export const compilers: readonly { claimed: string; version: string; tsc: string }[] = Object.entries(packages).map(
  ([claimed, path]) => ({
    claimed,
    version: JSON.parse(readFileSync(join(root, path, "package.json"), "utf8")).version,
    tsc: join(root, path, "bin/tsc"),
  }),
);

/** The most minimal consumer setup: no DOM or runtime types, and no `skipLibCheck`. */
const LEAST: object = { strict: true, skipLibCheck: false, target: "es2022", lib: ["es2022"], types: [] };

/** A TypeScript project with its own configuration and output folder. */
export interface Unit {
  name: string;
  files: string[];
  options: object;
}

/**
 * Compiles the units and resolves to their output folders. A single `--build` reads each library only once, so it takes
 * a third of the time of separate compiler runs.
 */
export async function compile({ folder }: Project, tsc: string, name: string, units: Unit[]): Promise<string[]> {
  const projects = units.map((unit) => join(folder, name, unit.name));
  for (const [index, { files, options }] of units.entries()) {
    const own = projects[index] as string;
    await mkdir(own, { recursive: true });
    const compilerOptions = { ...LEAST, rootDir: "../..", outDir: "out", ...options };
    const config = { compilerOptions, files: files.map((file) => `../../${file}`) };
    await writeFile(join(own, "tsconfig.json"), JSON.stringify(config));
  }
  // On two cores one thread is faster, because TypeScript 7 repeats some checks in each thread.
  const alone = tsc === TSC ? ["--singleThreaded"] : [];
  await run(folder, NODE, [tsc, "--build", "--verbose", ...alone, ...projects]);
  return projects.map((own) => join(own, "out"));
}

/** Links one of the repository's type packages into the project. */
export async function provideTypes({ folder }: Project, name: string, from: string): Promise<void> {
  const target = join(folder, "node_modules", name);
  await mkdir(dirname(target), { recursive: true });
  await symlink(join(root, from, name), target, "dir");
}
