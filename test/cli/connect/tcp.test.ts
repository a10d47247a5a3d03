import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { readRedisServers } from "../../../cli/connect/redis-address.ts";
import type { Server } from "../../../cli/connect/servers.ts";
import { connectTcp } from "../../../cli/connect/tcp.ts";
import { createLocks } from "../../../src/index.ts";
import { outcome } from "../../support/outcome.ts";
import { ownRedis, startsProcesses } from "../support.ts";

startsProcesses();

/** A proxy that keeps a connection open after its client has ended it. `halfClosed` resolves to the first such one. */
async function startLingeringProxy(host: string, port: number) {
  const halfClosed = Promise.withResolvers<Socket>();
  const proxy = createServer({ allowHalfOpen: true }, (client) => {
    const upstream = connect(port, host);
    client.pipe(upstream, { end: false });
    upstream.on("data", (bytes) => client.write(bytes));
    upstream.on("close", () => client.destroy());
    client.on("close", () => upstream.destroy());
    client.on("end", () => halfClosed.resolve(client));
    for (const socket of [client, upstream]) socket.on("error", () => {});
    onTestFinished(() => void client.destroy());
  });
  onTestFinished(() => void proxy.close());
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  return { url: `redis://127.0.0.1:${(proxy.address() as AddressInfo).port}`, halfClosed: halfClosed.promise };
}

test("an attempt between a refused SELECT and the socket's close does not end the wait", async () => {
  const { host, port, client } = await ownRedis();
  const proxy = await startLingeringProxy(host, port);
  const connection = connectTcp(readRedisServers([`${proxy.url}/1`], {})[0] as Server, 5000);
  const locks = createLocks(connection.transport, { onEvent() {} });
  onTestFinished(() => locks.close().finally(connection.close));
  await connection.ready();

  await client.send("ACL", "SETUSER", "default", "-select");
  await client.send("CLIENT", "KILL", "TYPE", "normal");
  const refused = await proxy.halfClosed;
  const keysInDatabase0 = outcome(locks.request("it", { wait: "1m" }, () => client.send("DBSIZE")));
  await client.send("ACL", "SETUSER", "default", "+select");
  refused.destroy();

  expect(await keysInDatabase0).toEqual({ value: 0 });
});
