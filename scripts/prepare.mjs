// npm runs this where it is about to hand out the package: `npm install` from a git address or from a folder, `npm pack`,
// `npm publish`. The repository has no `dist`, and a package without it would install without a word. Runs on whatever
// Node runs npm, hence plain JavaScript without dependencies.
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = realpathSync(join(dirname(fileURLToPath(import.meta.url)), ".."));
const windows = process.platform === "win32";
const SOURCES = ["src", "adapters", "cli", "scripts", "tsup.config.ts", "tsconfig.json"];
/** What the build writes last, of the library and of the command. */
const BUILT = ["dist/index.d.ts", "dist/index.d.cts", "dist/cli/main.js", "dist/cli/THIRD-PARTY.txt"];

/** `npm ci` in the repository itself, and scripts/setup.mjs: who works on the sources builds when he wants to. */
function isOwnInstallation() {
  const { npm_command: command, npm_config_local_prefix: project = "", HOLDFAST_SETUP: setup } = process.env;
  return !!setup || (command === "ci" && existsSync(project) && realpathSync(project) === root);
}

/** The time of the last change. A folder's own tells of files that were added and taken away. */
function changed(path) {
  const found = statSync(path);
  if (!found.isDirectory()) return found.mtimeMs;
  return Math.max(found.mtimeMs, ...readdirSync(path).map((name) => changed(join(path, name))));
}

function isBuilt() {
  const built = BUILT.map((file) => join(root, file));
  if (!built.every((file) => existsSync(file))) return false;
  const sources = Math.max(...SOURCES.map((path) => changed(join(root, path))));
  return Math.min(...built.map((file) => statSync(file).mtimeMs)) >= sources;
}

function run(file, ...words) {
  // What npm prints may be read by a program: `npm pack --json`.
  const { status, error } = spawnSync("node", [file, ...words], { cwd: root, stdio: ["ignore", 2, 2], shell: windows });
  if (status === 0) return;
  console.error(`
holdfast is installed from its sources here, which have to be built first, and that was not possible: ${error?.message ?? "see above"}.
Build it in its folder, where npm can reach a registry, and install it again:
  cd ${root} && npm ci && npm run build
Or install a release, or the file that \`npm pack\` makes there.`);
  process.exit(1);
}

if (!isOwnInstallation() && !isBuilt()) {
  // What the outer command was told about its own project is not meant for this one.
  for (const name of ["global", "location", "dry_run", "package_lock_only", "omit", "workspace", "workspaces"])
    delete process.env[`npm_config_${name}`];
  // A link to a folder installs nothing there.
  if (!existsSync(join(root, "node_modules/tsup"))) run("scripts/setup.mjs");
  // The dev dependency `node` comes first: tsup needs a later Node than npm may run on.
  process.env.PATH = join(root, "node_modules/.bin") + delimiter + process.env.PATH;
  run("node_modules/tsup/dist/cli-default.js", "--silent");
}
