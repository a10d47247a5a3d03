import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { Cluster, Redis } from "ioredis";
import { createClient, createClientPool, createCluster } from "redis";
import { afterAll, describe, expect, inject, onTestFinished, type TestContext, test } from "vitest";
import { command } from "../../../../adapters/command.ts";
import { ioredis } from "../../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import { upstash } from "../../../../adapters/upstash.ts";
import { createLocks } from "../../../../src/index.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { expectBackendError } from "../../../support/outcome.ts";
import { sendOnce } from "../../../support/redis/resp.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { startReplicatedPair } from "../../../support/servers/redis-replica.ts";
import { CLIENTS, KINDS, type Kind } from "./clients.ts";

const replicas = 1;
const lazy = { lazyConnect: true };

test.each<[string, () => unknown]>([
  ["an ioredis Cluster", () => ioredis(new Cluster([], lazy), { replicas })],
  ['a Cluster and "all"', () => ioredis(new Cluster([], lazy), { replicas: "all" })],
  ["a node-redis cluster", () => nodeRedis(createCluster({ rootNodes: [] }), { replicas })],
  ["a node-redis pool", () => nodeRedis(createClientPool(), { replicas })],
  ["command()", () => command(async () => null, { replicas } as object)],
  ["upstash()", () => upstash({ url: "https://shop.invalid", token: "token", replicas } as never)],
  ["a string", () => ioredis(new Redis(lazy), { replicas: "1" as never })],
  ["NaN", () => ioredis(new Redis(lazy), { replicas: Number.NaN })],
  ["a negative number", () => nodeRedis(createClient(), { replicas: -1 })],
])("the adapter rejects the option with %s", (_, create) => {
  expect(create).toThrow(/"replicas" (needs .* Use |is not supported. Use |must be a whole number)/);
});

/** These locks wait forever, so a test only ends if its error is not retried. */
async function locksAt(url: string, kind: Kind = "ioredis 6") {
  const client = await CLIENTS[kind](url);
  const locks = createLocks(client.adapter(), { wait: Infinity, prefix: inject("redisPrefix") });
  onTestFinished(async () => {
    await client.close();
    await locks.close({ grace: 0 });
  });
  return locks;
}

test.each<[string, Kind, string[]]>([
  ["has no WAIT", "ioredis 6", ["--rename-command", "WAIT", ""]],
  ["denies WAIT", "node-redis 6", ["--user", "default", "on", "nopass", "~*", "&*", "+@all", "-wait"]],
  ["denies PUBLISH", "ioredis 6", ["--user", "default", "on", "nopass", "~*", "resetchannels", "+@all"]],
])("a server that %s is rejected before anything is written", async (_, kind, args) => {
  const server = await startRedis({ args });
  onTestFinished(server.stop);
  const locks = await locksAt(server.url, kind);
  await expectBackendError(locks.acquire("x"), /needs HELLO, PUBLISH and WAIT/, /\+wait \+publish/);
  expect(await sendOnce(server.url, "DBSIZE")).toBe("0");
});

test("a Cluster node is rejected", async () => {
  const [node] = inject("clusterNodes");
  const locks = await locksAt(`redis://${node?.host}:${node?.port}`);
  await expectBackendError(locks.acquire("x"), /cluster mode/, /single primary/);
});

test.each(KINDS)("%s: a writable replica is rejected before anything is written", async (kind) => {
  const { replica, stop } = await startReplicatedPair();
  onTestFinished(stop);
  await sendOnce(replica.url, "CONFIG", "SET", "replica-read-only", "no");
  const locks = await locksAt(replica.url, kind);

  await expectBackendError(
    locks.tryAcquire("x", { commandTimeout: "30s" }),
    /READONLY this server is a replica/,
    /primary/,
  );

  expect(await sendOnce(replica.url, "DBSIZE")).toBe("0");
});

/** A proxy that sends each command over the one of two connections that `pick` chooses. */
async function startPoolingProxy(port: number, pick: (turn: number) => number): Promise<string> {
  const proxy = createServer(async (socket) => {
    const pool = [0, 1].map(() => connect(port, "127.0.0.1").on("error", () => {}));
    // Counted per client, because another client's command could otherwise put two HELLOs on one connection.
    let turn = 0;
    try {
      for await (const bytes of socket)
        for (const request of `${bytes}`.split(/(?<=\r\n)(?=\*\d+\r\n)/)) {
          const upstream = pool[pick(turn++) % 2]!;
          upstream.write(request);
          socket.write((await once(upstream, "data"))[0]);
        }
    } catch {
      // The client has dropped its connection.
    }
    for (const upstream of pool) upstream.destroy();
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());
  return `redis://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

test("a proxy that pools connections is rejected, even if it only switches them later", async () => {
  const { primary, stop } = await startReplicatedPair();
  onTestFinished(stop);
  const rotating = await locksAt(await startPoolingProxy(primary.port, (turn) => turn), "ioredis 5");
  await expectBackendError(rotating.acquire("x"), /proxy .* different connection/, /Connect directly/);
  expect(await sendOnce(primary.url, "DBSIZE")).toBe("0");

  let current = 0;
  const sticky = await locksAt(await startPoolingProxy(primary.port, () => current), "ioredis 5");
  await sticky.request("x", () => {});
  current++;
  await expectBackendError(sticky.acquire("x"), /proxy .* different connection/, /Connect directly/);
});

test("a password that was removed stops locks, although the application's connection still works", async () => {
  const server = await startRedis({ args: ["--user", "shop", "on", ">old-secret", "~*", "&*", "+@all"] });
  onTestFinished(server.stop);
  const locks = await locksAt(server.url.replace("//", "//shop:old-secret@"));
  await locks.query("x");
  await sendOnce(server.url, "ACL", "SETUSER", "shop", ">new-secret", "<old-secret");
  await expectBackendError(locks.acquire("x"), /WRONGPASS/, /password/);
  expect(await locks.query("x")).toMatchObject({ held: false });
});

// The replicas option sends locks over a duplicate of the client, which must use the same database.

const IOREDIS: Kind[] = ["ioredis 5", "ioredis 6"];
const FIND_DATABASE = `
  for index = 0, 15 do
    redis.call('SELECT', index)
    if redis.call('EXISTS', KEYS[1]) == 1 then return index end
  end`;

const { primary, stop } = await startReplicatedPair();
afterAll(stop);

interface Setup {
  /** The ACL rules that the client's user has after `+@all`. */
  rules?: string[];
  /** The database in the client's URL. */
  database?: number;
}

async function setUp({ onTestFinished }: TestContext, kind: Kind, { rules = [], database = 0 }: Setup) {
  const name = randomUUID();
  await sendOnce(primary.url, "ACL", "SETUSER", name, "on", ">secret", "~*", "&*", "+@all", ...rules);
  const proxy = await startTcpProxy(primary.port);
  const client = await CLIENTS[kind](`redis://${name}:secret@127.0.0.1:${proxy.port}/${database}`);
  const locks = createLocks(client.adapter(), { ttl: "5m", wait: "30s" });
  onTestFinished(async () => {
    await locks.close();
    await client.close();
    await proxy.close();
  });

  /** Acquires a lock, and resolves to the database that has its key. */
  async function findUsedDatabase(): Promise<string> {
    await locks.acquire(name);
    return sendOnce(primary.url, "EVAL", FIND_DATABASE, "1", `lock:${name}`);
  }
  return { client, user: name, proxy, findUsedDatabase };
}

describe.concurrent.for(Object.keys(CLIENTS) as Kind[])("%s", (kind) => {
  test("locks follow a select() back to database 0", async (context) => {
    const { client, findUsedDatabase } = await setUp(context, kind, { database: 2 });

    await client.select(0);

    context.expect(await findUsedDatabase()).toBe("0");
  });

  test("locks follow a select() if the connection drops during CLIENT INFO", async (context) => {
    const { client, proxy, findUsedDatabase } = await setUp(context, kind, {});
    await client.select(3);

    proxy.resetOnUse();

    context.expect(await findUsedDatabase()).toBe("3");
  });

  test("locks fail if they may no longer select the client's database", async (context) => {
    const { client, user, findUsedDatabase } = await setUp(context, kind, {});
    await client.select(3);

    await sendOnce(primary.url, "ACL", "SETUSER", user, "-select");

    await context.expect(findUsedDatabase()).rejects.toThrow(/NOPERM.*select/);
  });

  test("locks stay in the URL's database without CLIENT INFO", async (context) => {
    const { findUsedDatabase } = await setUp(context, kind, { database: 2, rules: ["-client|info"] });

    context.expect(await findUsedDatabase()).toBe("2");
  });

  test("locks work in database 0 without CLIENT INFO and SELECT", async (context) => {
    const { findUsedDatabase } = await setUp(context, kind, { rules: ["-client|info", "-select"] });

    context.expect(await findUsedDatabase()).toBe("0");
  });
});

describe.concurrent.for(IOREDIS)("%s without CLIENT INFO", (kind) => {
  test("locks follow a select()", async (context) => {
    const { client, findUsedDatabase } = await setUp(context, kind, { rules: ["-client|info"] });

    await client.select(3);

    context.expect(await findUsedDatabase()).toBe("3");
  });

  test("locks ignore a select() that Redis has refused", async (context) => {
    const { client, findUsedDatabase } = await setUp(context, kind, { rules: ["-client|info", "-select"] });

    await context.expect(client.select(3)).rejects.toThrow("NOPERM");

    context.expect(await findUsedDatabase()).toBe("0");
  });
});
