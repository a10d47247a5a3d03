// Checks what the walkthroughs share: the responses of their routes, and that their tests notice the usual mistakes.
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { RequestHandler } from "express";
import express from "express";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, isLockError, type Locks } from "../../../src/index.ts";
import { faulty } from "../../../src/testing.ts";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { runVitest } from "../../support/docs/project-commands.ts";
import { findSample, sampleExports } from "../../support/docs/samples.ts";
import {
  DENO_PAGE,
  filesOf,
  NEXT_PAGE,
  NODE_PAGE,
  testCommandsOf,
  VERCEL_PAGE,
  WORKERS_PAGE,
} from "../../support/docs/walkthroughs.ts";
import { latch } from "../../support/network/fault-plan.ts";

type Handler = (request: Request) => Promise<Response>;
type Work = { signal: AbortSignal };

/** Evaluates the page's route. */
type Load = <T>(page: string) => T;

/** Like the platforms, this responds with 500 to an error that the handler throws. */
function serveFetch(page: string): (load: Load, locks: Locks) => Handler {
  return (load, locks) => {
    const { handleSync } = load<{ handleSync(request: Request, locks: Locks): Promise<Response> }>(page);
    return (request) => handleSync(request, locks).catch(() => new Response(null, { status: 500 }));
  };
}

async function serveExpress(load: Load, locks: Locks): Promise<Handler> {
  const { createSyncHandler } = load<{ createSyncHandler(locks: Locks): RequestHandler }>(NODE_PAGE);
  // Stops Express from logging the errors that the tests cause.
  const app = express().set("env", "test");
  const server = app.post("/api/sync", createSyncHandler(locks)).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(async () => {
    server.closeAllConnections();
    await once(server.close(), "close");
  });

  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return ({ url, method, signal }) => fetch(url.replace("localhost", host), { method, signal });
}

const ROUTES: Record<string, (load: Load, locks: Locks) => Handler | Promise<Handler>> = {
  Workers: serveFetch(WORKERS_PAGE),
  Vercel: serveFetch(VERCEL_PAGE),
  "Next.js": serveFetch(NEXT_PAGE),
  Deno: serveFetch(DENO_PAGE),
  "Node.js": serveExpress,
};

/** `work` replaces the stand-in, and lasts until `finishWork` is called. */
async function setUp(start: (typeof ROUTES)[string]) {
  const backend = faulty(memory({ wakeups: false }));
  const locks = createLocks(backend);
  onTestFinished(() => {
    backend.clear();
    return locks.close();
  });

  const { opened, open: finishWork } = latch();
  const work = vi.fn((_work: Work) => opened);
  const shop = { syncShop: (_shop: number, options: Work) => work(options) };
  const modules = { holdfast: { isLockError }, "./shop": shop, "./shop.js": shop, "./shop.ts": shop };
  const handle = await start((page) => sampleExports(page, "Invalid shop", modules), locks);

  async function post(query = "shop=42", signal?: AbortSignal): Promise<number> {
    const response = await handle(new Request(`http://localhost/api/sync?${query}`, { method: "POST", signal }));
    await response.text();
    return response.status;
  }
  const waitForWork = () => expect.poll(() => work).toHaveBeenCalled();

  return { backend, locks, work, finishWork, waitForWork, post };
}

describe.for(Object.entries(ROUTES))("the %s route", ([, start]) => {
  test("responds with 400 and does no work if the ID is missing or invalid", async () => {
    const { post, work } = await setUp(start);

    for (const query of ["", "shop=", "shop=abc", "shop=4.2", "shop=9007199254740993"]) {
      expect(await post(query), query).toBe(400);
    }
    expect(work).not.toHaveBeenCalled();
  });

  test("refuses a second request during the first, however it spells the ID", async () => {
    const { post, waitForWork, finishWork } = await setUp(start);
    const first = post();
    await waitForWork();

    const others = await Promise.all(["42", "042", "+42", "42.0"].map((id) => post(`shop=${id}`)));
    finishWork();

    expect([await first, ...others]).toEqual([200, 409, 409, 409, 409]);
  });

  test("holds the lock until the work ends, even if the client disconnects", async () => {
    const { post, waitForWork, finishWork } = await setUp(start);
    const client = new AbortController();
    post("shop=42", client.signal).catch(() => {});
    await waitForWork();

    client.abort();
    expect(await post()).toBe(409);

    finishWork();
    await expect.poll(() => post()).toBe(200);
  });

  test("releases the lock and responds with 500 if the work throws", async () => {
    const { post, work, locks } = await setUp(start);
    work.mockRejectedValue(new Error("The shop is down"));

    expect(await post()).toBe(500);
    expect(await locks.query("shop:42")).toMatchObject({ held: false });
  });

  test("stops the work, and does not invite a retry, if the lock is lost", async () => {
    const { post, work, waitForWork, locks } = await setUp(start);
    work.mockImplementation(({ signal }) => sleep(600_000, undefined, { signal }));
    const status = post();
    await waitForWork();

    await locks.close();

    expect(await status).toBe(500);
  });

  test("responds with 503 and does no work in an outage", async () => {
    const { post, work, backend } = await setUp(start);
    backend.next("fail", { times: Infinity });

    expect(await post()).toBe(503);
    expect(work).not.toHaveBeenCalled();
  });
});

test("the Node.js route responds with 503 during a shutdown", async () => {
  const { post, locks } = await setUp(serveExpress);
  await locks.close();

  expect(await post()).toBe(503);
});

test.for([WORKERS_PAGE, VERCEL_PAGE, NODE_PAGE, NEXT_PAGE, DENO_PAGE])(
  "the stand-in of %s only needs setTimeout, and stops if its signal has aborted meanwhile",
  async (page) => {
    type Shop = { syncShop(shop: number, work: Work): Promise<void> };
    const globals = { console: { log() {} }, setTimeout: (callback: () => void) => queueMicrotask(callback) };
    const { syncShop } = sampleExports<Shop>(page, "function syncShop(", {}, globals);
    const lease = new AbortController();

    const work = syncShop(42, lease);
    lease.abort(new Error("Lost"));

    await expect(work).rejects.toThrow("Lost");
  },
);

const MISTAKES = [
  {
    mistake: "does not return its work",
    edit: (route: string) => route.replace(/(syncShop\(.*\)),/, "{ $1; },"),
    // The other requests have either not responded yet, or found the lock free.
    failure: /expected \[( 200, 200 )?\] to deeply equal/,
  },
  {
    mistake: "waits for the lock",
    edit: (route: string) => route.replace("{ wait: 0 }", "{}"),
    failure: "timed out in 5000ms",
  },
  {
    mistake: "never releases the lock",
    edit: (route: string) => route.replace(/locks\.request\((.*{ wait: 0 }), /, "locks.acquire($1).then("),
    failure: "expected 409 to be 200",
  },
  {
    mistake: "has one name for all shops",
    edit: (route: string) => route.replace(/`shop:.*`/, '"shop"'),
    failure: "expected [ 409, 409 ] to deeply equal",
  },
];

// Vercel's handler and test are those of Workers.
describe.for([NODE_PAGE, WORKERS_PAGE])("the test of %s", (page) => {
  test.for(MISTAKES)("fails if the route $mistake", async ({ edit, failure }) => {
    const folder = createNodeProject({ ...filesOf(page), "sync.ts": edit(findSample(page, "// sync.ts")) });

    // Without flags, because only Vitest's default timeout is shorter than the default wait.
    await expect(runVitest(folder, [])).rejects.toThrow(failure);
  });
});

describe.for([NODE_PAGE, VERCEL_PAGE, WORKERS_PAGE])("the command of %s", (page) => {
  const flags = [...testCommandsOf(page).run.split(" ").slice(3), "--testTimeout", "60000"];

  test("runs the page's test without a backend", async () => {
    expect(await runVitest(createNodeProject(filesOf(page)), flags)).toBe("1 passed");
  });

  test("fails if test.include leaves it out", async () => {
    const folder = createNodeProject({
      ...filesOf(page),
      "vitest.config.ts": 'export default { test: { globals: true, include: ["src/*.test.ts"] } };',
      "src/existing.test.ts": 'test("passes", () => {});',
    });

    await expect(runVitest(folder, flags)).rejects.toThrow("No test files found");
  });
});

test("Vercel's test also passes next to the Next.js handler", async () => {
  const folder = createNodeProject({
    ...filesOf(NEXT_PAGE),
    "app/sync.test.ts": findSample("lib/sync.test.ts"),
  });

  expect(await runVitest(folder)).toBe("1 passed");
});
