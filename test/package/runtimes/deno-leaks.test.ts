// The first `setTimeout` of a Deno test file runs the pending microtasks, so it can deliver a response before its own
// timer has been stored. Each call therefore has to be the first test of its own file.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { tryCommand } from "../../support/processes/command.ts";
import { DENO } from "../../support/processes/executables.ts";

const DIST = new URL("../../../dist", import.meta.url).href;

const IMPORTS = `
import { database } from "${DIST}/database.js";
import { createLocks } from "${DIST}/index.js";
import { memory } from "${DIST}/memory.js";
import { quorum } from "${DIST}/quorum.js";
import { singleFlight } from "${DIST}/single-flight.js";`;

const CALLS = {
  request: 'await createLocks(memory()).request("a", () => {});',
  query: 'await createLocks(memory()).query("a");',
  singleFlight: 'await singleFlight(createLocks(memory()), "a", { keep: "1s" }, () => {});',
  maxOutage: 'await createLocks(memory(), { maxOutage: "5s" }).request("a", () => {});',
  "a quorum": 'await createLocks(quorum([memory(), memory(), memory()])).request("a", () => {});',
  // After a pause, the adapter yields to the event loop through a MessageChannel.
  SQLite: `
    const db = new (await import("node:sqlite")).DatabaseSync(":memory:");
    await createLocks(database(db)).request("a", () => new Promise((resolve) => setTimeout(resolve, 50)));
    db.close();`,
};

test.for(Object.entries(CALLS))("a file's first test passes Deno's leak check with %s", async ([, call]) => {
  const cwd = mkdtempSync(join(tmpdir(), "holdfast-deno-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, "first.test.js"), `${IMPORTS}\nDeno.test("first", async () => { ${call} });`);

  const flags = ["--no-config", "--no-check", "--no-remote", "--sanitize-ops", "--sanitize-resources"];
  const env = { ...process.env, DENO_NO_UPDATE_CHECK: "1", NO_COLOR: "1" };
  const { stdout } = await tryCommand(DENO, ["test", ...flags], { cwd, env });

  expect(stdout).toContain("1 passed | 0 failed");
});
