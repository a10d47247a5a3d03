import { cp, readFile, rm, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { expect, test } from "vitest";
import { root } from "./support/project.ts";
import { emptyFolder, run, setUpConsumerTests } from "./support/run.ts";

setUpConsumerTests();

const read = async (file: string) => JSON.parse(await readFile(join(root, file), "utf8"));
const jsr = await read("jsr.json");
const npm = await read("package.json");

/** Copies only the files that JSR would receive into an empty folder. */
async function checkout(): Promise<string> {
  const folder = await emptyFolder();
  for (const path of ["jsr.json", ...jsr.publish.include]) {
    await cp(join(root, path), join(folder, path), { recursive: true });
  }
  // Offline, Deno resolves npm packages from node_modules as Node.js does.
  const dependencies = { ...npm.peerDependencies, croner: npm.devDependencies.croner };
  await writeFile(join(folder, "package.json"), JSON.stringify({ dependencies }));
  for (const name of Object.keys(dependencies))
    await cp(join(root, "node_modules", name), join(folder, "node_modules", name), { recursive: true });
  return folder;
}

/** Returns the output of `deno publish --dry-run`, with network access disabled. */
async function dryRun(folder: string, ...flags: string[]): Promise<string> {
  const deno = join(root, "test/package/runtimes/node_modules/.bin/deno");
  const nowhere = "http://127.0.0.1:9";
  const env = { DENO_DIR: join(folder, ".deno"), DENO_NO_UPDATE_CHECK: "1", HTTP_PROXY: nowhere, HTTPS_PROXY: nowhere };
  const args = ["publish", "--dry-run", "--allow-dirty", ...flags];
  const printed = await run(folder, "/bin/sh", ["-c", 'exec "$0" "$@" 2>&1', deno, ...args], env);
  await rm(join(folder, ".deno"), { recursive: true, force: true });
  return stripVTControlCharacters(printed);
}

test("JSR gets the cron parser that the npm package bundles", () => {
  expect(jsr.imports.croner).toBe(`npm:croner@${npm.devDependencies.croner}`);
});

test("deno publish reports no slow types or warnings, and includes no tests", async () => {
  const folder = await checkout();
  const printed = await dryRun(folder);
  expect(printed).toContain("Checking for slow types");
  expect(printed).toContain(`@holdfast/holdfast@${jsr.version}`);
  expect(printed).toContain("Success");
  expect(printed.match(/warning.*/gi)).toBeNull();
  const paths = [...printed.matchAll(/file:\/\/(\S+) \(/g)].map(
    ([, path = ""]) => path.split(`${basename(folder)}/`)[1],
  );
  for (const source of Object.values<string>(jsr.exports)) expect(paths).toContain(source.slice(2));
  const sources = /^(src|adapters|test\/conformance)\/(?!.*\.test\.ts)/;
  const others = paths.filter((path = "") => !sources.test(path));
  expect(others.sort()).toEqual(["CHANGELOG.md", "LICENSE", "README.md", "jsr.json"]);
});
