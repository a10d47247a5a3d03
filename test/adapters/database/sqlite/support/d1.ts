import type { Miniflare } from "miniflare";
import { afterAll, beforeAll } from "vitest";
import { bundleWorker } from "../../../../support/cloudflare/bundle.ts";
import { startWorkerd, workerOptionsFor } from "../../../../support/cloudflare/workerd.ts";
import { storageFolder } from "../../../../support/servers/storage-folder.ts";
import type { Order } from "./d1-worker.ts";

/** Starts d1-worker.ts in workerd for the tests of this suite. The returned function runs one of its tasks. */
export function useD1(): (order: Order) => Promise<unknown> {
  let storage: ReturnType<typeof storageFolder>;
  let miniflare: Miniflare;
  beforeAll(async () => {
    const entryPoints = [`${import.meta.dirname}/d1-worker.ts`];
    const contents = await bundleWorker({ entryPoints });
    storage = storageFolder();
    miniflare = startWorkerd({
      ...workerOptionsFor(contents),
      d1Databases: ["DB"],
      resourcePersistencePath: storage.path,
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
