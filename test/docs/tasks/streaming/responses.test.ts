/** Runs the export samples with real servers, while their client disconnects or their lock is lost. */
import { once } from "node:events";
import { createServer, get, type IncomingMessage, type RequestListener, type Server } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import express from "express";
import { Hono } from "hono";
import { getRequestListener } from "hono-node-server1";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../../../adapters/memory.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { respond } from "../../../../src/respond.ts";
import { bundleWorker } from "../../../support/cloudflare/bundle.ts";
import { DIRECT_SOCKET, QUIET, startWorkerd, workerOptionsFor } from "../../../support/cloudflare/workerd.ts";
import { blocksOf, pages, root } from "../../../support/docs/markdown.ts";
import { findSample, sampleExports } from "../../../support/docs/samples.ts";
import { latch } from "../../../support/network/fault-plan.ts";
import { serveHttp } from "../../../support/network/http.ts";

const API_PAGE = "docs/api/respond.md";

const MODULES = {
  express,
  hono: { Hono },
  "holdfast/respond": { respond },
  "node:stream": { Readable },
  "node:stream/promises": { pipeline },
};

const bodies: ReadableStreamDefaultController[] = [];

/** A body that only ends if it is aborted, or if the test closes it. */
function streamCsv(id: number, { signal }: { signal: AbortSignal }): ReadableStream {
  return new ReadableStream({
    start(body) {
      bodies.push(body);
      body.enqueue(new TextEncoder().encode(`${id}`));
      signal.addEventListener("abort", () => body.error(signal.reason));
    },
  });
}

function loadApp<T>(file: string, locks: Locks): T {
  return sampleExports<{ app: T }>(file, "respond(", MODULES, {
    locks,
    streamCsv,
    console: { error() {} },
  }).app;
}

const LISTENERS: Record<string, (locks: Locks) => RequestListener> = {
  Express: (locks) => loadApp("express-export.ts", locks),
  "Hono on @hono/node-server 1"(locks) {
    // The default handler would log the canceled wait.
    const app = loadApp<Hono>("hono-export.ts", locks).onError((_error, c) => c.body(null, 500));
    return getRequestListener(app.fetch, { overrideGlobalObjects: false });
  },
};

/** Starts a server until the test ends. */
async function startServer(listener: RequestListener): Promise<{ server: Server; port: number }> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(async () => void (await once(server.close(), "close")));
  return { server, port: (server.address() as AddressInfo).port };
}

async function requestExport(listener: RequestListener): Promise<{ disconnect(): Promise<void> }> {
  const { server, port } = await startServer(listener);
  const request = get({ host: "127.0.0.1", port, path: "/exports/7", agent: false }).on("error", () => {});
  const [, response] = await once(server, "request");
  return {
    async disconnect() {
      request.destroy();
      await once(response, "close");
    },
  };
}

test.for(Object.entries(LISTENERS))("in %s, the next export gets the lock", async ([, createListener]) => {
  await using locks = createLocks(memory());
  const firstExport = await locks.acquire("export:7");
  const client = await requestExport(createListener(locks));
  await expect.poll(async () => (await locks.query("export:7")).waiting).toBe(1);

  await client.disconnect();
  await firstExport.release();

  expect(await locks.request("export:7", { wait: "10s", fair: true }, () => "acquired")).toBe("acquired");
});

describe.for(Object.entries(LISTENERS))("during an export in %s", ([, createListener]) => {
  /** Downloads export 42 by another spelling of its ID. */
  async function startDownload() {
    const locks = createLocks(memory(), { onEvent() {} });
    const { port } = await startServer(createListener(locks));
    onTestFinished(() => locks.close());

    const request = get({ host: "127.0.0.1", port, path: "/exports/042", agent: false });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return { locks, response, isHeld: async () => (await locks.query("export:42")).held };
  }

  test("the lock is held until the body ends", async () => {
    const { response, isHeld } = await startDownload();
    expect(await isHeld()).toBe(true);

    bodies.at(-1)?.close();

    expect([await text(response), await isHeld()]).toEqual(["42", false]);
  });

  test("a disconnect releases the lock, although the body is silent", async () => {
    const { response, isHeld } = await startDownload();

    response.destroy();

    await expect.poll(isHeld, { timeout: 20_000 }).toBe(false);
  });

  test("a lost lock fails the client's stream", async () => {
    const { locks, response } = await startDownload();
    // Hono logs the stream's error.
    const log = vi.spyOn(console, "error").mockImplementation(() => {});
    onTestFinished(() => log.mockRestore());

    await Promise.all([expect(text(response)).rejects.toThrow(), locks.close()]);
  });
});

test("the example of respond frees its lock if the client leaves while a large report is prepared", async () => {
  const { opened: isRequested, open: onRequest } = latch();
  const { opened: isPrepared, open: finishReport } = latch();
  const reports = await serveHttp(async (_request, _body, response) => {
    onRequest();
    await isPrepared;
    response.end(Buffer.alloc(3_000_000));
  });
  onTestFinished(() => reports.close());

  await using locks = createLocks(memory());
  const globals = { locks, fetch: (_url: string, options: RequestInit) => fetch(reports.url, options) };
  const { POST } = sampleExports<{ POST(request: Request): Promise<Response> }>(API_PAGE, "POST(", MODULES, globals);
  const client = await requestExport(getRequestListener(POST, { overrideGlobalObjects: false }));
  await isRequested;

  await client.disconnect();
  finishReport();

  expect(await locks.request("export:42", { wait: "10s" }, () => "acquired")).toBe("acquired");
});

// The Hono export in workerd, with the settings of each Worker that a guide creates.

/** Matches a setting of both Wrangler and `cf`. */
const DATE = /compatibility_?date"?: "(.+?)"/i;
const FLAGS = /compatibility_?flags"?: (\[.*?\])/i;

const WORKER = `${findSample("hono-export.ts")}
  import { env, waitUntil } from "cloudflare:workers";
  import { createLocks } from "holdfast";
  import { durableObject } from "holdfast/durable-object";
  export { LocksObject } from "holdfast/durable-object";

  const locks = createLocks(durableObject(env.LOCKS), { wait: "2m", waitUntil });
  const streamCsv = () => "id";

  app.get("/hold", async (c) => c.json((await locks.acquire("export:7", { ttl: "5m" })).handOver()));
  app.get("/waiting", async (c) => c.json((await locks.query("export:7")).waiting ?? 0));
  export default app;`.replace("export const app", "const app");

const CONFIGURATIONS = pages()
  .flatMap(blocksOf)
  // The Worker of a backend's page only hosts the locks.
  .filter(({ page, code }) => DATE.test(code) && !page.startsWith("docs/backends/"));

test.for(CONFIGURATIONS)("with $page:$line, a client that disconnects leaves the wait queue", async ({ code }) => {
  const contents = await bundleWorker({
    stdin: { contents: WORKER, loader: "ts", resolveDir: `${root}/test/docs` },
    tsconfig: `${root}/tsconfig.json`,
    external: ["cloudflare:workers"],
  });
  const miniflare = startWorkerd({
    ...workerOptionsFor(contents, DATE.exec(code)?.[1]),
    compatibilityFlags: JSON.parse(FLAGS.exec(code)?.[1] ?? "[]"),
    durableObjects: { LOCKS: { className: "LocksObject", useSQLite: true } },
    ...DIRECT_SOCKET,
    ...QUIET,
  });
  onTestFinished(() => miniflare.dispose());
  const { origin, port } = await miniflare.unsafeGetDirectURL();
  const getJson = async (path: string): Promise<unknown> => (await fetch(origin + path)).json();

  await getJson("/hold");
  const socket = connect(Number(port), "127.0.0.1");
  await once(socket, "connect");
  socket.write("GET /exports/7 HTTP/1.1\r\nHost: worker\r\n\r\n");
  await expect.poll(() => getJson("/waiting")).toBe(1);

  // Before the response, a local workerd only notices a reset.
  socket.resetAndDestroy();

  await expect.poll(() => getJson("/waiting"), { timeout: 20_000 }).toBe(0);
});
