// Installs from package-lock.json if node_modules is missing or out of date, in the repository root and in the folders
// given as arguments. It runs before anything is installed, so it has no dependencies. `--build` and `--demo` install
// only the root's packages that those need. `--build` and `--if-missing` leave an installation that can build as it
// is, whoever made it.
import { exec } from "node:child_process";
import { hash } from "node:crypto";
import { cpSync, existsSync, mkdtempSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { isDeepStrictEqual, parseArgs, promisify } from "node:util";

interface LockedPackage {
  version: string;
  optional?: boolean;
  os?: string[];
  cpu?: string[];
  hasInstallScript?: boolean;
  devDependencies?: Record<string, string>;
}

const root = dirname(import.meta.dirname);
const BUILD_PACKAGES = [
  "@opentelemetry/api",
  "commander",
  "croner",
  "dotenv",
  "esbuild",
  "ioredis",
  "tsup",
  "typescript",
];
const DEMO_PACKAGES = ["ioredis"];
/** npm writes this file at the end of an installation. */
const NPM_RECORD = "node_modules/.package-lock.json";
/** npm passes `--ignore-scripts=false` on as an empty string, which a nested npm disregards in favor of .npmrc. */
const { npm_config_ignore_scripts: ignoreScripts } = process.env;

function readJson(folder: string, file: string) {
  return JSON.parse(readFileSync(join(folder, file), "utf8"));
}

function readLockedPackages(folder: string, file = "package-lock.json"): Record<string, LockedPackage> {
  return readJson(folder, file).packages;
}

/** `path` leads from the root to a package's folder. */
function readInstalledVersion(path: string): string | undefined {
  const manifest = join(path, "package.json");
  return existsSync(join(root, manifest)) ? readJson(root, manifest).version : undefined;
}

// Hashes only what affects node_modules, so that editing an npm script does not trigger a reinstall.
function fingerprint(folder: string): string {
  const manifest = readJson(folder, "package.json");
  const fields = ["dependencies", "devDependencies", "optionalDependencies", "peerDependencies", "overrides"];
  const settings = [...fields.map((field) => manifest[field]), manifest.allowScripts, process.platform, process.arch];
  return hash("sha256", readFileSync(join(folder, "package-lock.json"), "utf8") + JSON.stringify(settings));
}

function stampOf(folder: string): string {
  return join(folder, "node_modules", ".holdfast-setup");
}

/** Whether npm has finished an installation since this script last did. */
function hasOwnInstallation(): boolean {
  const changedAt = (file: string) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return changedAt(join(root, NPM_RECORD)) > changedAt(stampOf(root));
}

/** npm may leave out an optional package, but we need the native ones for this machine. */
function isNeeded(path: string, { optional, os = [], cpu = [] }: LockedPackage): boolean {
  if (!optional) return true;
  return os.includes(process.platform) && cpu.includes(process.arch) && !path.includes("musl");
}

function matchesLockFile(): boolean {
  const { "": project, ...packages } = readLockedPackages(root);
  if (!isDeepStrictEqual(project?.devDependencies, readJson(root, "package.json").devDependencies)) return false;
  if (Object.keys(readLockedPackages(root, NPM_RECORD)).some((path) => !packages[path])) return false;

  // The versions in npm's record can be wrong, because `--package-lock-only` updates it too.
  return Object.entries(packages).every(([path, locked]) => {
    const version = readInstalledVersion(path);
    return version === undefined ? !isNeeded(path, locked) : version === locked.version;
  });
}

/** Keeps a contributor's `npm install`. That is only safe in the root, which works without its install scripts. */
function adoptOwnInstallation(): void {
  // After `--no-bin-links`, npm scripts would not find the tools.
  if (!existsSync(join(root, "node_modules/.bin"))) return;

  if (hasOwnInstallation() && matchesLockFile()) writeFileSync(stampOf(root), fingerprint(root));
}

function reasonToInstall(folder: string): string | undefined {
  const stamp = stampOf(folder);
  if (!existsSync(join(folder, "node_modules"))) return "node_modules is missing";
  if (!existsSync(stamp)) return "node_modules may be incomplete or out of date";
  if (readFileSync(stamp, "utf8") !== fingerprint(folder)) return "package-lock.json or package.json has changed";
  return undefined;
}

function fail(message: string, output = ""): never {
  console.log(`${output}\nsetup: ${message}`);
  process.exit(1);
}

/** Without their install scripts, the packages `deno` and `bun` have no binary. */
function checkScripts(folder: string): void {
  if (ignoreScripts !== "true") return;
  if (!Object.values(readLockedPackages(folder)).some(({ hasInstallScript }) => hasInstallScript)) return;
  fail("npm must run install scripts, but `ignore-scripts` is set. Add `--ignore-scripts=false`, before any `--`.");
}

async function cleanInstall(folder: string, what: string): Promise<void> {
  // npm omits dev dependencies when NODE_ENV is production, unless they are requested.
  const command = `npm ci --include=dev ${ignoreScripts === "" ? "--ignore-scripts=false" : ""}`;
  // The variable tells scripts/prepare.ts not to build. The caller builds later if it needs to.
  const options = { cwd: folder, env: { ...process.env, HOLDFAST_SETUP: "1" }, maxBuffer: Infinity };

  // The lock files have no URLs, so npm reads each package's metadata. A cached copy is faster, but may lack a version.
  await promisify(exec)(`${command} --prefer-offline`, options)
    .catch(() => promisify(exec)(command, options))
    .catch(({ stdout, message }) => fail(`\`npm ci\` failed for ${what}, see above`, stdout + message));
}

async function installIfNeeded(folder: string): Promise<void> {
  const reason = reasonToInstall(folder);
  if (reason === undefined) return;

  const startedAt = Date.now();
  const what = relative(root, folder).replaceAll("\\", "/") || "dependencies";
  console.log(`setup: installing ${what} (${reason})`);
  checkScripts(folder);
  await cleanInstall(folder, what);

  writeFileSync(stampOf(folder), fingerprint(folder));
  console.log(`setup: installed ${what} in ${Math.round((Date.now() - startedAt) / 1000)} s`);
}

/**
 * npm cannot install part of a project, so this gives it a shorter package.json with the same lock file. It writes no
 * stamp, so `npm test` still installs the rest.
 */
async function installOnly(names: string[]): Promise<void> {
  console.log(`setup: installing ${names.join(", ")}`);
  const { devDependencies: versions, allowScripts } = readJson(root, "package.json");
  const devDependencies = Object.fromEntries(names.map((name) => [name, versions[name]]));
  const staging = mkdtempSync(join(root, ".run-"));
  process.once("exit", () => rmSync(staging, { recursive: true }));
  writeFileSync(join(staging, "package.json"), JSON.stringify({ devDependencies, allowScripts }));
  cpSync(join(root, "package-lock.json"), join(staging, "package-lock.json"));

  await cleanInstall(staging, names.join(", "));
  rmSync(join(root, "node_modules"), { recursive: true, force: true });
  renameSync(join(staging, "node_modules"), join(root, "node_modules"));
}

/** It compares versions, because an updated clone still has the packages of its last build. */
function canBuild(): boolean {
  const { devDependencies } = readJson(root, "package.json");
  return BUILD_PACKAGES.every((name) => readInstalledVersion(`node_modules/${name}`) === devDependencies[name]);
}

const { values: flags, positionals: folders } = parseArgs({
  options: { build: { type: "boolean" }, demo: { type: "boolean" }, "if-missing": { type: "boolean" } },
  allowPositionals: true,
});

if (flags.demo) {
  if (!DEMO_PACKAGES.every((name) => readInstalledVersion(`node_modules/${name}`))) await installOnly(DEMO_PACKAGES);
} else if (flags.build) {
  if (!canBuild()) await installOnly(BUILD_PACKAGES);
} else if (!flags["if-missing"] || !canBuild()) {
  adoptOwnInstallation();
  await installIfNeeded(root);
  await Promise.all(folders.map((folder) => installIfNeeded(join(root, folder))));
  console.log("setup: dependencies are up to date");
}
