import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import type { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { Miniflare } from "miniflare";

const folder = fileURLToPath(new URL("../workers", import.meta.url));

/** A directory for object storage. Uses /dev/shm if it exists, because a disk is ten times slower. */
export function storageFolder(): { path: string; remove(): void } {
  const path = mkdtempSync(`${existsSync("/dev/shm") ? "/dev/shm" : tmpdir()}/holdfast-objects-`);
  return { path, remove: () => rmSync(path, { recursive: true, force: true, maxRetries: 3 }) };
}

/** A Durable Object class as declared in a Worker's configuration. */
export interface Declaration {
  className: string;
  useSQLite: boolean;
  scriptName?: string;
}

interface Options {
  /** Where the objects' storage is kept. */
  storage: string;
  /** How the class is declared. @default with SQLite */
  durableObject?: Declaration;
}

/** Starts a Worker from test/backends/durable-object/workers in workerd, bound to the class that it exports. */
export async function startWorker(program: string, { storage, durableObject }: Options): Promise<Miniflare> {
  const { outputFiles } = await build({
    entryPoints: [`${folder}/${program}.ts`],
    bundle: true,
    write: false,
    format: "esm",
    target: "esnext",
    external: ["cloudflare:workers"],
    logLevel: "silent",
  });
  const miniflare = new Miniflare({
    name: "worker",
    modules: [{ type: "ESModule", path: "index.mjs", contents: outputFiles[0]?.text ?? "" }],
    compatibilityDate: "2026-07-01",
    cf: false,
    durableObjects: { LOCKS: durableObject ?? { className: "LocksObject", useSQLite: true } },
    durableObjectsPersist: storage,
    // Where `wrangler dev` looks for other Workers.
    ...(durableObject?.scriptName && { unsafeDevRegistryPath: `${storage}/registry` }),
    handleRuntimeStdio: (...streams: Readable[]) => streams.forEach((stream) => void stream.resume()),
  });
  await miniflare.ready;
  return miniflare;
}
