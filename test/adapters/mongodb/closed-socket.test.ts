// The driver waits forever for a socket to drain if it writes just after the server has closed that socket.
import { setImmediate as nextImmediate } from "node:timers/promises";
import { MongoClient } from "mongodb";
import mongoose from "mongoose";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { TIMEOUT } from "../../../adapters/mongodb/client.ts";
import { mongoClientOptions, mongodb } from "../../../adapters/mongodb.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { startTcpProxy, type TcpProxy } from "../../support/network/tcp-proxy.ts";
import { outcome } from "../../support/outcome.ts";
import { startMongo } from "../../support/servers/mongodb.ts";
import type { Connection } from "../../support/stores/store.ts";

// Without `waitQueueTimeoutMS`, a client that has lost its connection would also hang in `close`.
const OPTIONS = { ...mongoClientOptions, maxPoolSize: 1, waitQueueTimeoutMS: 5000 };

const server = await startMongo();
afterAll(() => server.stop());

const CLIENTS: Record<string, (url: string) => Promise<Connection>> = {
  async "the driver"(url) {
    const client = await MongoClient.connect(url, OPTIONS);
    return { transport: mongodb(client.db()), close: () => client.close() };
  },
  async Mongoose(url) {
    const connection = await mongoose.createConnection(url, OPTIONS).asPromise();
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
    await vi.advanceTimersByTimeAsync(TIMEOUT + OPTIONS.socketTimeoutMS + 10);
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
