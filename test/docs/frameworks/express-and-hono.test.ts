/** Runs the Express and Hono examples of the frameworks and streaming pages against the real packages. */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import express, { type Express, type RequestHandler } from "express";
import { Hono } from "hono";
import { bearerAuth } from "hono/bearer-auth";
import { timeout } from "hono/timeout";
import { describe, expect, onTestFinished, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { type Clock, createLocks, isLockError } from "../../../src/index.ts";
import { respond } from "../../../src/respond.ts";
import { faulty, virtualClock } from "../../../src/testing.ts";
import { sampleExports, sampleFunction } from "../../support/docs/samples.ts";

const pathOf = (id: string) => `/invoices/${id}/pay`;
const OFTEN = { interval: 5 };

/** Locks in memory, and a `charge` whose calls run until the test settles them. */
function setUp(options: { clock?: Clock } = {}) {
  const network = faulty(memory(options));
  const locks = createLocks(network, options);
  onTestFinished(() => locks.close());
  const calls: { resolve(receipt: string): void; reject(error: Error): void }[] = [];
  const charge = () => new Promise<string>((resolve, reject) => calls.push({ resolve, reject }));
  const bodies: ReadableStreamDefaultController<Uint8Array>[] = [];
  const streamCsv = (id: number, { signal }: { signal: AbortSignal }) =>
    new ReadableStream<Uint8Array>({
      start(controller) {
        bodies.push(controller);
        controller.enqueue(new TextEncoder().encode(`${id}`));
        signal.addEventListener("abort", () => controller.error(signal.reason));
      },
    });
  const modules = {
    express,
    hono: { Hono },
    holdfast: { isLockError },
    "holdfast/respond": { respond },
    "node:stream": { Readable },
    "node:stream/promises": { pipeline },
  };
  const receipts = new Map();
  type ChargeOnce = (...args: unknown[]) => Promise<string>;
  const fromFencing = sampleFunction<ChargeOnce>("docs/tasks/fencing.md", "chargeOnce", { charge, receipts });
  const chargeOnce: ChargeOnce = async (...args) => (await fromFencing)(...args);
  const globals = { locks, chargeOnce, streamCsv, console: { error() {} } };
  return {
    network,
    locks,
    calls,
    charge,
    bodies,
    load: <T>(part: string, page = "docs/platforms/frameworks.md") => sampleExports<T>(page, part, modules, globals),
    queued: (count: number) => expect.poll(async () => (await locks.query("invoice:42")).waiting, OFTEN).toBe(count),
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
    get: (path: string) => fetch(url + path),
  };
}

type Load = ReturnType<typeof setUp>["load"];

/** A runtime reports a disconnect to Hono by aborting the request's signal. */
function startHono(load: Load) {
  const { app } = load<{ app: Hono }>("new Hono");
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

  test("charges once for six concurrent requests, however they spell the ID", async () => {
    const { load, calls, queued } = setUp();
    const { post } = startHono(load);
    const responses = Promise.all(["42", "42", "42", "042", "+42", "%2042"].map((id) => post(null, id)));
    await queued(5);
    await expect.poll(() => calls.length, OFTEN).toBeGreaterThan(0);
    calls[0]?.resolve("paid");
    for (const response of await responses) expect(await response.json()).toEqual({ receipt: "paid" });
    expect(calls).toHaveLength(1);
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
    calls[0]?.resolve("paid");
    expect((await second).status).toBe(200);
    await first;
  });

  test("releases the lock and responds with 500 if the handler throws", async () => {
    const { load, calls, locks } = setUp();
    const response = startHono(load).post();
    await expect.poll(() => calls.length, OFTEN).toBe(1);
    calls[0]?.reject(new Error("declined"));
    expect((await response).status).toBe(500);
    expect(await locks.query("invoice:42")).toMatchObject({ held: false });
  });

  test("responds with 409 if the invoice stays locked", async () => {
    const clock = virtualClock();
    const { load, calls, locks } = setUp({ clock });
    await locks.acquire("invoice:42");

    expect((await clock.runUntilSettled(startHono(load).post())).status).toBe(409);
    expect(calls).toEqual([]);
  });

  test("responds with the receipt although the lock is lost during the charge", async () => {
    const { load, calls, locks } = setUp();
    const response = startHono(load).post();
    await expect.poll(() => calls.length, OFTEN).toBe(1);
    await locks.close();
    calls[0]?.resolve("paid");
    expect(await (await response).json()).toEqual({ receipt: "paid" });
  });

  test("does not invite a retry if a lost lock aborts the charge", async () => {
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
  const { app } = setUp().load<{ app: Hono }>("new Hono");
  app.get("/admin", bearerAuth({ token: "example" }), (c) => c.text("Welcome"));

  const response = await app.request("/admin");

  expect(response.status).toBe(401);
  expect(response.headers.has("www-authenticate")).toBe(true);
});

describe("Hono's timeout()", () => {
  test("keeps the lock for a slow handler if it is registered before the middleware", async () => {
    const { load, locks, calls } = setUp();
    const app = new Hono().use(timeout(10)).route("/", load<{ app: Hono }>("new Hono").app);

    const response = await app.request(pathOf("42"), { method: "POST" });
    await expect.poll(() => calls.length, OFTEN).toBe(1);

    expect(response.status).toBe(504);
    expect(await locks.query("invoice:42")).toMatchObject({ held: true });
  });

  test("releases the lock of a slow handler if it is registered after the middleware", async () => {
    const { load, locks, calls, charge } = setUp();
    const { app } = load<{ app: Hono }>("new Hono");
    app.post("/invoices/:id/refund", timeout(10), async (c) => c.text(await charge()));

    const response = await app.request("/invoices/42/refund", { method: "POST" });

    expect([response.status, calls.length]).toEqual([504, 1]);
    expect(await locks.query("invoice:42")).toMatchObject({ held: false });
  });
});

const STREAMING = "docs/tasks/streaming.md";

/** Each downloads export 42 by another spelling of its ID. */
const DOWNLOADS: Record<string, (load: Load) => Promise<Response>> = {
  Express: async (load) => (await serve(load<{ app: Express }>("pipeline(", STREAMING).app)).get("/exports/042"),
  Hono: async (load) => load<{ app: Hono }>("c.body(", STREAMING).app.request("/exports/042"),
};

describe.each(Object.entries(DOWNLOADS))("the streaming %s example", (_, download) => {
  test("holds the lock until the body ends", async () => {
    const { load, locks, bodies } = setUp();
    const response = await download(load);
    expect(await locks.query("export:42")).toMatchObject({ held: true });
    bodies[0]?.close();
    expect([response.status, await response.text()]).toEqual([200, "42"]);
    expect(await locks.query("export:42")).toMatchObject({ held: false });
  });

  test("releases the lock if the client disconnects from a silent body", async () => {
    const { load, locks } = setUp();
    await (await download(load)).body?.cancel();
    await expect.poll(async () => (await locks.query("export:42")).held, OFTEN).toBe(false);
  });

  test("fails the client's stream if the lock is lost", async () => {
    const { load, locks } = setUp();
    const response = await download(load);
    await locks.close();
    await expect(response.text()).rejects.toThrow();
  });
});

describe("the Express middleware that the docs warn against", () => {
  const behind = (middleware: RequestHandler, charge: () => Promise<string>) =>
    serve(express().post("/invoices/:id/pay", middleware, async (_, res) => void res.send(await charge())));

  test("locking around next() lets six handlers run at once, without an error", async () => {
    const { locks, calls, charge } = setUp();
    const aroundNext: RequestHandler = (_req, _res, next) => locks.request("invoice:42", () => next());
    const { post } = await behind(aroundNext, charge);
    const responses = Promise.all(Array.from({ length: 6 }, () => post()));
    await expect.poll(() => calls.length, OFTEN).toBe(6);
    for (const call of calls) call.resolve("paid");
    expect((await responses).map(({ status }) => status)).toEqual(Array(6).fill(200));
  });

  test("locking until the response closes lets a second handler start after a disconnect", async () => {
    const { locks, calls, charge } = setUp();
    const untilClose: RequestHandler = (_, res, next) =>
      locks.request("invoice:42", async () => {
        next();
        await once(res, "close");
      });
    const { post } = await behind(untilClose, charge);
    const client = new AbortController();
    const first = post(client.signal).catch(() => {});
    await expect.poll(() => calls.length, OFTEN).toBe(1);
    client.abort();
    const second = post();
    await expect.poll(() => calls.length, OFTEN).toBe(2);
    for (const call of calls) call.resolve("paid");
    expect((await second).status).toBe(200);
    await first;
  });
});
