import { globSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { AREAS } from "../areas.ts";

test("every test folder is listed in test/areas.ts, because no command would run it otherwise", () => {
  const files = globSync("**/*.test.ts", { cwd: join(import.meta.dirname, ".."), exclude: ["**/node_modules"] });
  const folders = Object.values(AREAS).flatMap((area) => area.folders);

  expect(files).toContain("support/areas.unit.test.ts");
  expect(files.filter((file) => !folders.some((folder) => file.startsWith(`${folder}/`)))).toEqual([]);
});
