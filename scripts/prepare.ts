// npm runs this before it packs the package: on `npm install` from a git URL or a folder, `npm pack` and `npm publish`.
// It builds `dist`, which is not in the repository, because otherwise a broken package would install silently. It runs
// before anything is installed, so it has no dependencies.
import { spawnSync } from "node:child_process";
import { existsSync, lstatSync, readdirSync, realpathSync, statSync } from "node:fs";
import { dirname, join } from "node:path";

const root = dirname(import.meta.dirname);
const SOURCES = [
  "src",
  "adapters",
  "cli",
  "scripts",
  "jsr.json",
  "tsup.config.ts",
  "tsconfig.json",
  "tsconfig.source.json",
];
/** The last files that the builds of the library and the CLI write. */
const BUILT = ["dist/index.d.ts", "dist/index.d.cts", "dist/cli/main.js", "dist/cli/THIRD-PARTY.txt"];

/** Whether this is `npm ci` in the repository itself or scripts/setup.ts. Contributors build when they need to. */
function isOwnInstallation(): boolean {
  const { npm_command: command, npm_config_local_prefix: project = "", HOLDFAST_SETUP: setup } = process.env;
  return !!setup || (command === "ci" && existsSync(project) && realpathSync(project) === root);
}

/** The latest modification time under `path`. A folder's own time reflects added and removed files. */
function changed(path: string): number {
  // An editor's lock file may be a link that leads nowhere.
  const found = lstatSync(path);
  if (!found.isDirectory()) return found.mtimeMs;
  return Math.max(found.mtimeMs, ...readdirSync(path).map((name) => changed(join(path, name))));
}

function isBuilt(): boolean {
  const built = BUILT.map((file) => join(root, file));
  if (!built.every((file) => existsSync(file))) return false;
  const sources = Math.max(...SOURCES.map((path) => changed(join(root, path))));
  return Math.min(...built.map((file) => statSync(file).mtimeMs)) >= sources;
}

function run(file: string, ...words: string[]): void {
  // Send the output to stderr, because a program may parse npm's stdout, as with `npm pack --json`.
  const { status, error } = spawnSync("node", [file, ...words], { cwd: root, stdio: ["ignore", 2, 2] });
  if (status === 0) return;
  console.error(`
holdfast is installed from its sources here, which have to be built first, and that was not possible: ${error?.message ?? "see above"}.
Build it in its folder, where npm can reach a registry, and install it again:
  cd "${root}" && npm ci && npm run build
Or install a release, or the file that \`npm pack\` makes there.`);
  process.exit(1);
}

if (!isOwnInstallation() && !isBuilt()) {
  // The outer npm command's options apply to its own project, not to this one.
  for (const name of ["global", "location", "dry_run", "package_lock_only", "omit", "workspace", "workspaces"])
    delete process.env[`npm_config_${name}`];
  run("scripts/setup.ts", "--build");
  run("node_modules/tsup/dist/cli-default.js", "--silent");
}
