// Follows the Vercel walkthrough. `vercel dev` needs an account, so a plain server calls the function instead.
import { EdgeRuntime } from "edge-runtime";
import { expect, test } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks } from "../../../src/index.ts";
import { bundleWithDist } from "../../support/cloudflare/bundle.ts";
import { startDevServer } from "../../support/docs/dev-server.ts";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { checkTypes, sendTwoRequests, TSX, withWorkUntilRefusal } from "../../support/docs/project-commands.ts";
import { findSample } from "../../support/docs/samples.ts";
import { filesOf, SYNC_PATH, VERCEL_PAGE } from "../../support/docs/walkthroughs.ts";
import { startService } from "../../support/processes/start.ts";

const FILES = filesOf(VERCEL_PAGE);

const SERVER = `
import { createServer } from "node:http";
import { POST } from "./api/sync.js";

const server = createServer(async ({ url, method }, response) => {
  const result = await POST(new Request("http://localhost" + url, { method }));
  response.writeHead(result.status).end(await result.text());
});
server.listen(0, "127.0.0.1", () => console.log(server.address()));`;

test("on holdfast dev, one of two requests syncs and the other is refused", async () => {
  const devServer = await startDevServer(findSample(VERCEL_PAGE, "holdfast dev"));
  const folder = createNodeProject({
    ...withWorkUntilRefusal(FILES),
    ".env": `${devServer.lines}LOCK_PREFIX=lock:`,
    "server.ts": SERVER,
  });

  const { url } = await startService(folder, [TSX, "--env-file=.env", "server.ts"], { TSX_DISABLE_CACHE: "1" });

  expect(await sendTwoRequests(VERCEL_PAGE, url)).toEqual(["Already syncing", "Synced"]);
});

const EDGE_ENTRY = `
import { POST } from "./api/sync.js";

addEventListener("fetch", (event) => event.respondWith(POST(event.request)));`;

test("on the Edge runtime, the function syncs, unless another instance holds the lock", async () => {
  const { variables } = await startDevServer();
  const folder = createNodeProject({
    ...FILES,
    "api/sync.ts": FILES["api/sync.ts"] + findSample(VERCEL_PAGE, 'runtime: "edge"'),
  });
  const stdin = { contents: EDGE_ENTRY, resolveDir: folder };
  const env = { ...variables, LOCK_PREFIX: "lock:" };
  const runtime = new EdgeRuntime({
    initialCode: await bundleWithDist({ stdin, format: "iife", conditions: ["edge-light"] }),
    extend: (context) => Object.assign(context, { process: { env }, console: { log() {} } }),
  });
  async function post(): Promise<string> {
    const response = await runtime.dispatchFetch(`http://localhost${SYNC_PATH}`, { method: "POST" });
    return `${response.status} ${await response.text()}`;
  }

  expect(await post()).toBe("200 Synced\n");

  await using otherInstance = createLocks(upstash.fromEnv(variables));
  expect(await otherInstance.request("shop:42", { wait: 0 }, post)).toBe("409 Already syncing\n");
});

test("the page's files type-check", async () => {
  expect(await checkTypes(createNodeProject(FILES))).toBe("");
});
