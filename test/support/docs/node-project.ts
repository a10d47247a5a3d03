// A user's Node.js project for the manual's samples, with the built package and the real neighbors.
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { root } from "./markdown.ts";

/** The packages that a program can import, by the folder that installs them. */
const PACKAGES: Record<string, string[]> = {
  ".": ["@types/node", "ioredis", "pg", "vite", "vitest"],
  "test/docs": [
    "@nestjs",
    "@types/express",
    "@types/supertest",
    "@vercel",
    "express",
    "http-graceful-shutdown",
    "rxjs",
    "supertest",
    "tsx",
    "ws",
  ],
};

/** Creates a project with these files, which lasts until the test ends, and returns its folder. */
export function createNodeProject(files: Record<string, string>): string {
  const folder = mkdtempSync(join(tmpdir(), "holdfast-project-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  const modules = join(folder, "node_modules");
  mkdirSync(join(modules, "@types"), { recursive: true });
  symlinkSync(root, join(modules, "holdfast"), "junction");
  for (const [source, names] of Object.entries(PACKAGES)) {
    for (const name of names) symlinkSync(join(root, source, "node_modules", name), join(modules, name), "junction");
  }

  for (const [file, text] of Object.entries({ "package.json": '{ "type": "module" }', ...files })) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  return folder;
}
