import { createRequire } from "node:module";
import { join } from "node:path";
import type { Place, Report, Result } from "../suite/environment.ts";

/** The inputs of the scripts in this folder: the test settings, and the project with the built package. */
export const place: Place = JSON.parse(process.env.HOLDFAST_PLACE ?? "{}");
export const project: string = process.env.HOLDFAST_PROJECT ?? "";
/** Where bundles resolve the package, because these scripts are under a different package.json. */
export const nodePaths: string[] = [join(project, "node_modules")];

export function print(version: string, results: Result[]): void {
  const report: Report = { version, results };
  process.stdout.write(`\n${JSON.stringify(report)}\n`);
}

/** The installed version of a runtime that is a dev dependency. */
export function versionOf(name: string): string {
  return createRequire(import.meta.url)(`${name}/package.json`).version;
}
