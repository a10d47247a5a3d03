import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, inject, test } from "vitest";
import { DENO, NODE } from "../../support/processes/executables.ts";
import { bundledBy } from "./bundles.ts";
import { compilers } from "./support/compilers.ts";
import { project } from "./support/installed.ts";
import { run, setUpConsumerTests } from "./support/run.ts";
import { byTypeScript } from "./typescript.ts";

setUpConsumerTests();

byTypeScript(compilers);
bundledBy(["esbuild", "rollup", "webpack"]);

test("the TypeScript consumer runs with type stripping in Node.js", async () => {
  const code = `import(${JSON.stringify(join(project.folder, "program.mts"))}).then(({ main }) => main()).then(console.log)`;
  expect(await run(project.folder, NODE, ["-e", code])).toBe("done\n");
});

test("Deno finds the types of every subpath", async () => {
  // The program declares the few globals that it needs, which would clash with Deno's own.
  const config = { compilerOptions: { lib: ["es2022"] }, nodeModulesDir: "manual", lock: false };
  await writeFile(join(project.folder, "deno-check.json"), JSON.stringify(config));

  const env = { DENO_DIR: join(project.folder, ".deno"), DENO_NO_UPDATE_CHECK: "1" };
  const checked = run(project.folder, DENO, ["check", "--config", "deno-check.json", "program.mts"], env);
  await expect(checked).resolves.toBe("");
});

test("npx runs the CLI offline", async () => {
  const here = ["--redis", inject("redisUrl"), "--prefix", `${inject("redisPrefix")}npx:`];
  const words = ["--offline", "holdfast", "run", "deploy", ...here, "--", "sh", "-c", "echo done"];
  expect(await run(project.folder, "npx", words)).toBe("done\n");
});
