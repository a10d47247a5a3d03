// Writes the type declarations that the entry points reach, once for each module format.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix } from "node:path";
import { API } from "typescript/sync";

// Consumers with lib es2022 lack the types for `await using` unless the declarations reference them. They may also lack
// `AbortSignal` (see src/api/signal.ts) and `Response`. An empty interface has no effect where the real one exists.
const BANNER = `/// <reference lib="esnext.disposable" />
declare global {
  interface AbortSignal {}
  interface Response {}
}`;

const FORMATS = [
  { module: ".js", declaration: ".d.ts" },
  { module: ".cjs", declaration: ".d.cts" },
];

interface Declaration {
  text: string;
  /** Its imports of our own files. `end` is the position after the closing quote. */
  imports: { path: string; end: number }[];
}

function emitDeclarations(folder: string): void {
  const tsc = ["node_modules/typescript/bin/tsc", "--project", "tsconfig.source.json"];
  // `npm run lint` checks the types.
  const options = ["--noCheck", "--noEmit", "false", "--emitDeclarationOnly", "--rootDir", ".", "--outDir", folder];
  execFileSync(process.execPath, [...tsc, ...options], { stdio: "inherit" });
}

function readDeclaration(compiler: API, path: string): Declaration {
  const text = readFileSync(path, "utf8");
  using parsed = compiler.createSourceFile(path, text);
  const imports = parsed.sourceFile.imports
    .map((specifier) => ({ path: specifier.getText().slice(1, -1), end: specifier.end }))
    .filter(({ path }) => path.startsWith("."));
  return { text, imports };
}

/** Replaces the `.ts` of each import, because the extension decides which format's declarations it refers to. */
function withImportExtension({ text, imports }: Declaration, extension: string): string {
  let result = text;
  // From the end, so that the earlier positions stay valid.
  for (const { end } of imports.toSorted((one, other) => other.end - one.end)) {
    result = result.slice(0, end - '.ts"'.length) + extension + result.slice(end - '"'.length);
  }
  return result;
}

function writeFile(path: string, text: string): void {
  mkdirSync(posix.dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** `entries` has the source file of each entry point, by its name in `dist`. */
export function writeDeclarations(entries: Record<string, string>): void {
  using folder = mkdtempDisposableSync(join(tmpdir(), "holdfast-declarations-"));
  emitDeclarations(folder.path);

  using compiler = new API();
  // The loop also visits the files that it adds.
  const reached = new Set(Object.values(entries).map(posix.normalize));
  for (const file of reached) {
    const emitted = readDeclaration(compiler, join(folder.path, file.replace(/\.ts$/, ".d.ts")));
    for (const { path } of emitted.imports) reached.add(posix.join(posix.dirname(file), path));
    for (const { module, declaration } of FORMATS) {
      writeFile(`dist/types/${file.replace(/\.ts$/, declaration)}`, withImportExtension(emitted, module));
    }
  }

  for (const [name, file] of Object.entries(entries)) {
    for (const { module, declaration } of FORMATS) {
      const target = posix.join("types", file.replace(/\.ts$/, module));
      writeFile(`dist/${name}${declaration}`, `${BANNER}\nexport * from "./${target}";\n`);
    }
  }
}
