import { afterAll, test } from "vitest";
import { bundleWorker } from "../support/cloudflare/bundle.ts";
import { startWorkerd, workerOptionsFor } from "../support/cloudflare/workerd.ts";
import { EXPECTED_HISTORIES } from "../support/election.ts";
import { storageFolder } from "../support/servers/storage-folder.ts";

const storage = storageFolder();
const miniflare = startWorkerd({
  ...workerOptionsFor(await bundleWorker({ entryPoints: [`${import.meta.dirname}/workers/leader.ts`] })),
  durableObjects: { LOCKS: { className: "LocksObject", useSQLite: true } },
  d1Databases: ["DB"],
  resourcePersistencePath: storage.path,
});
afterAll(() => miniflare.dispose().finally(storage.remove));

test.concurrent.for(["Durable Objects", "D1"])("one candidate at a time leads on %s", async (backend, { expect }) => {
  const response = await miniflare.dispatchFetch(`http://worker/${backend}`);

  expect(await response.json()).toEqual(EXPECTED_HISTORIES);
});
