import { cp, mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { nodeBinary } from "../../support/processes/nodes.ts";
import { followFirstLock, INSTALL_TIMEOUT, NPM_12 } from "./install.ts";
import { root } from "./support/project.ts";
import { emptyFolder, run, setUpConsumerTests } from "./support/run.ts";

setUpConsumerTests();

test("the README's commands work with npm 12", { timeout: INSTALL_TIMEOUT }, async () => {
  await followFirstLock({ manager: NPM_12, version: "26" });
});

test("an install from source fails with instructions if the build fails", async () => {
  const folder = await emptyFolder();
  await cp(join(root, "scripts"), join(folder, "scripts"), { recursive: true });
  await cp(join(root, "package.json"), join(folder, "package.json"));
  await mkdir(join(folder, "node_modules/tsup/dist"), { recursive: true });
  await writeFile(join(folder, "node_modules/tsup/dist/cli-default.js"), "process.exit(1)");
  const prepared = run(folder, nodeBinary("20"), ["scripts/prepare.mjs"]);
  await expect(prepared).rejects.toThrow(/built first.*npm ci && npm run build.*npm pack/s);
  // `npm ci` in the repository itself builds nothing.
  const own = { npm_command: "ci", npm_config_local_prefix: folder };
  expect(await run(folder, nodeBinary("20"), ["scripts/prepare.mjs"], own)).toBe("");
});

test("the setup says to upgrade the one npm that would leave out native packages", async () => {
  const env = { npm_config_user_agent: "npm/9.6.4 node/v20.0.0 linux x64 workspaces/false" };
  await expect(run(root, nodeBinary("20"), ["scripts/setup.mjs"], env)).rejects.toThrow("npm install --global npm@10");
});

test("the setup does not override a user's ignore-scripts, but says which flag does", async () => {
  const folder = await emptyFolder();
  const files = ["package-lock.json", "package.json", "scripts"];
  for (const name of files) await cp(join(root, name), join(folder, name), { recursive: true });

  const setup = run(folder, nodeBinary("26"), ["scripts/setup.mjs"], { npm_config_ignore_scripts: "true" });
  await expect(setup).rejects.toThrow("Add `--ignore-scripts=false`");
  expect((await readdir(folder)).sort()).toEqual(files);
});

test("npm run build only installs if the build's packages are missing", async () => {
  const folder = await emptyFolder();
  const files = ["package-lock.json", "package.json", "scripts"];
  for (const name of files) await cp(join(root, name), join(folder, name), { recursive: true });
  const { prebuild } = JSON.parse(await readFile(join(root, "package.json"), "utf8")).scripts;
  // With this setting, an installation stops before it needs a registry.
  const prepareBuild = () =>
    run(folder, nodeBinary("26"), prebuild.split(" ").slice(1), { npm_config_ignore_scripts: "true" });

  await expect(prepareBuild()).rejects.toThrow("npm must run install scripts");

  await mkdir(join(folder, "node_modules/tsup"), { recursive: true });
  expect(await prepareBuild()).toBe("");
});

test("with ignore-scripts, the setup still installs a folder whose packages have no install scripts", async () => {
  const folder = await emptyFolder();
  await writeFile(join(folder, "package.json"), '{ "dependencies": { "local": "file:local" } }');
  await mkdir(join(folder, "local"));
  await writeFile(join(folder, "local/package.json"), '{ "version": "1.0.0" }');
  await run(folder, "npm", ["install", "--package-lock-only", "--offline"]);

  await run(root, nodeBinary("26"), ["scripts/setup.mjs", relative(root, folder)], {
    npm_config_ignore_scripts: "true",
  });
  expect(await readdir(join(folder, "node_modules"))).toContain("local");
});
