import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Group, Result } from "../suite/environment.ts";
import { place, print, project } from "./main.ts";

const ENTITIES: Record<string, string> = { quot: '"', apos: "'", lt: "<", gt: ">", amp: "&" };

/** Reads the results from Deno's JUnit report, because Deno checks for leaks after each test has finished. */
function denoResults(deno: string, file: string, exitCode: number): [version: string, results: Result[]] {
  const version = execFileSync(deno, ["--version"], { encoding: "utf8" }).split(" ")[1] ?? "";
  const results = [...readFileSync(file, "utf8").matchAll(/<testcase ([^>]*?)(?:\/>|>([\s\S]*?)<\/testcase>)/g)].map(
    ([, attributes = "", body = ""]) => result(attributes, body),
  );
  if (exitCode !== 0 && !results.some(({ error }) => error)) {
    results.push({ group: "features", name: "deno test", ms: 0, error: `deno test ended with ${exitCode}` });
  }
  return [version, results];
}

function result(attributes: string, body: string): Result {
  const [group = "", name = ""] = plain(/\bname="([^"]*)"/.exec(attributes)?.[1] ?? "").split(/ > (.*)/s);
  const ms = Number(/\btime="([\d.]*)"/.exec(attributes)?.[1]) * 1000;
  return { group: group as Group, name, ms, ...(body.trim() && { error: plain(body.replace(/<[^>]*>/g, "")).trim() }) };
}

function plain(xml: string): string {
  return xml.replace(/&(?:#x([\da-f]+)|#(\d+)|(\w+));/gi, (_, hex, decimal, name) =>
    name ? (ENTITIES[name] ?? "") : String.fromCodePoint(hex ? Number.parseInt(hex, 16) : Number(decimal)),
  );
}

const deno = fileURLToPath(new URL("../node_modules/deno/deno", import.meta.url));
const files = place.stations.map((_, lane) => {
  const file = `lane-${lane}.mjs`;
  writeFileSync(join(project, file), `import { runLane } from "./deno.mjs";\nawait runLane(${lane});\n`);
  return file;
});
const report = join(project, "deno.xml");
const flags = [
  "--allow-all",
  "--no-check",
  "--no-remote",
  "--node-modules-dir=manual",
  "--parallel",
  "--fail-fast=25",
  "--reporter=dot",
];
const env = {
  ...process.env,
  DENO_JOBS: String(files.length),
  DENO_DIR: join(project, "deno"),
  DENO_NO_UPDATE_CHECK: "1",
};
const child = spawn(deno, ["test", ...flags, `--junit-path=${report}`, ...files], {
  cwd: project,
  env,
  stdio: ["ignore", "ignore", "inherit"],
});
const [code] = await once(child, "close");
const [version, results] = denoResults(deno, report, code);
print(version, results);
