import { readdir, readFile, stat } from "node:fs/promises";
import { createRequire } from "node:module";
import { homedir, tmpdir } from "node:os";
import { join, sep } from "node:path";
import { build } from "esbuild";
import { expect, test } from "vitest";
import { bundledBy, importsAreLookedAt } from "./bundles.ts";
import { inNode } from "./javascript.ts";
import { compilers } from "./support/compilers.ts";
import { alone, project } from "./support/installed.ts";
import { nodes } from "./support/nodes.ts";
import { root, specifiers } from "./support/project.ts";
import { byOlderResolution, byTypeScript } from "./typescript.ts";

// What npm would publish: each file of it by its path, with its text.
const files = new Map<string, string>();
for (const entry of await readdir(project.installed, { recursive: true, withFileTypes: true })) {
  const path = join(entry.parentPath, entry.name);
  const name = path
    .slice(project.installed.length + 1)
    .split(sep)
    .join("/");
  if (!entry.isDirectory()) files.set(name, await readFile(path, "utf8"));
}
const declarations = [...files].filter(([file]) => /\.d\.c?ts$/.test(file));

// One of each kind: the oldest Node, the quickest compiler and bundler. All of them: package.long.test.ts.
inNode(nodes.filter(({ major }) => major === "20"));
byTypeScript(compilers.filter(({ claimed }) => claimed === "7"));
byOlderResolution(compilers.filter(({ claimed }) => claimed === "5.9"));
bundledBy(["esbuild"]);
importsAreLookedAt();

test("nothing comes along, no client has to, and of OpenTelemetry only holdfast/otel knows", () => {
  const { dependencies, peerDependencies, peerDependenciesMeta } = project.manifest;
  expect(dependencies).toBeUndefined();
  expect(Object.keys(peerDependencies ?? {})).toEqual(["@opentelemetry/api"]);
  expect(peerDependenciesMeta).toEqual({ "@opentelemetry/api": { optional: true } });
  expect(alone).toEqual({ installed: ["holdfast"], missing: { "holdfast/otel": "@opentelemetry/api" } });
});

test("a test can mock what it requires: no export is a getter", () => {
  const require = createRequire(join(project.folder, "test.js"));
  for (const specifier of specifiers(project)) {
    const exported = Object.entries(Object.getOwnPropertyDescriptors(require(specifier)));
    expect(exported.filter(([, { writable }]) => !writable)).toEqual([]);
  }
});

test("esbuild, and so wrangler, warns of nothing, also where the package is a link to its folder", async () => {
  const entryPoints = specifiers(project).map((each) => join(root, "dist", `${each.split("/")[1] ?? "index"}.js`));
  const options = { bundle: true, write: false, outdir: "none", platform: "neutral", packages: "external" } as const;
  expect((await build({ entryPoints, ...options, logLevel: "silent" })).warnings).toEqual([]);
});

test("the command is a program, and what is inside of it comes with its licence", async () => {
  expect((await stat(join(project.folder, "node_modules/.bin/holdfast"))).mode & 0o111).toBe(0o111);
  const notice = await readFile(join(project.installed, "dist/cli/THIRD-PARTY.txt"), "utf8");
  const names = [...notice.matchAll(/^={80}\n(\S+) \S+ \((\S+)\)$/gm)].map(([, name, licence]) => `${name} ${licence}`);
  expect(names).toEqual([
    "@ioredis/commands MIT",
    "commander MIT",
    "denque Apache-2.0",
    "ioredis MIT",
    "redis-errors MIT",
    "standard-as-callback MIT",
  ]);
  expect(notice).toContain("Copyright (c) 2011 TJ Holowaychuk");
  expect(notice.match(/Apache License/g)?.length).toBeGreaterThanOrEqual(2);
});

/** What entries share, which is named by its content: modules, and declarations. */
const SHARED = /^dist\/(chunk-[A-Z0-9]{8}\.c?js|[\w-]+-[\w-]{8}\.d\.c?ts)$/;

/** The command, in pieces that are loaded when they are needed, and the licences of what is in them. */
const COMMAND = /^dist\/cli\/((main|guardian|chunk-[A-Z0-9]{8}|[a-z]+-[A-Z0-9]{8})\.js|THIRD-PARTY\.txt)$/;

test("the package is what its exports name, what those share, a command, and the pages that the README links to", () => {
  const named = specifiers(project).flatMap((specifier) =>
    ["js", "cjs", "d.ts", "d.cts"].map((extension) => `dist/${specifier.split("/")[1] ?? "index"}.${extension}`),
  );
  const others = [...files.keys()].filter((file) => !named.includes(file) && !COMMAND.test(file));
  expect(named.filter((file) => !files.has(file))).toEqual([]);
  const links = [...(files.get("README.md") ?? "").matchAll(/\]\((?!https?:|#)([^)#]+)|(?:src|srcset)="([^"]+)"/g)];
  const linked = links.map(([, page, picture]) => page ?? picture ?? "");
  const pages = others.filter((file) => !SHARED.test(file) && !file.startsWith("docs/images/"));
  expect(linked.filter((page) => !files.has(page))).toEqual([]);
  expect(pages.sort()).toEqual(
    [...new Set([...linked.filter((page) => !page.includes("images/")), "README.md", "package.json"])].sort(),
  );
  for (const file of others.filter((name) => SHARED.test(name))) {
    // A declaration is imported under the name of its module.
    const imported = new RegExp(`["']${file.replace("dist/", "./").replace(/\.d\.(c?)ts$/, ".$1js")}["']`);
    expect(
      [...files.values()].some((text) => imported.test(text)),
      `${file} is imported`,
    ).toBe(true);
  }
});

test("nothing tells of the machine that built it, or points at what is not there", () => {
  const places = [root, root.replace(/\/$/, ""), homedir(), tmpdir()].filter((place) => place.length > 1);
  for (const [file, text] of files) {
    for (const place of places) expect(text.includes(`${place}/`), `${file} contains ${place}`).toBe(false);
    expect(text, file).not.toMatch(/sourceMappingURL|sourcesContent|file:\/\/\/|_authToken/);
    // The samples of a page may import one another.
    if (!file.endsWith(".md")) expect(text, file).not.toMatch(/from ['"]\.\.\//);
  }
});

// Nearly half of it is the library in its two formats, a sixth the command's client of Redis, a sixth the pages. What a
// function bundles of it is measured by scripts/size.mjs.
test("the package is no larger than 550 kB", async () => {
  expect((await stat(project.tarball)).size).toBeLessThan(550_000);
});

test("nothing is loaded by import(), which Jest and others who run CommonJS in a context of their own refuse", () => {
  const library = [...files].filter(([file]) => /^dist\/[^/]+\.c?js$/.test(file));
  expect(library.length).toBeGreaterThan(20);
  expect(library.filter(([, text]) => /\bimport\s*\(/.test(text)).map(([file]) => file)).toEqual([]);
});

test("where `exports` is not read, every subpath has its types", () => {
  const subpaths = specifiers(project).flatMap((specifier) => specifier.split("/")[1] ?? []);
  const types = Object.fromEntries(subpaths.map((subpath) => [subpath, [`./dist/${subpath}.d.ts`]]));
  expect(project.manifest.typesVersions).toEqual({ "*": types });
});

test("declarations ask for no platform's types", () => {
  for (const [file, text] of declarations) {
    for (const reference of text.match(/^\/\/\/ <reference .*$/gm) ?? []) {
      expect(reference, file).toBe('/// <reference lib="esnext.disposable" />');
    }
  }
});

/** The names in `export { a, type b }`. */
function exportedBy(file: string): string[] {
  const exported = (files.get(file) ?? "").matchAll(/^export (?:type )?\{([^}]*)\}/gm);
  const names = [...exported].flatMap(([, braces = ""]) => braces.split(","));
  return names.map((name) => name.trim().replace(/^type |^\w+ as /, "")).sort();
}

test("the declarations of ESM and CJS have the same", () => {
  for (const specifier of specifiers(project)) {
    const entry = `dist/${specifier.split("/")[1] ?? "index"}`;
    expect(exportedBy(`${entry}.d.ts`).length, specifier).toBeGreaterThan(0);
    expect(exportedBy(`${entry}.d.cts`), specifier).toEqual(exportedBy(`${entry}.d.ts`));
  }
});
