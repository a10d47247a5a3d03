// A user's Worker project, with the real Wrangler, Vitest plugin and compiler.
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { type RunningProcess, startProcess } from "../processes/start.ts";
import { root } from "./markdown.ts";

/** The packages that the manual tells a Worker's project to install, and where the repository has each. */
const PACKAGES: Record<string, string> = {
  "@cloudflare/vitest-plugin": "test/docs/node_modules/@cloudflare/vitest-plugin",
  typescript: "node_modules/typescript",
  vite: "node_modules/vite",
  vitest: "node_modules/vitest",
  wrangler: "test/docs/node_modules/wrangler",
};

const COMMANDS: Record<string, string> = {
  holdfast: "holdfast/dist/cli/main.js",
  tsc: "typescript/bin/tsc",
  vitest: "vitest/vitest.mjs",
  wrangler: "wrangler/bin/wrangler.js",
};

/**
 * Keeps Wrangler, cf and Miniflare from contacting other hosts. Wrangler's banner checks for updates, which cf only
 * does in a terminal.
 */
export const OFFLINE: Record<string, string> = {
  CF_SEND_TELEMETRY: "false",
  WRANGLER_SEND_METRICS: "false",
  WRANGLER_HIDE_BANNER: "true",
  CLOUDFLARE_CF_FETCH_ENABLED: "false",
};

export interface Project {
  save(file: string, text: string): void;
  /** Runs a shell command, and resolves to its output. Rejects unless it succeeds. */
  run(command: string): Promise<string>;
  /** Starts a shell command that keeps running, as in a terminal of its own. */
  start(command: string): RunningProcess;
}

/** Creates a project with these files, which lasts until the test ends. */
export function createProject(files: Record<string, string>): Project {
  const folder = mkdtempSync(join(tmpdir(), "holdfast-wrangler-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  const modules = join(folder, "node_modules");
  for (const name of [".bin", "@cloudflare"]) mkdirSync(join(modules, name), { recursive: true });
  for (const [name, path] of Object.entries(PACKAGES)) symlinkSync(join(root, path), join(modules, name));
  for (const [name, path] of Object.entries(COMMANDS)) symlinkSync(`../${path}`, join(modules, ".bin", name));
  for (const name of ["package.json", "dist"]) {
    cpSync(join(root, name), join(modules, "holdfast", name), { recursive: true });
  }

  function save(file: string, text: string): void {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  for (const [file, text] of Object.entries(files)) save(file, text);

  const env = { ...OFFLINE, XDG_CONFIG_HOME: folder, PATH: `${modules}/.bin:${process.env.PATH}` };
  const start = (command: string): RunningProcess => startProcess(folder, ["/bin/sh", "-ec", command], env);
  return { save, start, run: (command) => start(command).succeeds() };
}
