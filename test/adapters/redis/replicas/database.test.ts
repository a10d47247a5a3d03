// The replicas option sends locks over a duplicate of the client, which must use the same database.
import { randomUUID } from "node:crypto";
import { afterAll, describe, type TestContext, test } from "vitest";
import { createLocks } from "../../../../src/index.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { sendOnce } from "../../../support/redis/resp.ts";
import { startReplicatedPair } from "../../../support/servers/redis-replica.ts";
import { CLIENTS, type Kind } from "./clients.ts";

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
