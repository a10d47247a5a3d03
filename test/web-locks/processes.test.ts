import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, inject, test } from "vitest";

const path = (file: string) => fileURLToPath(new URL(file, import.meta.url));
const children: ChildProcess[] = [];
let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "holdfast-web-locks-"));
});
afterAll(async () => {
  for (const child of children) child.kill("SIGKILL");
  await rm(folder, { recursive: true });
});

/** Starts the program. `said` returns its next line of output. */
function start(file: string) {
  const env = { ...process.env, LOCKS_URL: inject("redisUrl"), LOCKS_PREFIX: `${inject("redisPrefix")}web-locks:` };
  const child = spawn(process.execPath, ["--import", path("./over-redis.ts"), path("./program.ts"), file], {
    env,
    stdio: ["ignore", "pipe", "inherit"],
  });
  children.push(child);
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return { child, said: async () => (await lines.next()).value };
}

test("a program written for navigator.locks runs unchanged in two processes that share a Redis", async () => {
  const file = join(folder, "count");
  await writeFile(file, "0");
  const both = [start(file), start(file)];
  expect(await Promise.all(both.map(({ said }) => said()))).toEqual(["counted", "counted"]);
  expect(await readFile(file, "utf8")).toBe("50");

  const elected = both.map(async (one) => [one, await one.said()] as const);
  const [leader, word] = await Promise.race(elected);
  expect(word).toBe("leader");
  leader.child.kill("SIGKILL");
  await once(leader.child, "exit");
  expect((await Promise.all(elected)).map(([, said]) => said)).toEqual(["leader", "leader"]);
});
