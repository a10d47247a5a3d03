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
import { afterAll, beforeAll } from "vitest";
import { type RedisServer, startRedis } from "../../../support/redis-server.ts";
import { type RespClient, respClient } from "../../../support/resp.ts";
import { type RestServer, startRestServer } from "../../../support/rest-server.ts";

const root = fileURLToPath(new URL("../../../..", import.meta.url));
/** What the examples alone need comes before what everything here shares. */
const SOURCES = [join(root, "test/docs/examples/node_modules"), join(root, "node_modules")];

/** An example, ready to be run, and a Redis that nobody else uses, over TCP and over REST. */
export interface Deployed {
  folder: string;
  redisUrl: string;
  redis: RespClient;
  rest: RestServer;
  /** The variables by which a serverless function finds its Redis. */
  upstash: { UPSTASH_REDIS_REST_URL: string; UPSTASH_REDIS_REST_TOKEN: string };
}

/** Call it at the top of a file or of a group: it is there from the first test to the last. `whole`: see `install`. */
export function deployed(example: string, { whole = false }: { whole?: boolean } = {}): Deployed {
  const app = {} as Deployed;
  let server: RedisServer;
  beforeAll(async () => {
    app.folder = mkdtempSync(join(whole ? join(root, "test/docs/examples") : tmpdir(), `.run-${example}-`));
    install(example, app.folder, whole);
    server = await startRedis();
    app.redisUrl = server.url;
    app.redis = respClient(server.url);
    app.rest = await startRestServer({ redisUrl: server.url });
    app.upstash = { UPSTASH_REDIS_REST_URL: app.rest.url, UPSTASH_REDIS_REST_TOKEN: app.rest.token };
  });
  afterAll(async () => {
    await app.rest?.close();
    app.redis?.close();
    await server?.stop();
    rmSync(app.folder, { recursive: true, force: true, maxRetries: 3 });
  });
  return app;
}

/**
 * Copies an example, with what it depends on beside it: the package as it would be published, from `dist`, and the
 * installed version of everything else but wrangler, in whose place is Miniflare. `whole`: with all of it inside the folder, for a build that follows no link.
 */
export function install(example: string, folder: string, whole = false): void {
  cpSync(join(root, "examples", example), folder, {
    recursive: true,
    filter: (path) => !["node_modules", ".next"].includes(basename(path)),
  });
  for (const path of readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((path) =>
    path.endsWith(".ts"),
  )) {
    // A machine that runs many tests at once may take longer to answer than Redis ever should.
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
      if (!from) throw new Error(`${dependency} is not installed: npm test installs test/docs/examples.`);
      mkdirSync(dirname(to), { recursive: true });
      symlinkSync(from, to, "junction");
    }
  }
}

/** The same files under another name, which costs no copy; without what no build here looks at. */
function linkTree(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    if (["@img", "sharp", ".bin", ".package-lock.json", ".holdfast-setup"].includes(entry.name)) continue;
    const [source, target] = [join(from, entry.name), join(to, entry.name)];
    if (entry.isDirectory()) linkTree(source, target);
    else if (entry.isFile()) linkSync(source, target);
  }
}
