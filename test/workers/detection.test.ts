/** Only workerd gets a Worker's defaults. */
import { EdgeRuntime } from "edge-runtime";
import { expect, onTestFinished, test } from "vitest";
import { bundleWorker } from "../support/cloudflare/bundle.ts";
import { startWorkerd, WITHOUT_NODE, workerOptionsFor } from "../support/cloudflare/workerd.ts";
import { root } from "../support/docs/markdown.ts";

const IMPORT = 'import { isWorkerd } from "./src/core/workerd.ts";';

test.each([{ flags: WITHOUT_NODE }, { flags: ["nodejs_compat"] }])(
  "workerd is detected with $flags",
  async ({ flags }) => {
    const contents = `${IMPORT} export default { fetch: () => Response.json(isWorkerd()) };`;
    const code = await bundleWorker({ stdin: { contents, resolveDir: root } });
    const miniflare = startWorkerd({ ...workerOptionsFor(code), compatibilityFlags: flags });
    onTestFinished(() => miniflare.dispose());

    const response = await miniflare.dispatchFetch("http://worker/");

    expect(await response.json()).toBe(true);
  },
);

test("Vercel's Edge runtime does not count as workerd", async () => {
  const contents = `${IMPORT} globalThis.answer = isWorkerd();`;
  const initialCode = await bundleWorker({ stdin: { contents, resolveDir: root }, format: "iife" });

  expect(new EdgeRuntime({ initialCode }).evaluate("answer")).toBe(false);
});
