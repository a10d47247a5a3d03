import type { Miniflare } from "miniflare";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startWorker } from "../../support/cloudflare/durable-object.ts";
import { storageFolder } from "../../support/servers/storage-folder.ts";

let storage: ReturnType<typeof storageFolder>;
let miniflare: Miniflare;
beforeAll(async () => {
  storage = storageFolder();
  miniflare = await startWorker(new URL("entries/conformance.ts", import.meta.url), { storage: storage.path });
});
afterAll(async () => {
  await miniflare?.dispose();
  storage?.remove();
});

test.each([
  ["with a wait queue and notifications", { polls: false, fair: true }],
  ["with polling", { polls: true, fair: false }],
])("Durable Objects in workerd pass the conformance suite except for list(), %s", async (_, order) => {
  const response = await miniflare.dispatchFetch("http://worker/", { method: "POST", body: JSON.stringify(order) });
  const { count, errors } = (await response.json()) as { count: number; errors: string[] };
  expect(count).toBeGreaterThan(150);
  expect(errors).toEqual([expect.stringMatching(/^locks: list .*: each lock has its own Durable Object/)]);
});
