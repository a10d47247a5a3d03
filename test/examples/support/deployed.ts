import {
  cpSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect } from "vitest";
import { type RespClient, respClient } from "../../support/redis/resp.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { type RestServer, startRestServer } from "../../support/upstash/server.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));
/** The examples' own dependencies take precedence over the shared ones. */
const SOURCES = [join(root, "test/examples/node_modules"), join(root, "node_modules")];

/** The examples that are whole projects, as opposed to files to copy. */
export const PROJECTS: string[] = readdirSync(join(root, "examples")).filter((name) =>
  existsSync(join(root, "examples", name, "package.json")),
);

/** An installed example, and a private Redis that is reachable over TCP and REST. */
export interface Deployed {
  folder: string;
  redisUrl: string;
  redis: RespClient;
  rest: RestServer;
  /** The environment variables that point a serverless function at the Redis. */
  upstash: { UPSTASH_REDIS_REST_URL: string; UPSTASH_REDIS_REST_TOKEN: string; LOCK_PREFIX: string };
  /** Stops the Redis for good, so later tests of this example cannot use it. */
  stopRedis(): Promise<void>;
}

/**
 * Call this at the top of a file or a `describe` block to set up the example for its tests. For `whole`, see `install`.
 */
export function deployed(example: string, { whole = false }: { whole?: boolean } = {}): Deployed {
  const app = {} as Deployed;
  let server: RedisServer;
  beforeAll(async () => {
    app.folder = mkdtempSync(join(whole ? join(root, "test/examples") : tmpdir(), `.run-${example}-`));
    install(example, app.folder, whole);
    server = await startRedis();
    app.redisUrl = server.url;
    app.stopRedis = () => server.kill("SIGKILL");
    app.redis = respClient(server.url);
    app.rest = await startRestServer({ redisUrl: server.url });
    app.upstash = {
      UPSTASH_REDIS_REST_URL: app.rest.url,
      UPSTASH_REDIS_REST_TOKEN: app.rest.token,
      LOCK_PREFIX: "lock:",
    };
  });
  afterAll(async () => {
    await app.rest?.close();
    app.redis?.close();
    await server?.stop();
    rmSync(app.folder, { recursive: true, force: true, maxRetries: 3 });
  });
  return app;
}

/** Edits the installed copy, so that a test does not have to wait for the real duration. Returns the undo. */
export function shorten({ folder }: Deployed, file: string, from: string, to: string): () => void {
  const source = readFileSync(join(folder, file), "utf8");
  expect(source).toContain(from);
  writeFileSync(join(folder, file), source.replace(from, to));
  return () => writeFileSync(join(folder, file), source);
}

/**
 * Copies an example and its dependencies: holdfast as it would be published, from `dist`, and the installed version of
 * everything else except wrangler, which Miniflare replaces. With `whole`, all dependencies are placed inside the
 * folder, for builds that do not follow symlinks.
 */
export function install(example: string, folder: string, whole = false): void {
  cpSync(join(root, "examples", example), folder, {
    recursive: true,
    filter: (path) => !["node_modules", ".next"].includes(basename(path)),
  });
  for (const path of readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((path) =>
    path.endsWith(".ts"),
  )) {
    // Raise the timeout, because responses can be slow on a machine that runs many tests concurrently.
    const source = readFileSync(join(folder, path), "utf8");
    writeFileSync(join(folder, path), source.replace('commandTimeout: "2s"', 'commandTimeout: "60s"'));
  }
  const modules = join(folder, "node_modules");
  mkdirSync(modules);
  if (whole) linkTree(SOURCES[0] as string, modules);
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  for (const dependency of Object.keys({ ...dependencies, ...devDependencies })) {
    const to = join(modules, dependency);
    if (dependency === "holdfast") {
      for (const path of ["package.json", "dist"]) cpSync(join(root, path), join(to, path), { recursive: true });
    } else if (!whole && dependency !== "wrangler") {
      const from = SOURCES.map((source) => join(source, dependency)).find(existsSync);
      if (!from) throw new Error(`${dependency} is not installed: npm test -- --mode all installs test/examples.`);
      mkdirSync(dirname(to), { recursive: true });
      symlinkSync(from, to, "junction");
    }
  }
}

/** Mirrors a directory with hard links to avoid copying, and skips what the builds do not need. */
function linkTree(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    if (["@img", "sharp", ".bin", ".package-lock.json", ".holdfast-setup"].includes(entry.name)) continue;
    const [source, target] = [join(from, entry.name), join(to, entry.name)];
    if (entry.isDirectory()) linkTree(source, target);
    else if (entry.isFile()) linkSync(source, target);
  }
}
