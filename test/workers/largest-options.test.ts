import { afterAll, expect, test } from "vitest";
import { bundleWorker } from "../support/cloudflare/bundle.ts";
import { startWorkerd, workerOptionsFor } from "../support/cloudflare/workerd.ts";
import { storageFolder } from "../support/servers/storage-folder.ts";

const storage = storageFolder();
const miniflare = startWorkerd({
  ...workerOptionsFor(await bundleWorker({ entryPoints: [`${import.meta.dirname}/workers/largest-options.ts`] })),
  durableObjects: { LOCKS: { className: "LocksObject", useSQLite: true } },
  d1Databases: ["DB"],
  resourcePersistencePath: storage.path,
});
afterAll(() => miniflare.dispose().finally(storage.remove));

test.each(["Durable Objects", "D1"])("the largest options work on %s", async (backend) => {
  const response = await miniflare.dispatchFetch(`http://worker/${backend}`);

  expect(await response.json()).toEqual([]);
});
