import { expect, test } from "vitest";
import { asciiJson } from "../../../adapters/database/postgres/sql.ts";
import { runCommand } from "../../support/processes/command.ts";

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
