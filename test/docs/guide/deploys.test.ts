import { EventEmitter, once } from "node:events";
import { Agent, createServer, get, type IncomingMessage, type RequestOptions, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { sampleFunction } from "../../support/docs/samples.ts";

async function loadShutdown(server: Server, locks: Locks): Promise<() => Promise<void>> {
  const closeLocks = await sampleFunction("docs/production.md", "closeLocks", { locks, redis: { disconnect() {} } });
  return sampleFunction("docs/production.md", "shutDown", { closeLocks, once, server, sleep, isStopping: false });
}

async function fetchStatus(options: RequestOptions): Promise<number | undefined> {
  const [response] = (await once(get({ host: "127.0.0.1", ...options }), "response")) as [IncomingMessage];
  response.resume();
  return response.statusCode;
}

test("the shutdown example in docs/production.md finishes twenty pending requests and refuses new ones", async () => {
  const locks = createLocks(memory());
  const work = new EventEmitter();
  const server = createServer(async (_request, response) => {
    const send = () => {
      work.emit("began");
      return once(work, "may end");
    };
    const sent = await locks.request("report", send).then(
      () => true,
      () => false,
    );
    response.writeHead(sent ? 200 : 503).end();
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const sendRequest = () => fetchStatus({ port, agent: false });

  const came = Promise.all(Array.from({ length: 20 }, sendRequest));
  await expect.poll(async () => (await locks.query("report")).waiting, { interval: 5 }).toBe(19);
  const shutDown = await loadShutdown(server, locks);
  const down = shutDown();
  await expect(sendRequest()).rejects.toThrow("ECONNREFUSED");
  work.on("began", () => setImmediate(() => work.emit("may end")));
  work.emit("may end");
  expect(await came).toEqual(Array(20).fill(200));
  await down;
  await expect(locks.acquire("report")).rejects.toMatchObject({ code: "CLOSED" });
});

test("the shutdown example closes a busy keep-alive connection, even if handlers send headers immediately", async () => {
  const locks = createLocks(memory());
  const holder = await locks.acquire("report");
  const server = createServer(async (_request, response) => {
    response.writeHead(200);
    await locks.request("report", () => {});
    response.end();
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  // Like a proxy with a backlog, this agent sends its next request as soon as the connection is free.
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  onTestFinished(() => agent.destroy());
  const outcomes = Promise.all([1, 2, 3].map(() => fetchStatus({ port, agent }).catch(({ code }) => code)));
  await expect.poll(async () => (await locks.query("report")).waiting, { interval: 5 }).toBe(1);

  const down = (await loadShutdown(server, locks))();
  await holder.release();

  expect(await outcomes).toEqual([200, 200, "ECONNREFUSED"]);
  await down;
});
