/** The table of contents. docs/index.md is the only list of pages, and the sidebar and llms.txt are derived from it. */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";

export const root: string = fileURLToPath(new URL("../..", import.meta.url));

export interface Entry {
  title: string;
  /** Relative to docs. */
  path: string;
  description?: string | undefined;
}

export interface Part {
  title: string;
  pages: Entry[];
}

export interface EntryPoint extends Entry {
  /** The absolute path of the module that the entry point exports. */
  source: string;
}

const read = (path: string) => readFileSync(join(root, path), "utf8");

/** The first paragraph of the home page. */
export function summary(): string {
  return read("docs/index.md").split("\n\n")[1] ?? "";
}

/** Each `##` heading of the home page is a part, and each `- [Title](path): Description` under it is a page. */
export function parts(): Part[] {
  const [, ...sections] = read("docs/index.md").split(/^## /m);
  return sections.map((section) => ({
    title: section.slice(0, section.indexOf("\n")),
    pages: [...section.matchAll(/^- \[(.+?)\]\((.+?)\): (.+)$/gm)].map(([, title = "", path = "", description]) => ({
      title,
      path,
      description,
    })),
  }));
}

/** The package's entry points, each with its page in the API reference. */
export function entryPoints(): EntryPoint[] {
  return Object.entries<string>(JSON.parse(read("jsr.json")).exports).map(([subpath, source]) => ({
    title: subpath.replace(".", "holdfast"),
    path: `api/${subpath.slice(2) || "holdfast"}.md`,
    source: join(root, source),
  }));
}

/** The index for language models (https://llmstxt.org). `addressOf` maps a path in the repository to a link. */
export function llmsTxt(addressOf: (path: string) => string = (path) => path): string {
  const item = ({ title, path, description }: Entry) =>
    `- [${title}](${addressOf(posix.join("docs", path))})${description ? `: ${description}` : ""}`;
  const sections = [...parts(), { title: "API by entry point", pages: entryPoints() }].map(
    ({ title, pages }) => `## ${title}\n\n${pages.map(item).join("\n")}`,
  );
  return `${["# holdfast", `> ${summary()}`, ...sections].join("\n\n")}\n`;
}

/** The anchor that GitHub gives to a heading, without the suffix that a repeated heading gets. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N}_\- ]/gu, "")
    .replaceAll(" ", "-");
}
