// MongoDB is down when the application starts. Neither the driver nor Mongoose repeats its first connection attempt.
import { MongoClient } from "mongodb";
import mongoose from "mongoose";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { mongodb } from "../../../adapters/mongodb.ts";
import { createLocks, type Locks, type Transport } from "../../../src/index.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { failsWith, outcome } from "../../support/outcome.ts";
import { startMongo } from "../../support/servers/mongodb.ts";
import { until } from "../../support/until.ts";

const server = await startMongo();
afterAll(() => server.stop());

/** Replaces the driver's 30 seconds. */
const OPTIONS = { serverSelectionTimeoutMS: 1000 };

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
  const connection = mongoose.createConnection(toUrl(url), OPTIONS);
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
  const connection = mongoose.createConnection(url, OPTIONS);
  onTestFinished(() => connection.close());
  const result = locksOver(mongodb(connection)).request("job", () => "done");
  await outcome(connection.asPromise());

  await start();
  await until(() => connection.openUri(url, OPTIONS).then(Boolean, () => false), "Mongoose did not connect");

  expect(await result).toBe("done");
});

test("the driver locks again once a later connect() has succeeded", async () => {
  const { url, start } = await stoppedServer();
  const client = new MongoClient(url, OPTIONS);
  onTestFinished(() => client.close());
  const locks = locksOver(mongodb(client.db()));
  await expect(client.connect()).rejects.toThrow("ECONNREFUSED");

  await start();
  await until(() => client.connect().then(Boolean, () => false), "the driver did not connect");

  expect(await locks.request("job", () => "done")).toBe("done");
});
