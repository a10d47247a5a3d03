// Runs the sample of docs/tasks/cron.md for a hot reload, on Vite's development server.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { findSample } from "../../support/docs/samples.ts";
import { NODE } from "../../support/processes/executables.ts";
import { startProcess } from "../../support/processes/start.ts";

const SAMPLE = findSample("docs/tasks/cron.md", "globalThis").replace('"0 8 * * *"', '"* * * * * *"');

const LOCKS = `
import { createLocks } from "holdfast";
import { memory } from "holdfast/memory";
export const locks = createLocks(memory());`;

/** Like a framework's server, it loads the application for each request. */
const SERVER = `
import { createServer } from "vite";
const options = { server: { middlewareMode: true, ws: false }, ssr: { external: ["holdfast"] } };
const vite = await createServer(options);
setInterval(() => vite.ssrLoadModule("/app.ts").catch((error) => console.log("failed", error.message)), 100);`;

const createJobFile = (name: string) => `
import { locks } from "./locks.ts";
const sendReports = () => console.log("${name}", "old");
${SAMPLE.replaceAll("report", name)}`;

test("after an edit, the new job replaces the old one, and another file's job continues", async () => {
  const folder = createNodeProject({
    "server.ts": SERVER,
    "locks.ts": LOCKS,
    "app.ts": 'import "./report.ts"; import "./backup.ts";',
    "report.ts": createJobFile("report"),
    "backup.ts": createJobFile("backup"),
  });
  const server = startProcess(folder, [NODE, "server.ts"]);
  await server.prints(/report old/);

  const file = join(folder, "report.ts");
  writeFileSync(file, readFileSync(file, "utf8").replace('"old"', '"new"'));
  const [, sinceEdit] = await server.prints(/report new(.*backup old.*report new.*backup old)/s);

  expect(sinceEdit).not.toContain("report old");
  expect(server.printed()).not.toContain("failed");
});
