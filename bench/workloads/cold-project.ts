// Installs packages as real folders, as users have them, without a registry.
import { cpSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "../../test/support/processes/command.ts";
import { ROOT } from "../support/built.ts";

/** Installs holdfast from the tarball of `npm pack`. */
export async function installHoldfast(project: string): Promise<void> {
  const pack = ["pack", "--ignore-scripts", "--silent", "--pack-destination", project];
  const { stdout: tarball } = await runCommand("npm", pack, { cwd: ROOT });

  const target = join(project, "node_modules/holdfast");
  mkdirSync(target, { recursive: true });
  await runCommand("tar", ["-xzf", join(project, tarball.trim()), "-C", target, "--strip-components=1"]);
}

/** Copies a package and its dependencies from the folder `nodeModules`. */
export function copyPackage(name: string, nodeModules: string, project: string): void {
  const source = join(nodeModules, name);
  const target = join(project, "node_modules", name);
  // A dependency that is not at the top level is inside its dependent's folder.
  if (existsSync(target) || !existsSync(source)) return;

  cpSync(source, target, { recursive: true });
  const { dependencies = {} } = JSON.parse(readFileSync(join(source, "package.json"), "utf8"));
  for (const dependency of Object.keys(dependencies)) copyPackage(dependency, nodeModules, project);
}
