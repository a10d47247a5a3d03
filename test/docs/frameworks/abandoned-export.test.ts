/** A client of the export samples disconnects before its response has started. */
import { once } from "node:events";
import { createServer, get, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import express from "express";
import { Hono } from "hono";
import { getRequestListener } from "hono-node-server1";
import { expect, onTestFinished, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { respond } from "../../../src/respond.ts";
import { sampleExports } from "../../support/docs/samples.ts";
import { latch } from "../../support/network/fault-plan.ts";
import { serveHttp } from "../../support/network/http.ts";

const API_PAGE = "docs/api/respond.md";

const MODULES = {
  express,
  hono: { Hono },
  "holdfast/respond": { respond },
  "node:stream": { Readable },
  "node:stream/promises": { pipeline },
};

/** A body that only ends if it is aborted. */
function streamCsv(_id: number, { signal }: { signal: AbortSignal }): ReadableStream {
  return new ReadableStream({ start: (body) => signal.addEventListener("abort", () => body.error(signal.reason)) });
}

function loadApp<T>(part: string, locks: Locks): T {
  return sampleExports<{ app: T }>("docs/tasks/streaming.md", part, MODULES, {
    locks,
    streamCsv,
    console: { error() {} },
  }).app;
}

const LISTENERS: Record<string, (locks: Locks) => RequestListener> = {
  Express: (locks) => loadApp("pipeline(", locks),
  "Hono on @hono/node-server 1"(locks) {
    // The default handler would log the canceled wait.
    const app = loadApp<Hono>("c.body(", locks).onError((_error, c) => c.body(null, 500));
    return getRequestListener(app.fetch, { overrideGlobalObjects: false });
  },
};

/** Starts a server until the test ends, and requests an export from it. */
async function requestExport(listener: RequestListener): Promise<{ disconnect(): Promise<void> }> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(async () => void (await once(server.close(), "close")));
  const { port } = server.address() as AddressInfo;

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
