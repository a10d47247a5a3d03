// How the adapter uses the connections of the driver and Mongoose: their number, a late server, and a closed socket.
import { setImmediate as nextImmediate } from "node:timers/promises";
import { MongoClient } from "mongodb";
import mongoose from "mongoose";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { TIMEOUT } from "../../../adapters/mongodb/client.ts";
import { mongoClientOptions, mongodb } from "../../../adapters/mongodb.ts";
import { createLocks, type Locks, type Transport } from "../../../src/index.ts";
import { startTcpProxy, type TcpProxy } from "../../support/network/tcp-proxy.ts";
import { failsWith, outcome } from "../../support/outcome.ts";
import { startMongo } from "../../support/servers/mongodb.ts";
import type { Connection } from "../../support/stores/store.ts";
import { until } from "../../support/until.ts";
import { countSlots } from "./slots.ts";

const server = await startMongo();
afterAll(() => server.stop());

test.each([
  [{ maxPoolSize: 2 }, 16],
  [{ maxPoolSize: 0 }, 32],
  [{}, 32],
])("a client with %j gets %i commands at a time", async (options, slots) => {
  const client = new MongoClient(server.url, options);
  onTestFinished(() => client.close());
  const db = client.db();
  const transport = mongodb(db);

  expect(transport.connection).toBe("pool");
  expect(await countSlots(transport, db)).toBe(slots);
});

test("the slots follow the pool size of a Mongoose connection that is still connecting", async () => {
  const connection = mongoose.createConnection(server.url, { maxPoolSize: 2 });
  onTestFinished(() => connection.close());
  const transport = mongodb(connection);

  await connection.asPromise();
  expect(await countSlots(transport, connection.db!)).toBe(16);
});

test("a Mongoose connection that gets its URL later has the slots of a default pool", async () => {
  const connection = mongoose.createConnection();
  onTestFinished(() => connection.close());
  const transport = mongodb(connection);

  await connection.openUri(server.url, { maxPoolSize: 2 });
  expect(await countSlots(transport, connection.db!)).toBe(32);
});

// MongoDB is down when the application starts. Neither the driver nor Mongoose repeats its first connection attempt.

/** Replaces the driver's 30 seconds. */
const SHORT_SELECTION = { serverSelectionTimeoutMS: 1000 };

async function stoppedServer(): Promise<{ url: string; start(): Promise<void> }> {
  const proxy = await startTcpProxy(Number(new URL(server.url).port), "127.0.0.1");
  onTestFinished(proxy.close);
  await proxy.refuse();
  return { url: `mongodb://127.0.0.1:${proxy.port}/app`, start: proxy.listen };
}

function locksOver(transport: Transport): Locks {
  const locks = createLocks(transport, { prefix: `${crypto.randomUUID()}:`, wait: "1m" });
  onTestFinished(() => locks.close({ grace: 0 }));
  return locks;
}

test.each([
  ["refused the connection", (url: string) => url, /ECONNREFUSED/],
  ["had an invalid option", (url: string) => `${url}?unknown=1`, /not supported|unsupported/],
])("if Mongoose's first attempt %s, the error says that it is not repeated", async (_, toUrl, cause) => {
  const { url, start } = await stoppedServer();
  const connection = mongoose.createConnection(toUrl(url), SHORT_SELECTION);
  onTestFinished(() => connection.close());
  await outcome(connection.asPromise());
  await start();

  const { message } = await failsWith("BACKEND", locksOver(mongodb(connection)).tryAcquire("job"));

  expect(message).toMatch(cause);
  expect(message).toContain("await connection.asPromise()");
  expect(message).not.toContain("[object Object]");
});

test("a waiting call succeeds once the application has reopened its Mongoose connection", async () => {
  const { url, start } = await stoppedServer();
  const connection = mongoose.createConnection(url, SHORT_SELECTION);
  onTestFinished(() => connection.close());
  const result = locksOver(mongodb(connection)).request("job", () => "done");
  await outcome(connection.asPromise());

  await start();
  await until(() => connection.openUri(url, SHORT_SELECTION).then(Boolean, () => false), "Mongoose did not connect");

  expect(await result).toBe("done");
});

test("the driver locks again once a later connect() has succeeded", async () => {
  const { url, start } = await stoppedServer();
  const client = new MongoClient(url, SHORT_SELECTION);
  onTestFinished(() => client.close());
  const locks = locksOver(mongodb(client.db()));
  await expect(client.connect()).rejects.toThrow("ECONNREFUSED");

  await start();
  await until(() => client.connect().then(Boolean, () => false), "the driver did not connect");

  expect(await locks.request("job", () => "done")).toBe("done");
});

// The driver waits forever for a socket to drain if it writes just after the server has closed that socket.

// Without `waitQueueTimeoutMS`, a client that has lost its connection would also hang in `close`.
const ONE_CONNECTION = { ...mongoClientOptions, maxPoolSize: 1, waitQueueTimeoutMS: 5000 };

const CLIENTS: Record<string, (url: string) => Promise<Connection>> = {
  async "the driver"(url) {
    const client = await MongoClient.connect(url, ONE_CONNECTION);
    return { transport: mongodb(client.db()), close: () => client.close() };
  },
  async Mongoose(url) {
    const connection = await mongoose.createConnection(url, ONE_CONNECTION).asPromise();
    return { transport: mongodb(connection), close: () => connection.close() };
  },
};

/** Starts a call in the turn in which the client learns of the close, and skips the time for which that call hangs. */
async function callOnClosedSocket(locks: Locks, proxy: TcpProxy): Promise<void> {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  try {
    await nextImmediate();
    proxy.cut();
    await nextImmediate();
    void outcome(locks.query("job"));

    await nextImmediate();
    await vi.advanceTimersByTimeAsync(TIMEOUT + ONE_CONNECTION.socketTimeoutMS + 10);
  } finally {
    vi.useRealTimers();
  }
}

test.each(Object.entries(CLIENTS))("%s gets back a connection that closed as a command started", async (_, open) => {
  const proxy = await startTcpProxy(server.port, server.host);
  onTestFinished(proxy.close);
  const { transport, close } = await open(`mongodb://127.0.0.1:${proxy.port}/test`);
  onTestFinished(() => close());
  const locks = createLocks(transport);
  onTestFinished(() => locks.close());
  await locks.query("job");

  await callOnClosedSocket(locks, proxy);

  expect(await locks.request("job", { wait: "10s" }, () => "done")).toBe("done");
});
