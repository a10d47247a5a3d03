// The script behind list() uses no key, but some servers require one and others reject it.
import { Redis } from "ioredis";
import { expect, inject, onTestFinished, test } from "vitest";
import { ioredis } from "../../../../adapters/ioredis.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { failsWith } from "../../../support/outcome.ts";
import { sendOnce } from "../../../support/redis/resp.ts";
import { CLIENTS, tcpClient } from "../../../support/redis/tcp-clients.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { listLockNames } from "../../../support/stores/store.ts";

const SCRIPT_WITHOUT_KEYS = /\r\neval(sha)?\r\n\$\d+\r\n[^\r]*\r\n\$1\r\n0\r\n/i;

function locksAt(url: string, prefix: string): Locks {
  const client = new Redis(url);
  onTestFinished(() => client.disconnect());
  return createLocks(ioredis(client), { prefix });
}

test.each(CLIENTS)("%s stays connected to a proxy that drops scripts without keys, as twemproxy does", async (kind) => {
  const server = await startRedis();
  onTestFinished(server.stop);
  const proxy = await startTcpProxy(server.port, server.host, (bytes) => {
    if (SCRIPT_WITHOUT_KEYS.test(`${bytes}`)) proxy.cut();
  });
  onTestFinished(proxy.close);
  const client = await tcpClient(kind, proxy.url);
  onTestFinished(client.close);
  const locks = createLocks(client.transport);

  expect(await locks.request("job", () => listLockNames(locks))).toEqual(["job"]);

  await sendOnce(server.url, "ACL", "SETUSER", "default", "-scan");
  await failsWith("BACKEND", listLockNames(locks));
  expect(proxy.accepted).toBe(1);
});

test("list() works if the user's key patterns do not match the bare prefix", async () => {
  const server = await startRedis();
  onTestFinished(server.stop);
  await sendOnce(server.url, "ACL", "SETUSER", "app", "on", ">secret", "+@all", "&*", "~*lock:orders:*");
  const locks = locksAt(`redis://app:secret@${server.host}:${server.port}`, "lock:");

  expect(await locks.request("orders:1", () => listLockNames(locks))).toEqual(["orders:1"]);
});

test("list() works on a single connection to each node of a Cluster", async () => {
  const prefix = `${inject("redisPrefix")}list-keys:`;
  const nodes = inject("clusterNodes").map(({ host, port }) => locksAt(`redis://${host}:${port}`, prefix));

  expect(await Promise.all(nodes.map(listLockNames))).toEqual(nodes.map(() => []));
});
