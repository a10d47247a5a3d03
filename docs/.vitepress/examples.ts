/** Turns each example project into a page with its README and its files, so that the site needs no repository. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { anchorOf, root } from "./contents.ts";

const read = (path: string) => readFileSync(join(root, path), "utf8");

/** The files of each example, apart from its README. Only tracked files count, so that no local secret is published. */
export function exampleFiles(): Map<string, string[]> {
  const examples = new Map<string, string[]>();
  const tracked = execFileSync("git", ["ls-files", "-z", "examples"], { cwd: root, encoding: "utf8" });
  for (const [, name = "", file = ""] of tracked.matchAll(/examples\/([^/\0]+)\/([^\0]+)\0/g)) {
    if (file !== "README.md" && file !== "package-lock.json") examples.set(name, [...(examples.get(name) ?? []), file]);
  }
  return examples;
}

/** Where the site has a path of the repository, relative to docs. Undefined if the site does not have it. */
export function onSite(path: string): string | undefined {
  if (path.startsWith("docs/")) return path.slice("docs/".length);
  const [, name, file = "README.md"] = /^examples\/([^/#]+)(?:\/([^#]+))?/.exec(path) ?? [];
  if (!name) return undefined;
  const page = `examples/${name === "README.md" ? "index" : name}.md`;
  return file === "README.md" ? page + (/#.*/.exec(path)?.[0] ?? "") : `${page}#${anchorOf(file)}`;
}

/** The README of a folder, with its links rewritten for a page in docs/examples. */
function readmeOf(folder: string): string {
  return read(`${folder}/README.md`).replace(/\]\((?!https?:|#)([^)]+)\)/g, (_, link) => {
    const target = posix.join(folder, link);
    return `](../${onSite(target) ?? `../${target}`})`;
  });
}

function listing(name: string, file: string): string {
  const language = posix.extname(file).slice(1).replace("mjs", "js") || "text";
  const fence = "````";
  return `### \`${file}\`\n\n${fence}${language}\n${read(`examples/${name}/${file}`)}${fence}\n`;
}

/** The Markdown of each page, by its name in docs/examples. */
export function examplePages(): Map<string, string> {
  const pages = new Map([["index", readmeOf("examples")]]);
  for (const [name, files] of exampleFiles()) {
    pages.set(
      name,
      [readmeOf(`examples/${name}`), "## Files\n", ...files.map((file) => listing(name, file))].join("\n"),
    );
  }
  return pages;
}
