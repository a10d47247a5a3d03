// Runs the examples for Hono, Express and NestJS in the real frameworks.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { Express, RequestHandler } from "express";
import express from "express";
import { Hono } from "hono";
import { bearerAuth } from "hono/bearer-auth";
import { timeout } from "hono/timeout";
import { describe, expect, onTestFinished, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { type Clock, createLocks, isLockError } from "../../../src/index.ts";
import { faulty, virtualClock } from "../../../src/testing.ts";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { findSample, sampleExports } from "../../support/docs/samples.ts";
import { transpile } from "../../support/typescript.ts";

const pathOf = (id: string) => `/shops/${id}/sync`;
const OFTEN = { interval: 5 };

/** Locks in memory, and a `syncShop` whose calls run until the test settles them. */
function setUp(options: { clock?: Clock } = {}) {
  const network = faulty(memory(options));
  const locks = createLocks(network, options);
  onTestFinished(() => locks.close());
  const calls: { resolve(): void; reject(error: Error): void }[] = [];
  const syncShop = () => new Promise<void>((resolve, reject) => calls.push({ resolve, reject }));
  const modules = { hono: { Hono }, holdfast: { isLockError } };
  const globals = { locks, syncShop, console: { error() {} } };
  return {
    network,
    locks,
    calls,
    syncShop,
    load: () => sampleExports<{ app: Hono }>("hono-app.ts", "new Hono", modules, globals),
    queued: (count: number) => expect.poll(async () => (await locks.query("shop:42")).waiting, OFTEN).toBe(count),
  };
}

async function serve(app: Express) {
  // Stops Express from logging the errors that the tests cause.
  const server = app.set("env", "test").listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(async () => {
    server.closeAllConnections();
    await once(server.close(), "close");
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    post: (signal: AbortSignal | null = null, id = "42") => fetch(url + pathOf(id), { method: "POST", signal }),
  };
}

type Load = ReturnType<typeof setUp>["load"];

/** A runtime reports a disconnect to Hono by aborting the request's signal. */
function startHono(load: Load) {
  const { app } = load();
  return {
    post: async (signal: AbortSignal | null = null, id = "42") => app.request(pathOf(id), { method: "POST", signal }),
  };
}

describe("the Hono example", () => {
  test("responds with 404 and does no work if the ID is not an integer", async () => {
    const { load, calls } = setUp();
    const { post } = startHono(load);
    for (const id of ["abc", "4.2", "9007199254740993"]) expect((await post(null, id)).status).toBe(404);
    expect(calls).toEqual([]);
  });

  test("lets six concurrent requests take turns, however they spell the ID", async () => {
    const { load, calls, queued } = setUp();
    const { post } = startHono(load);
    const responses = Promise.all(["42", "42", "42", "042", "+42", "%2042"].map((id) => post(null, id)));
    await queued(5);

    for (let turn = 0; turn < 6; turn++) {
      await expect.poll(() => calls.length, OFTEN).toBe(turn + 1);
      calls[turn]?.resolve();
    }

    expect((await responses).map(({ status }) => status)).toEqual(Array(6).fill(200));
  });

  test("holds the lock until the handler finishes, even if the client disconnects", async () => {
    const { load, calls, queued } = setUp();
    const { post } = startHono(load);
    const client = new AbortController();
    const first = post(client.signal).catch(() => {});
    await expect.poll(() => calls.length, OFTEN).toBe(1);
    client.abort();
    const second = post();
    await queued(1);
    expect(calls).toHaveLength(1);
    calls[0]?.resolve();
    await expect.poll(() => calls.length, OFTEN).toBe(2);
    calls[1]?.resolve();
    expect((await second).status).toBe(200);
    await first;
  });

  test("releases the lock and responds with 500 if the handler throws", async () => {
    const { load, calls, locks } = setUp();
    const response = startHono(load).post();
    await expect.poll(() => calls.length, OFTEN).toBe(1);
    calls[0]?.reject(new Error("declined"));
    expect((await response).status).toBe(500);
    expect(await locks.query("shop:42")).toMatchObject({ held: false });
  });

  test("responds with 409 if the shop stays locked", async () => {
    const clock = virtualClock();
    const { load, calls, locks } = setUp({ clock });
    await locks.acquire("shop:42");

    expect((await clock.runUntilSettled(startHono(load).post())).status).toBe(409);
    expect(calls).toEqual([]);
  });

  test("keeps the handler's response although the lock is lost during the work", async () => {
    const { load, calls, locks } = setUp();
    const response = startHono(load).post();
    await expect.poll(() => calls.length, OFTEN).toBe(1);
    await locks.close();
    calls[0]?.resolve();
    expect(await (await response).text()).toBe("Synced");
  });

  test("does not invite a retry if a lost lock aborts the work", async () => {
    const { load, calls, locks } = setUp();
    const response = startHono(load).post();
    await expect.poll(() => calls.length, OFTEN).toBe(1);
    await locks.close();
    calls[0]?.reject(new Error("aborted"));
    expect((await response).status).toBe(500);
  });

  test("responds with 503 once the locks are closed", async () => {
    const { load, locks } = setUp();
    await locks.close();
    expect((await startHono(load).post()).status).toBe(503);
  });

  test("responds with 503 and does no work if the backend rejects the command", async () => {
    const { load, calls, network } = setUp();
    const error = Object.assign(new Error("NOPERM no permissions"), { definitive: true });
    network.next("fail", { times: Infinity, error });
    expect((await startHono(load).post()).status).toBe(503);
    expect(calls).toEqual([]);
  });
});

test("the Hono example keeps the response of a middleware that throws a 401", async () => {
  const { app } = setUp().load();
  app.get("/admin", bearerAuth({ token: "example" }), (c) => c.text("Welcome"));

  const response = await app.request("/admin");

  expect(response.status).toBe(401);
  expect(response.headers.has("www-authenticate")).toBe(true);
});

describe("Hono's timeout()", () => {
  test("keeps the lock for a slow handler if it is registered before the middleware", async () => {
    const { load, locks, calls } = setUp();
    const app = new Hono().use(timeout(10)).route("/", load().app);

    const response = await app.request(pathOf("42"), { method: "POST" });
    await expect.poll(() => calls.length, OFTEN).toBe(1);

    expect(response.status).toBe(504);
    expect(await locks.query("shop:42")).toMatchObject({ held: true });
  });

  test("releases the lock of a slow handler if it is registered after the middleware", async () => {
    const { load, locks, calls, syncShop } = setUp();
    const { app } = load();
    app.post("/shops/:id/import", timeout(10), (c) => syncShop().then(() => c.text("Imported")));

    const response = await app.request("/shops/42/import", { method: "POST" });

    expect([response.status, calls.length]).toEqual([504, 1]);
    expect(await locks.query("shop:42")).toMatchObject({ held: false });
  });
});

describe("the Express middleware that the docs warn against", () => {
  const behind = (middleware: RequestHandler, syncShop: () => Promise<void>) =>
    serve(express().post("/shops/:id/sync", middleware, async (_, res) => void res.send(await syncShop())));

  test("locking around next() lets six handlers run at once, without an error", async () => {
    const { locks, calls, syncShop } = setUp();
    const aroundNext: RequestHandler = (_req, _res, next) => locks.request("shop:42", () => next());
    const { post } = await behind(aroundNext, syncShop);
    const responses = Promise.all(Array.from({ length: 6 }, () => post()));
    await expect.poll(() => calls.length, OFTEN).toBe(6);
    for (const call of calls) call.resolve();
    expect((await responses).map(({ status }) => status)).toEqual(Array(6).fill(200));
  });

  test("locking until the response closes lets a second handler start after a disconnect", async () => {
    const { locks, calls, syncShop } = setUp();
    const untilClose: RequestHandler = (_, res, next) =>
      locks.request("shop:42", async () => {
        next();
        await once(res, "close");
      });
    const { post } = await behind(untilClose, syncShop);
    const client = new AbortController();
    const first = post(client.signal).catch(() => {});
    await expect.poll(() => calls.length, OFTEN).toBe(1);
    client.abort();
    const second = post();
    await expect.poll(() => calls.length, OFTEN).toBe(2);
    for (const call of calls) call.resolve();
    expect((await second).status).toBe(200);
    await first;
  });
});

test("the example in docs/platforms/frameworks.md runs under Nest, and closes the locks after the workers and before the database", () => {
  const sample = findSample("locks.module.ts");
  const outputText = transpile(sample, { experimentalDecorators: true, emitDecoratorMetadata: true });
  const folder = createNodeProject({ "invoices.mjs": outputText });

  const program = join(import.meta.dirname, "nestjs-application.ts");
  const printed = execFileSync(process.execPath, [program, join(folder, "invoices.mjs")], { encoding: "utf8" });

  expect(printed).toBe("true settled 7\nnull\nsettled 8\nsettled last\njob finished\nCLOSED\nsettled 10\n");
});
