// Runs the Deno server and the Supabase function of their guide in Deno.
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startDevServer } from "../../support/docs/dev-server.ts";
import { read, root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { EVICTED_HOLDER, startUpstash } from "../../support/docs/upstash-worker.ts";
import { DENO_PAGE, filesOf, SYNC_PATH } from "../../support/docs/walkthroughs.ts";
import { DENO } from "../../support/processes/executables.ts";
import { startProcess, startService } from "../../support/processes/start.ts";
import { startRegistry } from "./registry.ts";

const FILES = filesOf(DENO_PAGE);
const CONFIG = JSON.parse(findSample(DENO_PAGE, '"imports"'));

/** The packages that Deno may install. */
const PACKAGES = ["node_modules/@opentelemetry/api", "node_modules/croner"];

test("the import map has the cron parser that the npm package bundles", () => {
  expect(CONFIG.imports.croner).toBe(`npm:croner@${JSON.parse(read("package.json")).devDependencies.croner}`);
});

function createProject(): string {
  const folder = mkdtempSync(join(tmpdir(), "holdfast-deno-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function saveFiles(folder: string, edit = (code: string): string => code): void {
  mkdirSync(folder, { recursive: true });
  for (const [name, code] of Object.entries(FILES)) writeFileSync(join(folder, name), edit(code));
}

function copySources(folder: string): void {
  for (const name of ["src", "adapters"]) cpSync(join(root, name), join(folder, name), { recursive: true });
}

/** Creates a project with these settings in its `deno.json`, and adds the page's files and JSON. */
function createImportMapProject(settings: { compilerOptions?: object } = {}): string {
  const folder = createProject();
  copySources(join(folder, "holdfast"));
  saveFiles(folder);

  const config = { ...settings, ...CONFIG };
  writeFileSync(join(folder, "deno.json"), `${JSON.stringify(config, null, 2)}\n`);
  return folder;
}

function createNpmProject(): string {
  const folder = createProject();
  saveFiles(folder);
  writeFileSync(join(folder, "package.json"), '{ "dependencies": { "holdfast": "file:holdfast-0.7.0.tgz" } }');
  for (const name of ["package.json", "dist"]) {
    cpSync(join(root, name), join(folder, "node_modules/holdfast", name), { recursive: true });
  }
  return folder;
}

/** Gives Deno its own cache and registry. */
async function createDenoEnv(): Promise<Record<string, string>> {
  return { DENO_DIR: createProject(), DENO_NO_UPDATE_CHECK: "1", NPM_CONFIG_REGISTRY: await startRegistry(PACKAGES) };
}

/** Runs `deno install` and then the command, and resolves to the command's output. */
async function installAndRun(folder: string, command: string): Promise<string> {
  const env = await createDenoEnv();
  await startProcess(folder, [DENO, "install"], env).succeeds();
  return startProcess(folder, [DENO, ...command.split(" ")], env).succeeds();
}

/** Runs the page's command that starts the server, and resolves to its response. */
async function responseOf(folder: string, variables: Record<string, string>): Promise<string> {
  const command = findSample(DENO_PAGE, "deno serve").replace(
    "deno serve",
    `"${DENO}" serve --host=127.0.0.1 --port=0`,
  );
  const { url } = await startService(folder, ["/bin/sh", "-ec", command], { ...variables, ...(await createDenoEnv()) });

  const response = await fetch(url + SYNC_PATH, { method: "POST" });
  return `${response.status} ${await response.text()}`;
}

test.for([
  { installation: "the page's import map", create: createImportMapProject },
  { installation: "a package that npm installed", create: createNpmProject },
])("with $installation, the Deno server responds on holdfast dev", async ({ create }) => {
  const { variables } = await startDevServer();
  expect(await responseOf(create(), variables)).toBe("200 Synced\n");
});

test("the page's import map has every export of jsr.json", () => {
  const { exports } = JSON.parse(read("jsr.json"));

  for (const [subpath, source] of Object.entries<string>(exports)) {
    expect(CONFIG.imports[subpath.replace(".", "holdfast")]).toBe(source.replace(".", "./holdfast"));
  }
});

test.for([
  { command: "check", output: /Check.*holdfast\/src\/otel\.ts/ },
  { command: "lint", output: /Checked 4 files/ },
  { command: "fmt --check", output: /Checked 5 files/ },
])("after the page's steps, deno $command passes for the whole project", async ({ command, output }) => {
  expect(await installAndRun(createImportMapProject(), command)).toMatch(output);
});

test("the sources type-check with the lib of Fresh", async () => {
  const folder = createImportMapProject({
    compilerOptions: { lib: ["dom", "dom.asynciterable", "dom.iterable", "deno.ns"] },
  });

  expect(await installAndRun(folder, "check")).toMatch(/Check.*node-redis\.ts/);
});

test("a Supabase function can import holdfast without the project's node_modules", async () => {
  const folder = createProject();
  const functionFolder = join(folder, "supabase/functions/sync");
  copySources(join(folder, "supabase/functions/_shared/holdfast"));
  saveFiles(functionFolder, (code) =>
    code
      .replace('"holdfast"', '"../_shared/holdfast/src/index.ts"')
      .replace("holdfast/upstash", "../_shared/holdfast/adapters/upstash.ts"),
  );
  const { variables } = await startUpstash();

  expect(await responseOf(functionFolder, variables)).toBe("200 Synced\n");
});

test("a Supabase function can import cron.ts once it maps croner", async () => {
  const folder = createProject();
  copySources(join(folder, "_shared/holdfast"));
  const { croner } = CONFIG.imports;
  writeFileSync(join(folder, "deno.json"), JSON.stringify({ imports: { croner } }));
  writeFileSync(
    join(folder, "index.ts"),
    'import { isOverdue } from "./_shared/holdfast/src/cron.ts"; console.log(isOverdue.name);',
  );

  expect(await installAndRun(folder, "run index.ts")).toContain("isOverdue");
});

test("the server does not start without a prefix", async () => {
  await expect(installAndRun(createImportMapProject(), "run --allow-env main.ts")).rejects.toThrow("LOCK_PREFIX");
});

test("the page's locks.ts reports a lock that was evicted during the work", async () => {
  const { variables } = await startUpstash();
  const folder = createNpmProject();
  writeFileSync(join(folder, "holder.ts"), EVICTED_HOLDER);
  const env = { ...variables, ...(await createDenoEnv()), LOCK_PREFIX: "lock:" };

  const holder = startProcess(folder, [DENO, "run", "--allow-net", "--allow-env", "holder.ts"], env);

  expect(await holder.succeeds()).toMatch(/^LOST$/m);
});
