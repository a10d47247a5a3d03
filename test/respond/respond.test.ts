import { DatabaseSync } from "node:sqlite";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../adapters/database.ts";
import { createLocks, type Lease } from "../../src/index.ts";
import { type RespondOptions, respond } from "../../src/respond.ts";
import { failsWith, outcome, rejection } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, type VirtualLocks, virtualLocks } from "../support/virtual/locks.ts";

let all: VirtualLocks;
beforeEach(() => {
  all = virtualLocks();
  // With a slow release, a client that sees the end too early finds the lock held.
  all.network.treat = ({ command }) => (command === "release" ? { requestDelay: 50 } : undefined);
});
afterEach(() => {
  expect(lockKeys(all.store)).toEqual([]);
  expect(all.clock.pending.count).toBe(0);
});

/** Enough for an aborted body to be canceled, and for the release. */
const ENDING = 2600;

const settle = <T>(promise: Promise<T>) => all.clock.runUntilSettled(promise);
const isHeld = () => lockKeys(all.store).includes("lock:chat");
const readAll = (response: Response) =>
  outcome(response.text()).then((result) => ({ ...result, isHeld: isHeld(), at: all.clock.monotonic() }));

/** Starts a response whose body the test writes. */
async function turn(options: RespondOptions = {}, name: string | string[] = "chat") {
  let source!: ReadableStreamDefaultController<Uint8Array>;
  let lease!: Lease;
  const cancel = vi.fn<(reason: unknown) => Promise<void> | void>();
  const body = new ReadableStream<Uint8Array>({
    start(controller) {
      source = controller;
    },
    cancel,
  });
  const response = await settle(
    respond(all.locks, name, options, (given) => {
      lease = given as Lease;
      return new Response(body);
    }),
  );
  const write = (text: string) => source.enqueue(Buffer.from(text));
  return { response, client: response.body as ReadableStream<Uint8Array>, lease, source, write, cancel };
}

/** Starts a response whose body never waits and never ends. */
async function flood(options: RespondOptions, chunk: unknown = new Uint8Array(16_384)) {
  const pull = vi.fn((controller: ReadableStreamDefaultController) => controller.enqueue(chunk));
  const response = await settle(respond(all.locks, "chat", options, () => new Response(new ReadableStream({ pull }))));
  return { reader: (response.body as ReadableStream<Uint8Array>).getReader(), chunks: () => pull.mock.calls.length };
}

describe("a connected client", () => {
  test("gets each chunk as it is written, and a silent body keeps the lock for many TTLs", async () => {
    const { client, write, source, lease } = await turn({ drain: 0 });
    const reader = client.getReader();
    for (const word of ["one", "two"]) {
      write(word);
      expect((await reader.read()).value).toEqual(Buffer.from(word));
      await all.clock.advance(120_000);
      expect([isHeld(), lease.held]).toEqual([true, true]);
    }
    source.close();
    expect((await settle(reader.read())).done).toBe(true);
    expect(lease.signal.aborted).toBe(false);
  });

  test("sees the end of the body only after the release", async () => {
    const { response, write, source } = await turn();
    write("done");
    source.close();
    expect(await settle(readAll(response))).toMatchObject({ value: "done", isHeld: false });
  });

  test("gets a complete body after the release, with its status and headers except Content-Length", async () => {
    const headers = new Headers({ "content-length": "2", "set-cookie": "a=1" });
    headers.append("set-cookie", "b=2");
    const init = { status: 201, statusText: "Made", headers };
    const { response, held } = await settle(
      respond(all.locks, "chat", () => Response.json({}, init)).then((response) => ({ response, held: isHeld() })),
    );
    expect([held, response.status, response.statusText]).toEqual([false, 201, "Made"]);
    expect([...response.headers].join(" ")).toBe("content-type,application/json set-cookie,a=1 set-cookie,b=2");
    expect(await response.json()).toEqual({});
  });

  test("gets a response without a body unchanged, after the release", async () => {
    const redirect = Response.redirect("https://example.com/");
    expect(await settle(respond(all.locks, "chat", () => redirect))).toBe(redirect);
    expect(isHeld()).toBe(false);
  });

  test("may read slowly", async () => {
    const { reader } = await flood({ drain: 0 });
    for (let read = 0; read < 10; read++) {
      await all.clock.advance(29_000);
      expect((await reader.read()).value).toHaveLength(16_384);
    }
    expect(isHeld()).toBe(true);
    await reader.cancel();
    await all.clock.advance(ENDING);
  });
});

describe("after a disconnect", () => {
  test("the body is read to its end under the lock, and waitUntil lasts until the release", async () => {
    const pending: Promise<unknown>[] = [];
    const { client, write, source, lease, cancel } = await turn({ waitUntil: (promise) => pending.push(promise) });
    await client.cancel();
    write("x".repeat(200_000));
    write("more");
    await all.clock.advance(24_000);
    expect([isHeld(), lease.signal.aborted, source.desiredSize]).toEqual([true, false, 1]);
    source.close();
    await settle(Promise.all(pending));
    expect([isHeld(), lease.signal.aborted]).toEqual([false, false]);
    expect(cancel).not.toHaveBeenCalled();
  });

  test.for([
    [undefined, 25_000],
    ["2m", 120_000],
  ] as const)("drain: %s aborts the signal, later cancels the body, and then releases", async ([drain, ms]) => {
    const { client, lease, cancel } = await turn({ drain });
    const { signal } = lease;
    const seen: boolean[] = [];
    cancel.mockImplementation(async () => {
      seen.push(signal.aborted);
      await sleep(all.clock, 1000);
      seen.push(isHeld());
    });
    await client.cancel();
    await all.clock.advance(ms - 1);
    expect(signal.aborted).toBe(false);
    await all.clock.advance(2500);
    expect([signal.aborted, seen]).toEqual([true, []]);
    await all.clock.advance(1100);
    expect([seen, isHeld()]).toEqual([[true, true], false]);
    expect(signal.reason).toMatchObject({ name: "AbortError", message: expect.stringContaining('"drain"') });
    expect(cancel).toHaveBeenCalledExactlyOnceWith(signal.reason);
  });

  test("a body that saves when its signal aborts does so under the lock, and is not canceled", async () => {
    const { client, lease, source, write, cancel } = await turn();
    await client.cancel();
    await all.clock.advance(25_000 + 2000);
    write("aborted");
    expect([lease.signal.aborted, lease.held]).toEqual([true, true]);
    source.close();
    await all.clock.advance(100);
    expect(isHeld()).toBe(false);
    expect(cancel).not.toHaveBeenCalled();
  });

  test.for([
    ["never settles", () => new Promise<void>(() => {})],
    ["rejects", () => Promise.reject(new Error("cannot cancel"))],
  ] as const)("the lock is released within 30 s, even if canceling the body %s", async ([, cancelBody]) => {
    const { client, cancel } = await turn();
    cancel.mockImplementation(cancelBody);
    await client.cancel();
    await all.clock.advance(29_600);
    expect(isHeld()).toBe(false);
  });

  test("a body of small chunks is read at 8 kB per millisecond", async () => {
    const { reader, chunks } = await flood({ drain: 100 }, new Uint8Array(128));
    await reader.cancel();
    await all.clock.advance(0);
    const before = chunks();

    await all.clock.advance(10);

    expect(chunks() - before).toBe(10 * 64);
    await all.clock.advance(100 + ENDING);
  });

  test("a body that never waits does not block timers", async () => {
    const { reader, chunks } = await flood({ drain: 100 });
    await reader.cancel();
    await all.clock.advance(100 + ENDING);
    expect(isHeld()).toBe(false);
    expect(chunks()).toBeGreaterThan(50);
  });
});

describe("a client that does not read", () => {
  test("counts as disconnected after 30 s, and until then about 1 MB is buffered", async () => {
    const { reader, chunks } = await flood({ drain: 100 });
    await reader.read();
    await all.clock.advance(29_999);
    expect(chunks()).toBeLessThan(70);
    await all.clock.advance(100);
    expect(isHeld()).toBe(true);
    await expect(reader.read()).rejects.toThrow("30000 ms");
    await all.clock.advance(ENDING);
    expect(isHeld()).toBe(false);
  });

  test.for<[string, unknown, number]>([
    ["empty chunks", new Uint8Array(0), 10_000],
    ["tiny chunks", new Uint8Array(1), 10_000],
    ["ArrayBuffers", new ArrayBuffer(100_000), 15],
    ["DataViews", new DataView(new ArrayBuffer(100_000)), 15],
    ["strings", "x".repeat(100_000), 15],
    ["Blobs", new Blob([new Uint8Array(100_000)]), 15],
  ])("makes us buffer a bounded number of %s", async ([, chunk, most]) => {
    const { chunks } = await flood({ drain: 0 }, chunk);
    await all.clock.advance(29_000);
    expect(chunks()).toBeLessThan(most);
    await all.clock.advance(1000 + ENDING);
  });

  test("does not fail a stream that nobody reads, which would crash a server that uses pipe()", async () => {
    const { reader } = await flood({ drain: 0 });
    const failed = vi.fn();
    reader.closed.catch(failed);
    await reader.read();
    await all.clock.advance(30_000 + ENDING);
    expect([isHeld(), failed.mock.calls]).toEqual([false, []]);
  });

  test("counts as disconnected even if the body keeps producing small chunks", async () => {
    const { write, lease } = await turn({ drain: 0 });
    for (let second = 0; second < 30; second++) {
      write("ping");
      await all.clock.advance(1000);
    }
    await all.clock.advance(ENDING);
    expect([isHeld(), lease.signal.aborted]).toEqual([false, true]);
  });

  test("does not hold up a reply of 5,000 tokens, and can still read it later", async () => {
    const { response, write, source } = await turn();
    const events = Array.from({ length: 5000 }, (_, token) => `data: ${token}\n\n`.padStart(100));
    for (const event of events) write(event);
    source.close();
    await all.clock.advance(100);
    expect(isHeld()).toBe(false);
    await all.clock.advance(120_000);
    expect(await response.text()).toBe(events.join(""));
  });
});

describe("failures", () => {
  test("an error in the body reaches the client after the lock is released", async () => {
    const { response, source } = await turn();
    const error = new Error("the model failed");
    source.error(error);
    expect(await settle(readAll(response))).toMatchObject({ error, isHeld: false });
  });

  test("a body that has already failed rejects the call", async () => {
    const error = new Error("the model failed");
    const body = new ReadableStream({ start: (controller) => controller.error(error) });
    expect(await rejection(settle(respond(all.locks, "chat", () => new Response(body))))).toBe(error);
  });

  test("a lost lock aborts the signal, cancels the body and fails the client's stream immediately", async () => {
    const { response, lease, cancel } = await turn();
    const { signal } = lease;
    cancel.mockImplementation(() => sleep(all.clock, 1000));
    const read = readAll(response);
    await all.rival.forceRelease("chat");
    await settle(lease.verify());
    const lostAt = all.clock.monotonic();
    await all.clock.advance(1000);
    expect(signal.reason).toMatchObject({ code: "LOST", reason: "taken" });
    expect(cancel).toHaveBeenCalledExactlyOnceWith(signal.reason);
    expect(await read).toMatchObject({ error: signal.reason, at: lostAt });
  });

  test("a loss that only the release detects fails the client's stream", async () => {
    const { response, source } = await turn();
    await all.rival.forceRelease("chat");
    source.close();
    await failsWith("LOST", settle(response.text()));
  });

  test("a lock that is lost during the callback rejects the call and cancels the body", async () => {
    const cancel = vi.fn(() => sleep(all.clock, 1000));
    const call = respond(all.locks, "chat", (lease) => {
      all.clock.block(31_000);
      expect(lease.signal.aborted).toBe(true);
      return new Response(new ReadableStream({ cancel }));
    });
    const error = await failsWith("LOST", settle(call));
    expect(cancel).toHaveBeenCalledExactlyOnceWith(error);
  });

  test("maxHold ends a silent body whose disconnect is never reported", async () => {
    const { lease } = await turn({ maxHold: "2m" });
    await all.clock.advance(151_000);
    expect([isHeld(), lease.signal.reason]).toMatchObject([false, { reason: "max-hold" }]);
  });

  test("an error in the callback rejects the call, after the release", async () => {
    const error = new Error("failed");
    expect(await rejection(settle(respond(all.locks, "chat", () => Promise.reject(error))))).toBe(error);
    expect(isHeld()).toBe(false);
  });
});

describe("leases", () => {
  test("while a body is streaming, other callers get null, time out or wait their turn", async () => {
    const { source } = await turn();
    const busy = new Response("Busy", { status: 409 });
    const skip = (lease: Lease | null) => (lease ? Response.error() : busy);
    expect(await respond(all.rival, "chat", { ifAvailable: true }, skip)).toBe(busy);
    await failsWith("TIMEOUT", settle(respond(all.rival, "chat", { wait: "1s" }, skip)));
    const next = respond(all.rival, "chat", () => new Response("next"));
    source.close();
    expect(await (await settle(next)).text()).toBe("next");
  });

  test("a semaphore admits as many bodies as it has permits", async () => {
    const [first, second] = [await turn({ limit: 2 }), await turn({ limit: 2 })];
    expect([first.lease.mode, await all.rival.tryAcquire("chat", { limit: 2 })]).toEqual(["shared", null]);
    first.source.close();
    await settle(first.response.text());
    expect((await all.rival.query("chat")).holders).toHaveLength(1);
    second.source.close();
    await settle(second.response.text());
  });

  test("a multi-key lock holds every name, and losing one fails the client's stream", async () => {
    const { response, lease } = await turn({}, ["chat", "user"]);
    expect(lease.names).toEqual(["chat", "user"]);
    expect(lockKeys(all.store).sort()).toEqual(["lock:chat", "lock:user"]);
    await all.rival.forceRelease("user");
    expect(await failsWith("LOST", settle(response.text()))).toMatchObject({ lockName: "user" });
    await all.clock.advance(100);
  });

  test("the lease guards a database write while the body is streaming, but not after the next acquisition", async () => {
    const db = new DatabaseSync(":memory:");
    const store = database(db);
    const locks = createLocks(store);
    onTestFinished(() => locks.close().then(() => db.close()));
    const { readable, writable } = new TransformStream();
    let guard = "";
    const response = await respond(locks, "chat", (lease) => {
      guard = store.guard(lease);
      return new Response(readable);
    });
    expect(() => db.exec(guard)).not.toThrow();
    await writable.close();
    await response.text();
    await locks.request("chat", () => expect(() => db.exec(guard)).toThrow("constraint failed"));
  });
});

describe("invalid calls", () => {
  const ok = () => new Response();
  const untyped = respond as (...args: unknown[]) => Promise<Response>;

  test.for<[unknown[], RegExp]>([
    [["chat"], /"callback" must be a function/],
    [["chat", {}], /"callback" must be a function/],
    [["chat", ok, { drain: 0 }], /Options go before the callback: respond/],
    [["chat", null, ok], /"options" must be an object/],
    [["chat", { drian: 0 }, ok], /Unknown option "drian".*drain/],
    [["chat", { drain: "25h" }, ok], /"drain" must be a duration/],
    [["", ok], /lock name/],
  ])("%j is rejected before anything is sent", async ([args, message]) => {
    expect((await failsWith("OPTIONS", untyped(all.locks, ...args))).message).toMatch(message);
    expect(all.network.calls).toEqual([]);
  });

  test("the first argument must be locks that are still open", async () => {
    expect((await failsWith("OPTIONS", untyped("chat", ok))).message).toContain("respond()");
    await all.locks.close();
    await failsWith("CLOSED", respond(all.locks, "chat", ok));
  });

  test.for([undefined, "text", { body: "text" }])("a callback that returns %j is rejected", async (result) => {
    const error = await failsWith("OPTIONS", settle(untyped(all.locks, "chat", () => result)));
    expect(error.message).toContain("must be a Response");
  });
});

describe("a fetched response", () => {
  /** Only `fetch` can give a response these properties. */
  function fetched(body: string, headers: Record<string, string>, statusText = "OK"): Response {
    const properties = { url: { value: "https://example.com/" }, statusText: { value: statusText } };
    return Object.defineProperties(new Response(body, { status: 201, headers }), properties);
  }

  test.for(["gzip", "deflate", "br", "zstd"])("loses Content-Encoding: %s if its body is empty", async (encoding) => {
    const original = fetched("", { "content-encoding": encoding });
    Object.defineProperty(original, "body", { value: new ReadableStream({ start: (body) => body.close() }) });

    const response = await settle(respond(all.locks, "chat", () => original));

    expect([response.headers.get("content-encoding"), await response.text()]).toEqual([null, ""]);
  });

  test.for(["成功", "Cr\ufffd\ufffd"])("is passed on although its reason phrase is %s", async (phrase) => {
    const response = await settle(respond(all.locks, "chat", () => fetched("ok", { etag: "1" }, phrase)));

    expect([response.status, response.headers.get("etag"), await response.text()]).toEqual([201, "1", "ok"]);
  });
});

test.for([
  ["no headers", undefined],
  ["a plain object", { etag: "1" }],
  ["an array", [["etag", "1"]]],
  ["a Map", new Map([["etag", "1"]])],
] as const)("a test's stub of a response is passed on with %s", async ([, headers]) => {
  const stub = { ok: true, status: 201, headers, body: new Response("ok").body };

  const response = await settle(respond(all.locks, "chat", () => stub as unknown as Response));

  expect([response.status, await settle(response.text())]).toEqual([201, "ok"]);
  expect(response.headers.get("etag")).toBe(headers ? "1" : null);
});
