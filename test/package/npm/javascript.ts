import { join } from "node:path";
import { expect, inject, test } from "vitest";
import { NODE } from "../../support/processes/executables.ts";
import { project } from "./support/installed.ts";
import { specifiers } from "./support/project.ts";
import { run } from "./support/run.ts";

/** Shares one signal among enough waiters to trigger the runtime's listener leak warning. */
const SIGNAL = `
process.on("warning", ({ message }) => console.log(message));
const { createLocks } = require("holdfast");
const { memory } = require("holdfast/memory");
const { signal } = new AbortController();
const locks = createLocks(memory(), { signal });
const jobs = Array.from({ length: 30 }, () => locks.request("x", { retry: () => 5 }, () => 1));
Promise.all(jobs).then(({ length }) => setImmediate(() => console.log(length)));`;

/** Registers the test that uses the package from JavaScript. */
export function inNode(): void {
  test("Node.js can import the package, require it and run the CLI", async () => {
    for (const program of ["program.mjs", "program.cjs"]) {
      const exported = JSON.parse(await run(project.folder, NODE, [program, ...specifiers(project)]));
      expect(Object.keys(exported)).toEqual(specifiers(project));
    }
    expect(await run(project.folder, NODE, ["--input-type=commonjs", "-e", SIGNAL])).toBe("30\n");

    const bin = join(project.folder, "node_modules/.bin/holdfast");
    const here = ["--redis", inject("redisUrl"), "--prefix", `${inject("redisPrefix")}packed:`];
    const words = ["run", "deploy", ...here, "--", "sh", "-c", 'echo "$HOLDFAST_FENCE"; sleep 0.1'];
    expect(await run(project.folder, NODE, [bin, ...words])).toMatch(/^\d{16}\n$/);
    expect(await run(project.folder, NODE, [bin, "--version"])).toBe(`${project.manifest.version}\n`);
  });
}
