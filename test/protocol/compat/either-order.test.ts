// A Worker and its Durable Objects may be deployed in either order, so each version must work with the other's objects.
import { fileURLToPath } from "node:url";
import type { Miniflare } from "miniflare";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findOperation } from "../../../adapters/durable-object/operations.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { bundleWorker } from "../../support/cloudflare/bundle.ts";
import { QUIET, startWorkerd, workerOptionsFor } from "../../support/cloudflare/workerd.ts";
import { storageFolder } from "../../support/servers/storage-folder.ts";
import type { Report } from "./objects/either-order.ts";
import recorded from "./released/objects-9.json" with { type: "json" };

const RELEASED_OPERATIONS = new Set(["listen/1", ...recorded.map(({ operation }) => operation)]);
const TODAYS_OPERATIONS = new Set([
  "listen/1",
  "set/1",
  ...Object.values(SCRIPTS).flatMap((script) => findOperation(script) ?? []),
]);

let storage: ReturnType<typeof storageFolder>;
let miniflare: Miniflare;
let beforeDeployment: Report;
beforeAll(async () => {
  storage = storageFolder();
  const entry = fileURLToPath(new URL("objects/either-order.ts", import.meta.url));
  miniflare = startWorkerd({
    name: "worker",
    ...workerOptionsFor(await bundleWorker({ entryPoints: [entry] })),
    durableObjects: {
      released: { className: "ReleasedObject", useSQLite: true },
      today: { className: "TodaysObject", useSQLite: true },
    },
    resourcePersistencePath: storage.path,
    ...QUIET,
  });
  beforeDeployment = await runScenario({ worker: "released", objects: "released" });
});
afterAll(async () => {
  await miniflare?.dispose();
  storage?.remove();
});

async function runScenario(versions: { worker: string; objects: string }): Promise<Report> {
  const response = await miniflare.dispatchFetch("http://worker/", { method: "POST", body: JSON.stringify(versions) });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as Report;
}

test.for([
  { first: "the Worker", worker: "today", objects: "released", operations: TODAYS_OPERATIONS },
  { first: "the object", worker: "released", objects: "today", operations: RELEASED_OPERATIONS },
])("every operation works as before if $first is deployed first", async ({ worker, objects, operations }) => {
  const { results, served, refused } = await runScenario({ worker, objects });

  expect(refused).toEqual([]);
  expect(new Set(served)).toEqual(operations);
  expect(results).toEqual(beforeDeployment.results);
});
