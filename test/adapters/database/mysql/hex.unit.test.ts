import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { hexOf } from "../../../../adapters/database/dialect.ts";

test.each(["", "\0\x0f\x7f'?", "\uFEFFä€😀", "\uD800"])("%j is encoded as its UTF-8 bytes", (text) => {
  expect(hexOf(text)).toBe(Buffer.from(text).toString("hex"));
});

test("a row of 10 MB is encoded in a heap of 100 MB", () => {
  const dialect = new URL("../../../../adapters/database/dialect.ts", import.meta.url);
  const program = `import("${dialect}").then(({ hexOf }) => console.log(hexOf("x".repeat(1e7)).length + ""))`;
  const printed = execFileSync(process.execPath, ["--max-old-space-size=100", "-e", program], { stdio: "pipe" });
  expect(Number(printed)).toBe(2e7);
});
