// A project in an empty folder, with holdfast from its tarball and everything else from the registry.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { onTestFinished } from "vitest";
import { root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { OFFLINE, type Project } from "../../support/docs/worker-project.ts";
import { runCommand } from "../../support/processes/command.ts";
import { NODE } from "../../support/processes/executables.ts";
import { type RunningProcess, startProcess } from "../../support/processes/start.ts";

/** Besides Node.js, the project's commands can only find these programs, so they have no Redis and no Docker. */
const PROGRAMS = ["npm", "npx", "sh", "curl"];

export interface PackedProject extends Project {
  /** Runs an npm command that needs the registry. */
  install(command: string): Promise<void>;
  read(file: string): string;
  /** Puts holdfast's tarball in the project's folder. */
  pack(): Promise<void>;
}

function pathOf(program: string): string {
  const candidates = (process.env.PATH ?? "").split(delimiter).map((folder) => join(folder, program));
  const found = candidates.find(existsSync);
  if (!found) throw new Error(`${program} is not on PATH: install it to run this test`);
  return found;
}

/** Creates an empty folder called `shop`, which lasts until the test ends. */
export function createEmptyProject(): PackedProject {
  const parent = mkdtempSync(join(tmpdir(), "holdfast-walkthrough-"));
  onTestFinished(() => rmSync(parent, { recursive: true, maxRetries: 3 }));
  const folder = join(parent, "shop");
  const bin = join(parent, "bin");
  for (const path of [folder, bin]) mkdirSync(path);

  symlinkSync(NODE, join(bin, "node"));
  for (const program of PROGRAMS) symlinkSync(pathOf(program), join(bin, program));
  const env = { ...OFFLINE, PATH: bin, XDG_CONFIG_HOME: parent, npm_config_update_notifier: "false" };

  async function install(command: string): Promise<void> {
    // Keeps the settings for a registry or a proxy, but not what npm and Vitest set for their children.
    const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|VITEST|NODE_ENV$|NODE_PATH$)/.test(name));
    await runCommand("/bin/sh", ["-ec", command], { cwd: folder, env: { ...Object.fromEntries(inherited), ...env } });
  }

  async function pack(): Promise<void> {
    await runCommand("npm", ["pack", "--ignore-scripts", "--silent", "--pack-destination", folder], { cwd: root });
  }

  const startCommand = (command: string): RunningProcess => startProcess(folder, ["/bin/sh", "-ec", command], env);
  return {
    install,
    pack,
    start: startCommand,
    run: (command) => startCommand(command).succeeds(),
    save: (file, text) => writeFileSync(join(folder, file), text),
    read: (file) => readFileSync(join(folder, file), "utf8"),
  };
}

/** Follows the commands for a new Worker from `npm init` on. test/package/npm covers the build. */
export async function createPackedProject(): Promise<PackedProject> {
  const project = createEmptyProject();
  await project.pack();

  const commands = findSample("docs/start/install.md", "npm init");
  const fromInit = commands.slice(commands.indexOf("npm init"));
  await project.install(fromInit.replace(/install holdfast\b/, "install ./holdfast-*.tgz"));
  return project;
}
