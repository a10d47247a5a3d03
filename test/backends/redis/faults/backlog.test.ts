// Commands that are sent while a client connects.
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { createLocks } from "../../../../src/index.ts";
import { freePort } from "../../../support/free-port.ts";
import { noUnhandledRejections, outage } from "../../../support/outcome.ts";
import { startRedis } from "../../../support/redis-server.ts";
import { CLIENTS, tcpClient } from "../../../support/tcp-clients.ts";

noUnhandledRejections();

describe.concurrent.each(CLIENTS)("%s", (kind) => {
  test("single attempts wait for the connection for their whole commandTimeout", async ({ onTestFinished }) => {
    const port = await freePort();
    const client = await tcpClient(kind, `redis://127.0.0.1:${port}`);
    onTestFinished(client.close);
    const locks = createLocks(client.transport, { ttl: "2m", commandTimeout: "1m" });
    // The first command goes to the client, whose own timeout applies.
    void locks.query("first").catch(() => {});
    void locks.query("second").catch(() => {});
    const attempt = locks.request("job", { ifAvailable: true }, (lease) => lease?.held);
    await sleep(5500);
    const server = await startRedis({ port });
    onTestFinished(() => locks.close().finally(server.stop));
    expect(await attempt).toBe(true);
  });
});

test.each(CLIENTS)("%s: a call that was never sent says why, and needs no cleanup", async (kind) => {
  const client = await tcpClient(kind, `redis://127.0.0.1:${await freePort()}`);
  onTestFinished(client.close);
  const during: unknown[] = [];
  const first = createLocks(client.transport, { commandTimeout: 100 });
  await outage(first.query("first"), /did not respond/, /Redis is running/);
  const locks = createLocks(client.transport, { ttl: "200ms", onEvent: (event) => during.push(event.during) });
  await outage(locks.tryAcquire("job"), /the client is not connected/, /Redis is running/);
  await locks.close();
  expect(during).toEqual(["acquire"]);
});
