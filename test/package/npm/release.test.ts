import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import configs from "../../../tsup.config.ts";
import { node } from "./support/nodes.ts";
import { type Manifest, root } from "./support/project.ts";
import { emptyFolder, run } from "./support/run.ts";

test("jsr.json matches package.json and exports the sources of the npm build", async () => {
  const read = async (file: string) => JSON.parse(await readFile(join(root, file), "utf8"));
  const [jsr, npm]: [Manifest & { imports: object }, Manifest] = [await read("jsr.json"), await read("package.json")];
  expect(jsr).toMatchObject({ version: npm.version, license: npm.license, name: `@holdfast/${npm.name}` });
  const peers = Object.entries(npm.peerDependencies ?? {}).map(([name, range]) => [name, `npm:${name}@${range}`]);
  expect(jsr.imports).toEqual(Object.fromEntries(peers));
  expect(Object.keys(jsr.exports)).toEqual(Object.keys(npm.exports).filter((subpath) => subpath !== "./package.json"));
  const built = Object.entries(configs[0]?.entry as Record<string, string>);
  const sources = built.map(([entry, source]) => [entry === "index" ? "." : `./${entry}`, `./${source}`]);
  expect(jsr.exports).toEqual(Object.fromEntries(sources));
});

test("the release check accepts a tag that matches every version, and explains each mismatch", async () => {
  const folder = await emptyFolder();
  const check = (tag: string) => run(root, node("20"), ["scripts/release-check.mjs", tag, folder]);
  /** Copies the repository's manifests and changelog into the folder, with changes. */
  async function prepare(npm: object, jsr: object, section: string): Promise<void> {
    const edit = async (file: string, change: (text: string) => string) =>
      writeFile(join(folder, file), change(await readFile(join(root, file), "utf8")));
    const set = (more: object) => (text: string) => JSON.stringify({ ...JSON.parse(text), ...more });
    await edit("package.json", set(npm));
    await edit("jsr.json", set(jsr));
    await edit("CHANGELOG.md", (text) => `${text}\n## [${section}]\n`);
  }
  const version = "9.8.7";
  await prepare({ version, repository: { url: "git+https://example.com" } }, { version }, version);
  expect(await check("v9.8.7")).toBe("");
  await expect(check("v9.8.8")).rejects.toThrow("the tag is v9.8.8, and package.json says 9.8.7");
  await expect(check("9.8.7")).rejects.toThrow("the tag is 9.8.7");
  await expect(check("")).rejects.toThrow("the tag is missing");

  await prepare({ version, repository: undefined }, {}, "Unreleased");
  const refusal = await check("v9.8.7").catch((error: Error) => error.message);
  expect(refusal).toContain("jsr.json does not say 9.8.7");
  expect(refusal).toContain("CHANGELOG.md has no section [9.8.7]");
  expect(refusal).toContain("CHANGELOG.md still has a section [Unreleased]");
  expect(refusal).toContain('package.json has no "repository"');
});
