import { fileURLToPath } from "node:url";
import ts from "typescript";
import { expect, test } from "vitest";
import { tryCommand } from "../../support/processes/command.ts";

const HEAD = `import type { Locks } from "../../../src/index.ts";
declare const locks: Locks;
`;

/** Returns the hover documentation that an editor shows for the last word of each incomplete snippet. */
function shownOf(pieces: string[]): string[] {
  // TypeScript asks for files with forward slashes, also on Windows.
  const file = fileURLToPath(new URL("typed.ts", import.meta.url)).replaceAll("\\", "/");
  let text = HEAD;
  const ends = pieces.map((piece) => {
    text += `${piece};\n`;
    return text.length - 3;
  });
  const service = ts.createLanguageService({
    getCompilationSettings: () => ({ allowImportingTsExtensions: true, noEmit: true, noLib: true, strict: true }),
    getScriptFileNames: () => [file],
    getScriptVersion: () => "1",
    getScriptSnapshot: (name) => ts.ScriptSnapshot.fromString(name === file ? text : (ts.sys.readFile(name) ?? "")),
    getCurrentDirectory: () => process.cwd(),
    getDefaultLibFileName: () => "",
    fileExists: ts.sys.fileExists,
    readFile: ts.sys.readFile,
  });
  return ends.map((end) => ts.displayPartsToString(service.getQuickInfoAtPosition(file, end)?.documentation));
}

test("hover documentation describes the common case first, despite the overloads for shared locks", () => {
  const [acquire, tryAcquire, ifAvailable] = shownOf([
    "locks.acquire",
    "locks.tryAcquire",
    'locks.request("x", { ifAvailable',
  ]);
  // Only the text about the common case mentions `wait`, `renew` and the callback's `null`.
  expect(acquire).toMatch(/`wait`.*`limit`/s);
  expect(tryAcquire).toMatch(/`renew: true`.*`limit`/s);
  expect(ifAvailable).toMatch(/`null`.*`Lease \| null`/s);
});

const root = fileURLToPath(new URL("../../..", import.meta.url));

// The other type-only tests are checked together with the sources.
test("options accept undefined under exactOptionalPropertyTypes, and legacy decorators type-check", async () => {
  const words = [
    "node_modules/typescript7/bin/tsc",
    "--singleThreaded",
    "-p",
    "test/package/types/exact.tsconfig.json",
  ];
  const { stdout } = await tryCommand(process.execPath, words, { cwd: root });
  // Ignore errors in the sources, because users see only the declarations.
  expect(stdout.split("\n").filter((line) => !/^(src|adapters)\/|^ |^$/.test(line))).toEqual([]);
});
