// Vitest runs this before the tests of an area, but only if the run has any. It prepares one area at a time.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { TestProject } from "vitest/node";
import { AREAS, type Area } from "../../areas.ts";
import { installPrograms } from "./prerequisites.ts";

declare module "vitest" {
  interface ProvidedContext {
    /** Whether this run has built `dist`. */
    isBuilt?: boolean;
  }
}

function runScript(...args: string[]): void {
  execFileSync(process.execPath, args, { cwd: join(import.meta.dirname, "../../.."), stdio: "inherit" });
}

function buildOnce(rootProject: TestProject): void {
  if (rootProject.getProvidedContext().isBuilt) return;

  runScript("node_modules/tsup/dist/cli-default.js", "--silent");
  rootProject.provide("isBuilt", true);
}

export default async function prepareArea(project: TestProject): Promise<void> {
  const { programs, packages } = AREAS[project.name] as Area;

  await installPrograms(programs);
  runScript("scripts/setup.ts", ...packages);
  buildOnce(project.vitest.getRootProject());
}
