// A project with a backend page's `locks.ts`, and that backend's real client.
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { NODE } from "../processes/executables.ts";
import { type RunningProcess, startProcess } from "../processes/start.ts";
import { root } from "./markdown.ts";
import { createNodeProject } from "./node-project.ts";

type Env = Record<string, string>;

/** The clients that only these projects import, and the folder that installs each. */
const CLIENTS: Record<string, string> = {
  redis: ".",
  mysql2: "test/adapters/database",
  libsql: "test/adapters/database",
  "better-sqlite3": "test/adapters/database",
  "drizzle-orm": "test/adapters/database",
  mongodb: "test/adapters/mongodb",
  mongoose: "test/adapters/mongodb",
};

const TAKE_TURN = `import { appendFileSync } from "node:fs";
  import { closeLocks, locks } from "./locks.ts";

  await locks.request("report", { wait: "5m" }, async () => {
    appendFileSync("turns", "(");
    await new Promise((resolve) => setTimeout(resolve, 200));
    appendFileSync("turns", ")");
  });
  await closeLocks();`;

/** Creates a project with these files, and returns its folder. By default, `main.ts` takes one turn and closes the locks. */
export function createLocksProject(files: { "locks.ts": string } & Record<string, string>): string {
  const folder = createNodeProject({ "main.ts": TAKE_TURN, ...files });
  for (const [name, source] of Object.entries(CLIENTS)) {
    symlinkSync(join(root, source, "node_modules", name), join(folder, "node_modules", name), "junction");
  }
  return folder;
}

export function startMain(folder: string, env: Env = {}): RunningProcess {
  return startProcess(folder, [NODE, "--no-warnings", "main.ts"], { LOCK_PREFIX: "lock:", ...env });
}

/** Expects three processes with the default `main.ts` to take turns, to log nothing, and to exit by themselves. */
export async function expectTurns(folder: string, env: Env = {}): Promise<void> {
  const outputs = await Promise.all([1, 2, 3].map(() => startMain(folder, env).succeeds()));

  expect(outputs).toEqual(["", "", ""]);
  expect(readFileSync(join(folder, "turns"), "utf8")).toBe("()()()");
}

/** Expects `locks.ts` to name the missing variable, instead of using a default server or database. */
export async function expectRefusal(locksFile: string, variable: string, env: Env = {}): Promise<void> {
  const { code, printed } = await startMain(createLocksProject({ "locks.ts": locksFile }), env).ended;

  expect(code).toBe(1);
  expect(printed).toMatch(new RegExp(`^Error: Set .*${variable}`, "m"));
}
