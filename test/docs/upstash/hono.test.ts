// Runs the Hono Worker from docs/frameworks.md in workerd, on `holdfast dev`.
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { bundleWithDist } from "../../support/cloudflare/bundle.ts";
import { startWorkerd, workerOptionsFor } from "../../support/cloudflare/workerd.ts";
import { startDevServer } from "../../support/docs/dev-server.ts";
import { root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";

/** Miniflare's types omit these. */
interface Handlers {
  scheduled(): Promise<{ outcome: string }>;
  queue(name: string, messages: object[]): Promise<{ outcome: string }>;
}

test("a request, a queue batch and a scheduled run take turns in the Hono Worker", async () => {
  const source = findSample("docs/frameworks.md", "getLocks").replace("resolve, 1000", "resolve, 200");
  const contents = await bundleWithDist({
    stdin: { contents: source, loader: "ts", resolveDir: root },
    nodePaths: [join(root, "test/docs/frameworks/node_modules")],
  });
  const { variables } = await startDevServer();
  const log: string[] = [];
  const miniflare = startWorkerd({
    ...workerOptionsFor(contents),
    compatibilityFlags: ["service_binding_extra_handlers"],
    bindings: variables,
    handleStructuredLogs: ({ message }) => log.push(message),
  });
  onTestFinished(() => miniflare.dispose());
  const handlers = (await miniflare.getWorker()) as unknown as Handlers;

  const [response, batch, run] = await Promise.all([
    miniflare.dispatchFetch("http://localhost/sync", { method: "POST" }),
    handlers.queue("events", [{ id: "1", timestamp: new Date(), attempts: 1, body: {} }]),
    handlers.scheduled(),
  ]);

  expect([await response.text(), batch.outcome, run.outcome]).toEqual(["Synced\n", "ok", "ok"]);
  await expect.poll(() => log).toEqual(Array(3).fill(["sync started", "sync finished"]).flat());
});
