// How strings are encoded for a statement: as hexadecimal bytes, and as JSON that contains only ASCII.
import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { hexOf } from "../../../adapters/database/dialect.ts";
import { asciiJson } from "../../../adapters/database/postgres/sql.ts";
import { runCommand } from "../../support/processes/command.ts";

test.each(["", "\0\x0f\x7f'?", "\uFEFFä€😀", "\uD800"])("%j is encoded as its UTF-8 bytes", (text) => {
  expect(hexOf(text)).toBe(Buffer.from(text).toString("hex"));
});

test("a row of 10 MB is encoded in a heap of 100 MB", () => {
  const dialect = new URL("../../../adapters/database/dialect.ts", import.meta.url);
  const program = `import("${dialect}").then(({ hexOf }) => console.log(hexOf("x".repeat(1e7)).length + ""))`;
  const printed = execFileSync(process.execPath, ["--max-old-space-size=100", "-e", program], { stdio: "pipe" });
  expect(Number(printed)).toBe(2e7);
});

test.for([
  ["鎖", "\\u9396"],
  ["aé\u007f", "a\\u00e9\\u007f"],
  ["🔒", "\\ud83d\\udd12"],
  ["\u2028\n", "\\u2028\\n"],
] as const)("a long run of %j is escaped throughout", ([text, escaped]) => {
  expect(asciiJson(text.repeat(10_000))).toBe(`"${escaped.repeat(10_000)}"`);
});

test("10 MB of Chinese is escaped in a heap of 100 MB", async () => {
  const sql = new URL("../../../adapters/database/postgres/sql.ts", import.meta.url);
  const program = `import("${sql}").then(({ asciiJson }) => console.log(asciiJson("鎖".repeat(3.3e6)).length + ""))`;

  const { stdout } = await runCommand(process.execPath, ["--max-old-space-size=100", "--eval", program]);

  expect(Number(stdout)).toBe(6 * 3.3e6 + 2);
});
