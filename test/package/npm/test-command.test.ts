import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { AREAS } from "../../areas.ts";
import { root } from "./support/project.ts";
import { emptyFolder, run, setUpConsumerTests } from "./support/run.ts";

setUpConsumerTests();

test.each([
  ["--all", / install redis.* openssl curl\n0 passed, 1 failed\n/],
  ["workers", / install redis(-server)?\n0 passed, 1 failed\n/],
])(
  "%s fails before it installs or runs anything if a server is missing, and names those it needs",
  async (arg, end) => {
    const env = { PATH: await emptyFolder() };
    await expect(run(root, process.execPath, ["scripts/test.mjs", arg], env)).rejects.toThrow(end);
  },
);

test("each test file belongs to exactly one area, and each area has a job in the workflow", async () => {
  const list = ["node_modules/vitest/vitest.mjs", "list", "--filesOnly"];
  const runs = ["", "1"].map((HOLDFAST_LONG) => run(root, process.execPath, list, { HOLDFAST_LONG }));
  const listed = (await Promise.all(runs)).join("").match(/test\/\S+/g);
  const files = globSync("test/**/*.test.ts", { cwd: root, exclude: ["**/node_modules"] });
  expect(listed?.sort()).toEqual(files.sort());
  const [, jobs = ""] = /area: \[(.*)\]/.exec(readFileSync(join(root, ".github/workflows/ci.yml"), "utf8")) ?? [];
  expect(jobs.split(", ").sort()).toEqual(Object.keys(AREAS).sort());
});
