import { globSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findAreasAt, isQuickFile } from "../areas.ts";

test("every test folder is listed in test/areas.ts, because no command would run it otherwise", () => {
  const files = globSync("test/**/*.test.ts", {
    cwd: join(import.meta.dirname, "../.."),
    exclude: ["**/node_modules"],
  });

  expect(files).toContain("test/support/areas.unit.test.ts");
  expect(files.filter((file) => findAreasAt(file).length === 0)).toEqual([]);
});

test.each([
  ["test/core/hold", ["core"]],
  ["test/adapters/redis/backlog.test.ts", ["redis"]],
  ["test/protocol", ["core", "redis", "backends"]],
  ["test/core-like", []],
])("%s needs the areas %j", (path, areas) => {
  expect(findAreasAt(path)).toEqual(areas);
});

test.each([
  ["test/queue/order.unit.test.ts", true],
  ["test/queue/order.smoke.test.ts:12", true],
  ["test/queue/order.test.ts", false],
  ["test/queue", false],
])("whether %s runs without its area's servers: %s", (path, isQuick) => {
  expect(isQuickFile(path)).toBe(isQuick);
});
