import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { Finding } from "../../cli/doctor/findings.ts";
import { COMMAND, type Finished, freshFile, launch, type Running } from "./support.ts";

const ROOT = join(COMMAND, "../../..");

export const SECRET = "s3cr3t";

/** A copy of the package outside any project, like the one in the npx cache. */
let cached = "";

function readPackageName(folder: string): string {
  return JSON.parse(readFileSync(join(ROOT, folder, "package.json"), "utf8")).name;
}

/** Starts the cached CLI in a subdirectory of a project that has only the package at this path of the repository. */
export function startInProject(driver: string | undefined, args: string[], env: Record<string, string>): Running {
  if (!existsSync(cached)) {
    cached = freshFile();
    for (const part of ["dist", "package.json"]) cpSync(join(ROOT, part), join(cached, part), { recursive: true });
  }
  const project = freshFile();
  for (const folder of ["node_modules", "src"]) mkdirSync(join(project, folder), { recursive: true });
  // An alias such as postgres3 is linked under its real name.
  if (driver) symlinkSync(join(ROOT, driver), join(project, "node_modules", readPackageName(driver)));
  return launch([process.execPath, join(cached, "dist/cli/main.js"), ...args], env, undefined, join(project, "src"));
}

/** Also asserts that the output has no password, and does not mention the wrong backend. */
export function expectFailure({ code, stdout, stderr }: Finished, expected: number, text: string | RegExp): void {
  expect(stderr).toMatch(text);
  expect(stdout + stderr).not.toMatch(new RegExp(`${SECRET}|Redis|REDIS`));
  expect(code).toBe(expected);
}

/** The exit code and the findings of `doctor --json`, keyed by check name. */
export async function findingsOf(doctor: Running): Promise<Record<string, unknown>> {
  const { code, stdout } = await doctor.finished;
  expect(stdout).not.toContain(SECRET);
  const [{ database, findings }] = JSON.parse(stdout).servers as [{ database: string; findings: Finding[] }];
  return { code, database, ...Object.fromEntries(findings.map((finding) => [finding.check, finding])) };
}
