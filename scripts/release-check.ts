// Checks that the working tree can be released under a tag: `node scripts/release-check.ts v1.2.3`. It runs before any
// dependencies are installed.
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

/** The optional second argument is the folder to check. */
const [tag = "", folder = "."] = process.argv.slice(2);
const read = (file: string) => readFileSync(join(folder, file), "utf8");
const { version, repository, files } = JSON.parse(read("package.json"));

/** Text that is only right until the first release. CONTRIBUTING.md is shipped too, so it must not quote any of it. */
const STALE_TEXT = [
  {
    pattern:
      /not\s+(on\s+npm|(been\s+)?published(\s+(on|to)\s+npm)?)\s+yet|not\s+yet\s+(on\s+npm|(been\s+)?published)/gi,
    problem: "still says that holdfast is unpublished",
  },
  { pattern: /npm pack\b|[^\s"]*\.tgz|holdfast@file:/g, problem: "still installs holdfast from its sources" },
  { pattern: /\b(in|to)\s+your\s+clone|\b(cd|mkdir) \.\.\/\S+/gi, problem: "still starts from a clone" },
  { pattern: /#\w+-the-tarball|committing\s+the\s+tarball/g, problem: "still refers to the steps for the tarball" },
];

/** Lists the published pages and manifests at or under a path. The entries of `files` are paths, not globs. */
function pagesAt(path: string): string[] {
  if (path.endsWith("/node_modules")) return [];
  if (files.includes(`!${path}`) || !existsSync(join(folder, path))) return [];
  if (!statSync(join(folder, path)).isDirectory()) return /\.(md|txt)$|\/package\.json$/.test(path) ? [path] : [];
  return readdirSync(join(folder, path)).flatMap((name) => pagesAt(`${path}/${name}`));
}

function staleTextIn(file: string): string[] {
  const text = read(file);
  return STALE_TEXT.flatMap(({ pattern, problem }) =>
    [...text.matchAll(pattern)].map((match) => {
      const line = text.slice(0, match.index).split("\n").length;
      return `${file}:${line} ${problem}: replace "${match[0].replace(/\s+/g, " ")}"`;
    }),
  );
}

const problems: string[] = [];
if (tag !== `v${version}`) problems.push(`the tag is ${tag || "missing"}, and package.json says ${version}`);
// npm only accepts a prerelease under a dist-tag of its own, which the workflow does not set.
if (!/^\d+\.\d+\.\d+$/.test(version)) {
  problems.push(`${version} is not a stable version such as 1.2.3, and the workflow does not publish prereleases`);
}
if (JSON.parse(read("jsr.json")).version !== version) problems.push(`jsr.json does not say ${version}`);
const changes = read("CHANGELOG.md");
if (!changes.includes(`\n## [${version}]`)) problems.push(`CHANGELOG.md has no section [${version}]`);
if (changes.includes("\n## [Unreleased]")) problems.push("CHANGELOG.md still has a section [Unreleased]");
if (!repository)
  problems.push(
    'package.json has no "repository": provenance needs the address of the public one, see .github/RELEASING.md',
  );
// The site also publishes each example's README.
const pages = new Set([...files, "examples"].flatMap(pagesAt));
problems.push(...["package.json", ...pages].flatMap(staleTextIn));

for (const problem of problems) console.error(`error: ${problem}`);
process.exitCode = problems.length > 0 ? 1 : 0;
