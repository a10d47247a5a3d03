import { cp, readdir } from "node:fs/promises";
import { join } from "node:path";
import { node } from "./nodes.ts";
import { installedPackage, type Project, root, specifiers } from "./project.ts";
import { run } from "./run.ts";

/** Imports what the arguments name, and prints what is missing for those that cannot be imported. */
const IMPORTS = `
const failed = {};
for (const specifier of process.argv.slice(1)) {
  await import(specifier).catch((error) => { failed[specifier] = /'(@?[\\w/-]+)'/.exec(error.message)?.[1]; });
}
console.log(JSON.stringify(failed));`;

/** The package in an empty project: installed once for all tests of a file, which takes longer than most of them. */
export const project: Project = await installedPackage();

/** What npm left in `node_modules`, and what could not be imported, before the optional peer was there. */
export const alone: { installed: string[]; missing: object } = {
  installed: (await readdir(join(project.folder, "node_modules"))).filter((name) => !name.startsWith(".")),
  missing: JSON.parse(
    await run(project.folder, node("24"), ["--input-type=module", "-e", IMPORTS, ...specifiers(project)]),
  ),
};

// The optional peer: a copy, so that it is found from where the project is.
const peer = "node_modules/@opentelemetry/api";
await cp(join(root, peer), join(project.folder, peer), { recursive: true });
const consumers = join(root, "test/package/npm/consumers");
await cp(consumers, project.folder, { recursive: true });
for (const as of ["program.mts", "program.cts"]) await cp(join(consumers, "program.ts"), join(project.folder, as));
