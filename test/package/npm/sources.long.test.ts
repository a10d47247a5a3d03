import { existsSync } from "node:fs";
import { cp, mkdir, symlink, writeFile } from "node:fs/promises";
import { basename, delimiter, dirname, join } from "node:path";
import { expect, test } from "vitest";
import { blocksOf, read } from "../../docs/markdown.ts";
import { onPath } from "../../support/apt.ts";
import { dockerAnswers } from "../../support/redis-container.ts";
import { startRedis } from "../../support/redis-server.ts";
import { node } from "./support/nodes.ts";
import { root } from "./support/project.ts";
import { emptyFolder, run } from "./support/run.ts";

const MINUTES = 60_000;

/** Copies the working tree into a new git repository, without dependencies or build output. */
async function repository(folder: string): Promise<string> {
  const listed = await run(root, "git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"]);
  for (const file of listed.split("\0").filter(Boolean)) {
    await mkdir(dirname(join(folder, file)), { recursive: true });
    await cp(join(root, file), join(folder, file)).catch(() => {}); // The file may be deleted but not yet committed.
  }
  const git = (...words: string[]) =>
    run(folder, "git", ["-c", "user.name=test", "-c", "user.email=test@test", ...words]);
  await git("init", "--quiet");
  await git("add", "--all");
  await git("commit", "--quiet", "--message", "sources");
  return folder;
}

/** Puts the oldest supported Node.js first on PATH. */
const env = { PATH: dirname(node("20")) + delimiter + process.env.PATH };

test("an install from a git URL provides the library and the CLI", {
  timeout: 30 * MINUTES,
}, async () => {
  const [sources, folder] = await Promise.all([repository(await emptyFolder()), emptyFolder()]);
  await writeFile(join(folder, "package.json"), '{ "private": true }');
  await run(folder, "npm", ["install", "--no-audit", "--no-fund", `git+file://${sources}`], env, 25 * MINUTES);
  const code = 'import("holdfast/memory").then(({ memory }) => console.log(typeof memory))';
  expect(await run(folder, node("20"), ["-e", code])).toBe("function\n");
  expect(await run(folder, "node_modules/.bin/holdfast", ["--version"], env)).toMatch(/^\d+\.\d+\.\d+\n$/);
});

test("the README's demo and the getting-started guide work in a fresh clone", { timeout: 60 * MINUTES }, async () => {
  const folder = await emptyFolder();
  const clone = await repository(join(folder, "holdfast"));
  const codeOf = (path: string) => blocksOf({ path, text: read(path) }).map(({ code }) => code);
  const see = codeOf("README.md").find((code) => code.startsWith("npm run demo"));
  const [install, bug = "", , , fix, twice] = codeOf("docs/getting-started.md");
  const [demo = "", all] = see?.split("\n") ?? [];
  // Do not run the second command, because it would run the test suite again.
  expect(all).toMatch(/^npm test /);
  await run(clone, "/bin/sh", ["-ec", demo], env, 25 * MINUTES);
  const fromClone = install?.replace(/git\+https:\S+/, `git+file://${clone}`) ?? "";
  await run(folder, "/bin/sh", ["-ec", fromClone], env, 25 * MINUTES);
  await writeFile(join(folder, "shop/charge.mjs"), bug.replace(/(.*\n){2}$/, fix ?? ""));
  const redis = await startRedis();
  const printed = await run(join(folder, "shop"), "/bin/sh", ["-ec", twice ?? ""], { ...env, REDIS_URL: redis.url });
  await redis.stop();
  expect(printed.match(/charged/g)).toHaveLength(1);
});

test("npm test passes in a fresh clone with only Node.js and npm, and says what it left out", {
  timeout: 30 * MINUTES,
}, async () => {
  const [clone, bin] = await Promise.all([repository(await emptyFolder()), emptyFolder()]);
  for (const program of [node("20"), onPath("npm")!, "/bin/sh"]) await symlink(program, join(bin, basename(program)));
  const printed = await run(clone, "npm", ["test"], { PATH: bin, REDIS_URL: "" }, 25 * MINUTES);
  expect(printed).toMatch(/\n\d{4} passed, 0 failed\n$/);
  // On a machine with Docker, the tests get their Redis from it.
  expect(printed.includes("REDIS_URL")).toBe(!(await dockerAnswers()));
  expect(existsSync(join(clone, "test/node_modules"))).toBe(false);
});
