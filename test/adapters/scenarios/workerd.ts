import { afterAll } from "vitest";
import { bundleWorker } from "../../support/cloudflare/bundle.ts";
import { QUIET, startWorkerd, workerOptionsFor } from "../../support/cloudflare/workerd.ts";
import { storageFolder } from "../../support/servers/storage-folder.ts";

/**
 * Runs a Worker from the `entries` folder, with Durable Objects and D1, for the tests of this file. The returned function
 * sends it an order and resolves to its response.
 */
export async function useWorker<Order>(entry: string): Promise<(order: Order) => Promise<unknown>> {
  const contents = await bundleWorker({ entryPoints: [`${import.meta.dirname}/entries/${entry}`] });
  const storage = storageFolder();
  const miniflare = startWorkerd({
    ...workerOptionsFor(contents),
    durableObjects: { LOCKS: { className: "LocksObject", useSQLite: true } },
    d1Databases: ["DB"],
    resourcePersistencePath: storage.path,
    ...QUIET,
  });
  afterAll(() => miniflare.dispose().finally(storage.remove));

  return async (order) => {
    const response = await miniflare.dispatchFetch("http://worker/", { method: "POST", body: JSON.stringify(order) });
    return response.json();
  };
}
