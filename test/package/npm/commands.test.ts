// A contributor's commands: which of their own installations scripts/setup.ts keeps, and what `npm test` runs.
import { globSync, readFileSync } from "node:fs";
import { cp, mkdir, utimes, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { AREAS } from "../../areas.ts";
import { NODE } from "../../support/processes/executables.ts";
import { root } from "./support/project.ts";
import { emptyFolder, run, setUpConsumerTests } from "./support/run.ts";

setUpConsumerTests();

/** The contents of each file, or null if it is missing. */
type Files = Record<string, object | string | null>;

const STAMP = "node_modules/.holdfast-setup";
const NPM_RECORD = "node_modules/.package-lock.json";

const version = "1.0.0";
const devDependencies = { tool: version };
const packages = {
  "node_modules/tool": { version, hasInstallScript: true },
  "node_modules/native": { version, optional: true, os: [process.platform], cpu: [process.arch] },
  "node_modules/foreign": { version, optional: true, os: ["aix"], cpu: [process.arch] },
};

const INSTALLED: Files = {
  "package.json": { type: "module", devDependencies },
  "package-lock.json": { packages: { "": { devDependencies }, ...packages } },
  "node_modules/.bin/tool": "",
  "node_modules/tool/package.json": { version },
  "node_modules/native/package.json": { version },
  [NPM_RECORD]: { packages },
};

async function checkoutWith(changes: Files): Promise<string> {
  const folder = await emptyFolder();
  await cp(join(root, "scripts/setup.ts"), join(folder, "scripts/setup.ts"));

  for (const [file, content] of Object.entries({ ...INSTALLED, ...changes })) {
    if (content === null) continue;
    const text = typeof content === "string" ? content : JSON.stringify(content);
    await mkdir(dirname(join(folder, file)), { recursive: true });
    await writeFile(join(folder, file), text);
  }
  return folder;
}

/** With `ignore-scripts`, an installation fails before it needs a registry. */
const setUp = (folder: string) => run(folder, NODE, ["scripts/setup.ts"], { npm_config_ignore_scripts: "true" });

test("keeps an installation that matches the lock file", async () => {
  expect(await setUp(await checkoutWith({}))).toContain("up to date");
});

test("after the dependencies have changed, only keeps an installation that npm has updated since", async () => {
  const folder = await checkoutWith({ [STAMP]: "an earlier fingerprint" });
  await expect(setUp(folder)).rejects.toThrow("installing dependencies");

  await utimes(join(folder, STAMP), 1, 1);
  expect(await setUp(folder)).toContain("up to date");
});

test.each<[string, Files]>([
  ["has another version of a package", { "node_modules/tool/package.json": { version: "0.9.0" } }],
  ["lacks a package", { "node_modules/tool/package.json": null }],
  ["lacks this machine's native package", { "node_modules/native/package.json": null }],
  ["has a package that is not locked", { [NPM_RECORD]: { packages: { "node_modules/extra": { version } } } }],
  ["is behind package.json", { "package.json": { type: "module", devDependencies: { tool: "2.0.0" } } }],
  ["has no links to its programs", { "node_modules/.bin/tool": null }],
  ["was interrupted", { [NPM_RECORD]: null }],
])("replaces an installation that %s", async (_, changes) => {
  await expect(setUp(await checkoutWith(changes))).rejects.toThrow("installing dependencies");
});

const runVitest = (args: string[], env: Record<string, string> = {}) =>
  run(root, process.execPath, ["node_modules/vitest/vitest.mjs", ...args], env);

/** A machine without Redis, apt-get or Docker. */
async function createBareMachine(): Promise<Record<string, string>> {
  const folder = await emptyFolder();
  return { PATH: folder, XDG_CACHE_HOME: folder, REDIS_URL: "" };
}

test.each([
  ["--project=redis", / install redis.* openssl\n/],
  ["test/workers/", / install redis(-server)?\n/],
])("--mode all %s fails if a server is missing, and names those it needs", async (arg, advice) => {
  await expect(runVitest(["run", "--mode=all", arg], await createBareMachine())).rejects.toThrow(advice);
});

test("the quick run has the smoke files, unless it cannot get a Redis, and then says so", async () => {
  const withRedis = await runVitest(["list", "--filesOnly"]);
  const withoutRedis = await runVitest(["list", "--filesOnly"], await createBareMachine());

  expect(withRedis).toContain(".smoke.test.ts");
  expect(withoutRedis).toContain(".unit.test.ts");
  expect(withoutRedis).not.toContain(".smoke.test.ts");
  expect(withoutRedis).toContain("Found no Redis");
});

test("a misspelled mode is refused, instead of passing as the quick run", async () => {
  await expect(runVitest(["list", "--filesOnly", "--mode=al"])).rejects.toThrow('Unknown mode "al"');
});

test("each test file belongs to exactly one area, and each area has a job in the workflow", async () => {
  const runs = ["all", "long"].map((mode) => runVitest(["list", "--filesOnly", "--mode", mode]));
  const listed = (await Promise.all(runs)).join("").match(/test\/\S+/g);
  const files = globSync("test/**/*.test.ts", { cwd: root, exclude: ["**/node_modules"] });
  expect(listed?.sort()).toEqual(files.sort());
  const [, jobs = ""] = /area: \[(.*)\]/.exec(readFileSync(join(root, ".github/workflows/ci.yml"), "utf8")) ?? [];
  expect(jobs.split(", ").sort()).toEqual(Object.keys(AREAS).sort());
});
