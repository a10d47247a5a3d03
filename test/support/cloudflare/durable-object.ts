import { fileURLToPath } from "node:url";
import type { Miniflare } from "miniflare";
import { bundleWorker } from "./bundle.ts";
import { QUIET, startWorkerd, workerOptionsFor } from "./workerd.ts";

/** A Worker that runs the orders that a test sends to it, with locks on its own objects. */
export const LOCKS_WORKER: URL = new URL("entries/locks.ts", import.meta.url);

/** A Durable Object class as declared in a Worker's configuration. */
export interface Declaration {
  className: string;
  useSQLite: boolean;
  scriptName?: string;
}

interface Options {
  /** Where the objects' storage is kept. Without it, workerd keeps the data in memory, with no SQLite underneath. */
  storage?: string;
  /** How the class is declared. @default with SQLite */
  durableObject?: Declaration;
}

/** Starts the Worker with this entry file in workerd, bound to the class that it exports. */
export async function startWorker(entry: URL, { storage, durableObject }: Options): Promise<Miniflare> {
  const contents = await bundleWorker({
    entryPoints: [fileURLToPath(entry)],
    target: "esnext",
    external: ["cloudflare:workers"],
  });
  const miniflare = startWorkerd({
    name: "worker",
    ...workerOptionsFor(contents),
    durableObjects: { LOCKS: durableObject ?? { className: "LocksObject", useSQLite: true } },
    ...(storage ? { resourcePersistencePath: storage } : { unsafeEphemeralDurableObjects: true }),
    // Where `wrangler dev` looks for other Workers.
    ...(durableObject?.scriptName && { unsafeDevRegistryPath: `${storage}/registry` }),
    ...QUIET,
  });
  await miniflare.ready;
  return miniflare;
}
