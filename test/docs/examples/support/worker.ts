import { readFileSync } from "node:fs";
import type { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { Miniflare, type WorkerOptions } from "miniflare";
import { onTestFinished } from "vitest";

interface Worker {
  url: URL;
  miniflare: Miniflare;
  /** Delivers a cron trigger and resolves to its outcome. */
  scheduled(scheduledTime: Date): Promise<string>;
}

/** Runs a Worker in workerd until the test has finished. */
export async function startWorker(
  entry: string,
  bindings: Record<string, string>,
  { alias = {}, ...more }: { alias?: Record<string, string> } & Partial<WorkerOptions> = {},
): Promise<Worker> {
  const { outputFiles } = await build({ entryPoints: [entry], alias, bundle: true, format: "esm", write: false });
  const miniflare = new Miniflare({
    modules: [{ type: "ESModule", path: "index.mjs", contents: outputFiles[0]?.text ?? "" }],
    compatibilityDate: "2026-07-01",
    cf: false,
    bindings,
    handleRuntimeStdio: (...streams: Readable[]) => streams.forEach((stream) => void stream.resume()),
    ...more,
  } as ConstructorParameters<typeof Miniflare>[0]);
  onTestFinished(() => miniflare.dispose());
  return {
    url: await miniflare.ready,
    miniflare,
    async scheduled(scheduledTime) {
      // Miniflare's types omit `scheduled`.
      const worker = (await miniflare.getWorker()) as unknown as {
        scheduled(options: { scheduledTime: Date }): Promise<{ outcome: string }>;
      };
      return (await worker.scheduled({ scheduledTime })).outcome;
    },
  };
}

const root = fileURLToPath(new URL("../../../../", import.meta.url));

/** Starts examples/cloudflare-worker with its page and database, configured from the file that `wrangler dev` reads. */
export function startSite(bindings: Record<string, string> = {}): Promise<Worker> {
  const config = readFileSync(`${root}wrangler.toml`, "utf8");
  const value = (name: string) => new RegExp(`^${name} = "(.+)"$`, "m").exec(config)?.[1] as string;
  const alias = [...config.matchAll(/^"(.+)" = "(.+)"$/gm)].map(([, name, path]) => [name, `${root}${path}`]);
  return startWorker(`${root}${value("main")}`, bindings, {
    alias: Object.fromEntries(alias),
    compatibilityDate: value("compatibility_date"),
    d1Databases: [value("binding")],
    durableObjects: { LOCKS: { className: value("class_name"), useSQLite: value("storage") === "sqlite" } },
    assets: { directory: `${root}${value("directory")}`, routerConfig: { has_user_worker: true }, assetConfig: {} },
  });
}
