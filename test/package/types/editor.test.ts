import { fileURLToPath } from "node:url";
import ts from "typescript";
import { expect, test } from "vitest";

const HEAD = `import type { Locks } from "../../../src/index.ts";
declare const locks: Locks;
`;

/** What an editor shows of the last word of each piece of code, while it is being typed. */
function shownOf(pieces: string[]): string[] {
  const file = fileURLToPath(new URL("typed.ts", import.meta.url));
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

test("an editor describes the usual use first, also where several may hold a lock", () => {
  const [acquire, tryAcquire, ifAvailable] = shownOf([
    "locks.acquire",
    "locks.tryAcquire",
    'locks.request("x", { ifAvailable',
  ]);
  expect(acquire).toMatch(/^Waits for the lock, up to `wait`/);
  expect(tryAcquire).toMatch(/^Tries once to take the lock\./);
  expect(ifAvailable).toMatch(/^Do not wait: .*May also be `true`/s);
});
