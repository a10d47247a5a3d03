import { cp, mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { NODE } from "../../support/processes/executables.ts";
import { followFirstLock, INSTALL_TIMEOUT, NPM_12 } from "./install.ts";
import { root } from "./support/project.ts";
import { emptyFolder, run, setUpConsumerTests } from "./support/run.ts";

setUpConsumerTests();

const { scripts, devDependencies } = JSON.parse(await readFile(join(root, "package.json"), "utf8"));

/** Gives each of the root's packages a manifest with its version, or with the one in `versions`. */
async function pretendInstalled(folder: string, versions: Record<string, string> = {}): Promise<void> {
  for (const [name, version] of Object.entries({ ...devDependencies, ...versions })) {
    await mkdir(join(folder, "node_modules", name), { recursive: true });
    await writeFile(join(folder, "node_modules", name, "package.json"), JSON.stringify({ version }));
  }
}

test("the README's commands work with npm 12", { timeout: INSTALL_TIMEOUT }, async () => {
  await followFirstLock({ manager: NPM_12 });
});

test("an install from source fails with instructions if the build fails", async () => {
  const folder = await emptyFolder();
  await cp(join(root, "scripts"), join(folder, "scripts"), { recursive: true });
  await cp(join(root, "package.json"), join(folder, "package.json"));
  await pretendInstalled(folder);
  await mkdir(join(folder, "node_modules/tsup/dist"), { recursive: true });
  await writeFile(join(folder, "node_modules/tsup/dist/cli-default.js"), "process.exit(1)");
  const prepared = run(folder, NODE, ["scripts/prepare.ts"]);
  await expect(prepared).rejects.toThrow(/built first.*npm ci && npm run build.*npm pack/s);
  // `npm ci` in the repository itself builds nothing.
  const own = { npm_command: "ci", npm_config_local_prefix: folder };
  expect(await run(folder, NODE, ["scripts/prepare.ts"], own)).toBe("");
});

test("the setup does not override a user's ignore-scripts, but says which flag does", async () => {
  const folder = await emptyFolder();
  const files = ["package-lock.json", "package.json", "scripts"];
  for (const name of files) await cp(join(root, name), join(folder, name), { recursive: true });

  const setup = run(folder, NODE, ["scripts/setup.ts"], { npm_config_ignore_scripts: "true" });
  await expect(setup).rejects.toThrow("Add `--ignore-scripts=false`");
  expect((await readdir(folder)).sort()).toEqual(files);
});

test("npm run build only installs if the build's packages are missing or out of date", async () => {
  const folder = await emptyFolder();
  const files = ["package-lock.json", "package.json", "scripts"];
  for (const name of files) await cp(join(root, name), join(folder, name), { recursive: true });
  // With this setting, an installation stops before it needs a registry.
  const prepareBuild = () =>
    run(folder, NODE, scripts.prebuild.split(" ").slice(1), { npm_config_ignore_scripts: "true" });

  await expect(prepareBuild()).rejects.toThrow("npm must run install scripts");

  await pretendInstalled(folder, { typescript: "6.0.3" });
  await expect(prepareBuild()).rejects.toThrow("npm must run install scripts");

  await pretendInstalled(folder);
  expect(await prepareBuild()).toBe("");
});

test("with ignore-scripts, the setup still installs a folder whose packages have no install scripts", async () => {
  const folder = await emptyFolder();
  await writeFile(join(folder, "package.json"), '{ "dependencies": { "local": "file:local" } }');
  await mkdir(join(folder, "local"));
  await writeFile(join(folder, "local/package.json"), '{ "version": "1.0.0" }');
  await run(folder, "npm", ["install", "--package-lock-only", "--offline"]);

  await run(root, NODE, ["scripts/setup.ts", relative(root, folder)], {
    npm_config_ignore_scripts: "true",
  });
  expect(await readdir(join(folder, "node_modules"))).toContain("local");
});
