import { EventEmitter, once } from "node:events";
import { createServer, get, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { sampleFunction } from "../../support/docs/samples.ts";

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
  async function fetchStatus(): Promise<number | undefined> {
    const [response] = (await once(get({ port, agent: false }), "response")) as [IncomingMessage];
    response.resume();
    return response.statusCode;
  }

  const came = Promise.all(Array.from({ length: 20 }, fetchStatus));
  await expect.poll(async () => (await locks.query("report")).waiting, { interval: 5 }).toBe(19);
  const closeLocks = await sampleFunction("docs/production.md", "closeLocks", { locks, redis: { disconnect() {} } });
  const surroundings = { closeLocks, once, server, sleep, isStopping: false };
  const shutDown = await sampleFunction<() => Promise<void>>("docs/production.md", "shutDown", surroundings);
  const down = shutDown();
  await expect(fetchStatus()).rejects.toThrow("ECONNREFUSED");
  work.on("began", () => setImmediate(() => work.emit("may end")));
  work.emit("may end");
  expect(await came).toEqual(Array(20).fill(200));
  await down;
  await expect(locks.acquire("report")).rejects.toMatchObject({ code: "CLOSED" });
});
