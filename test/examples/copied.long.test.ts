// Copies each example out of the repository, installs it as its README says, and builds it as its platform would.
import { once } from "node:events";
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { basename, delimiter, dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { root } from "../support/docs/markdown.ts";
import { findSample } from "../support/docs/samples.ts";
import { runCommand } from "../support/processes/command.ts";
import { BUN, DENO, NODE } from "../support/processes/executables.ts";
import { PROJECTS } from "./support/deployed.ts";
import { LONG } from "./support/next.ts";

const NO_TELEMETRY = {
  DENO_NO_UPDATE_CHECK: "1",
  DO_NOT_TRACK: "1",
  NEXT_TELEMETRY_DISABLED: "1",
  WRANGLER_HIDE_BANNER: "true", // The banner checks for updates.
  WRANGLER_SEND_ERROR_REPORTS: "false",
  WRANGLER_SEND_METRICS: "false",
};

const TYPES = "npm run types";
const WRANGLER = "npx --no -- wrangler deploy --dry-run";
/** The other examples run their TypeScript directly, and only have their types checked. */
const BUILDS: Record<string, string> = {
  "bun-cron": `${TYPES} && bun build cron.ts --target bun --outdir dist`,
  "cloudflare-cron": `${TYPES} && ${WRANGLER}`,
  "cloudflare-worker": `${TYPES} && ${WRANGLER}`,
  "deno-server": "deno task check",
  "oauth-refresh": `${TYPES} && npm test && ${WRANGLER}`,
  "vercel-next": "npm run build",
};

function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "holdfast-copied-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Runs a script without the variables that npm and Vitest set for their children. */
async function shell(cwd: string, script: string, variables: Record<string, string> = {}): Promise<string> {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|vitest|NODE_ENV$|NODE_PATH$)/.test(name));
  const PATH = [...[NODE, BUN, DENO].map(dirname), process.env.PATH].join(delimiter);
  const env = {
    ...Object.fromEntries(inherited),
    ...NO_TELEMETRY,
    PATH,
    NO_COLOR: "1",
    REPOSITORY: root,
    ...variables,
  };
  return (await runCommand("/bin/sh", ["-ec", script], { cwd, env, ...LONG })).stdout;
}

/** Runs a script behind a proxy that drops every connection, and fails if the script tries to use it. */
async function offline(folder: string, script: string, variables: Record<string, string> = {}): Promise<string> {
  let connections = 0;
  const proxy = createServer((socket) => {
    connections++;
    socket.destroy();
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());

  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const printed = await shell(folder, script, {
    ...Object.fromEntries(["http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"].map((name) => [name, url])),
    NODE_USE_ENV_PROXY: "1",
    // Keeps Wrangler's logs out of the home folder.
    XDG_CONFIG_HOME: emptyFolder(),
    ...variables,
  });
  expect(connections, `connections made by ${script}`).toBe(0);
  return printed;
}

/** The README's commands. If they install from the registry, which lacks the version under test, a tarball stands in. */
function installCommands(): string {
  const commands = findSample("examples/README.md", "npm install").trim();
  const fromSources = "npm pack --ignore-scripts=false ../.. && npm install ./holdfast-*.tgz";
  return commands.replace(/^npm install( holdfast)?$/, fromSources).replace("../..", '"$REPOSITORY"');
}

/** Installs a copy of the example, and then installs it again elsewhere from only the files that a platform gets. */
async function uploaded(example: string): Promise<string> {
  const [local, remote] = [emptyFolder(), emptyFolder()];
  const filter = (path: string) => basename(path) !== "node_modules";
  cpSync(join(root, "examples", example), local, { recursive: true, filter });
  await shell(local, installCommands());

  // The usual .gitignore for Node.js has this line.
  appendFileSync(join(local, ".gitignore"), "*.tgz\n");
  await shell(local, "git init --quiet && git add -f holdfast-*.tgz");
  const files = await shell(local, "git ls-files --cached --others --exclude-per-directory=.gitignore");
  for (const file of files.trim().split("\n")) {
    if (!file.startsWith("node_modules/")) cpSync(join(local, file), join(remote, file));
  }
  rmSync(local, { recursive: true });

  // The repository is still on this machine, so a path to it would work here and nowhere else.
  expect(readFileSync(join(remote, "package.json"), "utf8")).toMatch(/"holdfast": "file:[^/]+\.tgz"/);
  await shell(remote, "npm ci");
  return remote;
}

test.for(PROJECTS)("%s builds from its own folder", LONG, async (example) => {
  await offline(await uploaded(example), BUILDS[example] ?? TYPES);
});

test("vercel-cron responds after Vercel's builder has built it", LONG, async () => {
  const tools = emptyFolder();
  await shell(tools, "npm init --yes && npm install --ignore-scripts @vercel/node@31.0.0 @vercel/build-utils@15.4.0");

  const printed = await offline(await uploaded("vercel-cron"), 'node "$SCRIPT" "$TOOLS"', {
    SCRIPT: join(import.meta.dirname, "support/vercel-build.mjs"),
    TOOLS: tools,
    VERCEL_INSTALL_COMPLETED: "1",
  });
  expect(printed).toContain("status 401");
});

test("cloudflare-worker has the same bindings in the repository's root, and without its demo", LONG, async () => {
  const folder = await uploaded("cloudflare-worker");
  const bindingsOf = async (script: string) => (await offline(folder, script)).match(/^env\..*/gm);
  const bindings = await bindingsOf(WRANGLER);
  expect(bindings).toHaveLength(2);
  expect(await bindingsOf(`${WRANGLER} --config "$REPOSITORY/wrangler.toml" --outdir "$PWD/dist"`)).toEqual(bindings);

  for (const path of ["public", "src/contend.ts"]) rmSync(join(folder, path), { recursive: true });
  for (const file of ["src/index.ts", "wrangler.jsonc"].map((path) => join(folder, path))) {
    writeFileSync(file, readFileSync(file, "utf8").replace(/^.*(contend|"assets").*\n/gm, ""));
  }
  expect(await bindingsOf(`${TYPES} && ${WRANGLER}`)).toEqual(bindings);
});
