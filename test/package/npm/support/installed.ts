import { cp, readdir } from "node:fs/promises";
import { join } from "node:path";
import { NODE } from "../../../support/processes/executables.ts";
import { installedPackage, type Project, root, specifiers } from "./project.ts";
import { run } from "./run.ts";

/** Imports the specifiers in its arguments, and prints the missing package for each one that fails. */
const IMPORTS = `
const failed = {};
for (const specifier of process.argv.slice(1)) {
  await import(specifier).catch((error) => { failed[specifier] = /'(@?[\\w/-]+)'/.exec(error.message)?.[1]; });
}
console.log(JSON.stringify(failed));`;

/** An empty project with the package installed. It is shared, because installing takes longer than most tests. */
export const project: Project = await installedPackage();

/** The contents of `node_modules` and the imports that failed, before the optional peer was added. */
export const alone: { installed: string[]; missing: object } = {
  installed: (await readdir(join(project.folder, "node_modules"))).filter((name) => !name.startsWith(".")),
  missing: JSON.parse(await run(project.folder, NODE, ["--input-type=module", "-e", IMPORTS, ...specifiers(project)])),
};

// Copy the optional peer, so that it resolves from the project's location.
const peer = "node_modules/@opentelemetry/api";
await cp(join(root, peer), join(project.folder, peer), { recursive: true });
const consumers = join(root, "test/package/npm/consumers");
await cp(consumers, project.folder, { recursive: true });
for (const as of ["program.mts", "program.cts"]) await cp(join(consumers, "program.ts"), join(project.folder, as));
