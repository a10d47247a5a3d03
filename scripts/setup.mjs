// Installs from package-lock.json if node_modules is missing or out of date, in the repository root and in the folders
// given as arguments. It is plain JavaScript without dependencies, because it runs before `npm test` and `npm run demo`
// on whichever Node.js is available. After that, the `node` dev dependency is first on PATH in every npm script, so
// everything else runs on the same version. With `--only`, it leaves out the root, which the demo does not need. With
// `--build`, it installs only those of the root's packages that the build needs.
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";

const root = join(dirname(fileURLToPath(import.meta.url)), "..");
const windows = process.platform === "win32";
const wantedNode = `v${read(root, "package.json").devDependencies.node}`;
const BUILD_PACKAGES = ["@opentelemetry/api", "@types/node", "commander", "esbuild", "ioredis", "tsup", "typescript"];

function read(folder, file) {
  return JSON.parse(readFileSync(join(folder, file), "utf8"));
}

// Hashes only what affects node_modules, so that editing an npm script does not trigger a reinstall.
function fingerprint(folder) {
  const { dependencies, devDependencies, optionalDependencies, peerDependencies, overrides, allowScripts } = read(
    folder,
    "package.json",
  );
  return createHash("sha256")
    .update(readFileSync(join(folder, "package-lock.json")))
    .update(JSON.stringify([dependencies, devDependencies, optionalDependencies, peerDependencies]))
    .update(JSON.stringify([overrides, allowScripts, process.platform, process.arch]))
    .digest("hex");
}

function installedNode() {
  const command = join(root, "node_modules", ".bin", windows ? "node.cmd" : "node");
  return spawnSync(command, ["--version"], { encoding: "utf8", shell: windows }).stdout?.trim() ?? "";
}

function stampOf(folder) {
  return join(folder, "node_modules", ".holdfast-setup");
}

function reasonToInstall(folder) {
  const stamp = stampOf(folder);
  if (!existsSync(join(folder, "node_modules"))) return "node_modules is missing";
  if (!existsSync(stamp)) return "node_modules was not installed by this script";
  if (readFileSync(stamp, "utf8") !== fingerprint(folder)) return "package-lock.json or package.json has changed";
  if (folder === root && installedNode() !== wantedNode) return `node_modules has no Node ${wantedNode}`;
  return undefined;
}

async function npm(folder, ...args) {
  // Tells scripts/prepare.mjs not to build. The caller builds later if it needs to.
  const env = { ...process.env, HOLDFAST_SETUP: "1" };
  const options = { cwd: folder, env, stdio: ["ignore", "pipe", "pipe"] };
  // Use the Node.js that runs npm, because this one may be in the node_modules that npm is about to delete.
  const { npm_execpath: cli, npm_node_execpath: node } = process.env;
  const child =
    cli?.endsWith("npm-cli.js") && node && existsSync(node)
      ? spawn(node, [cli, ...args], options)
      : spawn("npm", args, { ...options, shell: windows });
  let output = "";
  const collect = (chunk) => {
    output += chunk;
  };
  child.stdout.setEncoding("utf8").on("data", collect);
  child.stderr.setEncoding("utf8").on("data", collect);
  child.on("error", collect);
  const status = await new Promise((resolve) => child.on("close", resolve));
  return { ok: status === 0, output };
}

function fail(message, output = "") {
  console.log(`${output}\nsetup: ${message}`);
  process.exit(1);
}

async function cleanInstall(folder) {
  // npm omits dev dependencies when NODE_ENV is production, unless they are requested.
  const ci = (...flags) => npm(folder, "ci", "--include=dev", ...flags);
  // The lock files have no URLs, so npm reads each package's metadata. A cached copy is faster, but may lack a version.
  const cached = await ci("--prefer-offline");
  return cached.ok ? cached : await ci();
}

async function install(folder, reason) {
  const started = Date.now();
  const what = relative(root, folder).replaceAll("\\", "/") || "dependencies";
  console.log(`setup: installing ${what} (${reason})`);
  const result = await cleanInstall(folder);
  if (!result.ok) fail(`\`npm ci\` failed for ${what}, see above`, result.output);
  const found = installedNode();
  if (folder === root && found !== wantedNode) {
    fail(
      `node_modules/.bin/node is ${found || "missing"}, not ${wantedNode}. npm did not run the install script of the ` +
        "package `node`: see `allowScripts` in package.json and `npm config get ignore-scripts`.",
      result.output,
    );
  }
  writeFileSync(stampOf(folder), fingerprint(folder));
  console.log(`setup: installed ${what} in ${Math.round((Date.now() - started) / 1000)} s`);
}

async function installIfNeeded(folder) {
  const reason = reasonToInstall(folder);
  if (reason !== undefined) await install(folder, reason);
}

/**
 * npm cannot install part of a project, so this gives it a shorter package.json with the same lock file, and moves the
 * result. It writes no stamp, so `npm test` still installs the rest.
 */
async function installBuildPackages() {
  console.log("setup: installing the packages that the build needs");
  const { devDependencies: versions, allowScripts } = read(root, "package.json");
  const devDependencies = Object.fromEntries(BUILD_PACKAGES.map((name) => [name, versions[name]]));
  const staging = mkdtempSync(join(root, ".run-"));
  writeFileSync(join(staging, "package.json"), JSON.stringify({ devDependencies, allowScripts }));
  cpSync(join(root, "package-lock.json"), join(staging, "package-lock.json"));

  const result = await cleanInstall(staging);
  if (result.ok) {
    rmSync(join(root, "node_modules"), { recursive: true, force: true });
    renameSync(join(staging, "node_modules"), join(root, "node_modules"));
  }

  rmSync(staging, { recursive: true });
  if (!result.ok) fail("`npm ci` failed for the build's packages, see above", result.output);
}

const folders = process.argv.slice(2).filter((argument) => !argument.startsWith("--"));
const isForBuild = process.argv.includes("--build");
const includesRoot = !isForBuild && !process.argv.includes("--only");

if (isForBuild) await installBuildPackages();
if (includesRoot) await installIfNeeded(root);
await Promise.all(folders.map((folder) => installIfNeeded(join(root, folder))));
if (includesRoot) console.log(`setup: dependencies are up to date, Node ${wantedNode}`);
