import { afterAll, expect, test } from "vitest";
import { bundleWorker } from "../support/cloudflare/bundle.ts";
import { startWorkerd, workerOptionsFor } from "../support/cloudflare/workerd.ts";

const entryPoints = [`${import.meta.dirname}/entries/rpc.ts`];
const miniflare = startWorkerd({
  ...workerOptionsFor(await bundleWorker({ entryPoints, external: ["cloudflare:workers"] })),
  name: "shop",
  serviceBindings: { BILLING: { name: "shop", entrypoint: "Billing" } },
});
afterAll(() => miniflare.dispose());

test.each(["plain", "traced"])("%s locks can wrap an RPC method", async (kind) => {
  const response = await miniflare.dispatchFetch(`http://worker/${kind}`);

  expect(await response.text()).toBe("charged 42");
});
