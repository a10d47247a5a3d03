import { build } from "esbuild";
import { Miniflare } from "miniflare";
import { afterAll, beforeAll } from "vitest";
import { storageFolder } from "../../durable-object/support/site.ts";
import type { Order } from "./d1-worker.ts";

/** Starts d1-worker.ts in workerd for the tests of this suite. The returned function runs one of its tasks. */
export function useD1(): (order: Order) => Promise<unknown> {
  let storage: ReturnType<typeof storageFolder>;
  let miniflare: Miniflare;
  beforeAll(async () => {
    const entryPoints = [`${import.meta.dirname}/d1-worker.ts`];
    const { outputFiles } = await build({ entryPoints, bundle: true, write: false, format: "esm" });
    storage = storageFolder();
    miniflare = new Miniflare({
      modules: [{ type: "ESModule", path: "index.mjs", contents: outputFiles[0]?.text ?? "" }],
      compatibilityDate: "2026-07-01",
      cf: false,
      d1Databases: ["DB"],
      d1Persist: storage.path,
    });
    await miniflare.ready;
  });
  afterAll(async () => {
    await miniflare?.dispose();
    storage?.remove();
  });
  return async (order) =>
    (await miniflare.dispatchFetch("http://worker/", { method: "POST", body: JSON.stringify(order) })).json();
}
