import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { Miniflare, V4MiniflareOptions, V4SharedOptions, V4WorkerOptions } from "miniflare";
import { onTestFinished } from "vitest";
import { bundleWorker } from "../../support/cloudflare/bundle.ts";
import { QUIET, startWorkerd, workerOptionsFor } from "../../support/cloudflare/workerd.ts";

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
  { alias = {}, ...more }: { alias?: Record<string, string> } & Partial<V4WorkerOptions & V4SharedOptions> = {},
): Promise<Worker> {
  const contents = await bundleWorker({ entryPoints: [entry], alias });
  const miniflare = startWorkerd({
    ...workerOptionsFor(contents),
    bindings,
    ...QUIET,
    ...more,
  } as V4MiniflareOptions);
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

const root = fileURLToPath(new URL("../../../", import.meta.url));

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
