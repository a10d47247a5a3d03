// Follows the manual's install commands as they are written, outside the repository.
import { readdir, writeFile } from "node:fs/promises";
import { delimiter, dirname, join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { samplesOf } from "../../support/docs/samples.ts";
import { node } from "../../support/processes/nodes.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { emptyFolder, run } from "./support/run.ts";
import { repository } from "./support/sources.ts";

export const NPM_12 = "npm@12.2.3";
export const INSTALL_TIMEOUT: number = 10 * 60_000;

export type Shell = (folder: string, script: string, env?: Record<string, string>) => Promise<string>;

/** A shell with a package manager and a major version of Node.js first on PATH, and a clone for the placeholder URL. */
export async function shellWith(manager: string, major: string): Promise<Shell> {
  const tools = await emptyFolder();
  await writeFile(join(tools, "package.json"), '{ "allowScripts": { "bun": true, "pnpm": true } }');
  const sources = join(await emptyFolder(), "holdfast");
  await Promise.all([repository(sources), run(tools, "npm", ["install", manager])]);

  const PATH = [join(tools, "node_modules/.bin"), dirname(node(major)), process.env.PATH].join(delimiter);
  return (folder, script, env) => {
    const local = script.replace("https://github.com/OWNER/holdfast.git", `file://${sources}`);
    return run(folder, "/bin/sh", ["-ec", local], { ...env, PATH }, INSTALL_TIMEOUT);
  };
}

export interface Manager {
  /** Its npm package. */
  manager: string;
  major: string;
  /** What replaces `npm install`. */
  add?: string;
  /** The command that runs a file in the project. */
  start?: string;
}

/** Installs holdfast as the README says, and runs its first example in two processes. */
export async function followReadme({ manager, major, add = "npm install", start = "node" }: Manager): Promise<void> {
  const [install = "", example = ""] = samplesOf("README.md");
  const [shell, folder, redis] = await Promise.all([shellWith(manager, major), emptyFolder(), startRedis()]);
  onTestFinished(() => redis.stop());

  // In CI, Yarn would otherwise refuse to write a lock file.
  await shell(folder, install.replace("npm install", add), { CI: "" });
  const installedForBuild = await readdir(join(folder, "holdfast/node_modules"));
  expect(installedForBuild).toContain("tsup");
  for (const name of ["node", "workerd", "@biomejs", "vitest"]) expect(installedForBuild).not.toContain(name);

  const project = join(folder, "shop");
  await writeFile(join(project, "example.mjs"), example);
  const twice = `${start} example.mjs & ${start} example.mjs; wait $!`;
  expect(await shell(project, twice, { REDIS_URL: redis.url })).toBe("Working\nDone\n".repeat(2));
}
