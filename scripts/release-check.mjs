// Checks that the working tree can be released under a tag: `node scripts/release-check.mjs v1.2.3`. It runs before any
// dependencies are installed.
import { readFileSync } from "node:fs";
import { join } from "node:path";

/** The optional second argument is the folder to check. */
const [tag = "", folder = "."] = process.argv.slice(2);
const read = (file) => readFileSync(join(folder, file), "utf8");
const { version, repository } = JSON.parse(read("package.json"));

const problems = [];
if (tag !== `v${version}`) problems.push(`the tag is ${tag || "missing"}, and package.json says ${version}`);
if (JSON.parse(read("jsr.json")).version !== version) problems.push(`jsr.json does not say ${version}`);
const changes = read("CHANGELOG.md");
if (!changes.includes(`\n## [${version}]`)) problems.push(`CHANGELOG.md has no section [${version}]`);
if (changes.includes("\n## [Unreleased]")) problems.push("CHANGELOG.md still has a section [Unreleased]");
if (!repository)
  problems.push(
    'package.json has no "repository": provenance needs the address of the public one, see CONTRIBUTING.md',
  );

for (const problem of problems) console.error(`error: ${problem}`);
process.exitCode = problems.length > 0 ? 1 : 0;
