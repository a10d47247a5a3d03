// How the adapter follows an ioredis client's database and primary. connection-faults/handshakes has the faults of every client.
import { once } from "node:events";
import { setImmediate } from "node:timers/promises";
import { Redis, type RedisOptions } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { createClient } from "redis";
import { describe, expect, onTestFinished, test } from "vitest";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { RELEASE } from "../../../../src/protocol/lock-scripts.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { outcome } from "../../../support/outcome.ts";
import { RESPOND_WITH_BUSY, sendOnce } from "../../../support/redis/resp.ts";
import { startRedis } from "../../../support/servers/redis.ts";

/** Starts a Redis that has the lock "job" in database 2. */
async function startServer(): Promise<string> {
  const { url, stop } = await startRedis({ args: ["--lua-time-limit", "10"] });
  onTestFinished(stop);
  await sendOnce(url, "EVAL", "redis.call('SELECT', 2) redis.call('SET', 'lock:job', 'other', 'PX', 600000)", "0");
  return url;
}

function createLocksOn(redis: Redis): Locks {
  const locks = createLocks(ioredis(redis), { ttl: "5m", commandTimeout: "30s" });
  onTestFinished(() => locks.close().finally(() => redis.disconnect()));
  return locks;
}

async function reconnectUntilRefused(redis: Redis): Promise<void> {
  redis.on("error", () => {}).disconnect(true);
  await once(redis, "error");
}

async function duringSlowScript(url: string, work: () => Promise<unknown>): Promise<void> {
  const script = sendOnce(url, "EVAL", "while true do end", "0").catch(() => {});
  await expect.poll(() => sendOnce(url, "PING").catch(String)).toContain("BUSY");

  await work().finally(() => sendOnce(url, "SCRIPT", "KILL"));
  await script;
}

describe.for([
  { version: 5, Client: Redis5 as unknown as typeof Redis },
  { version: 6, Client: Redis },
])("ioredis $version", ({ Client }) => {
  test("names the slow script that keeps it from reconnecting", async () => {
    const url = await startServer();
    const redis = new Client(`${url}/2`, { retryStrategy: () => 20, maxRetriesPerRequest: null });
    const locks = createLocksOn(redis).withOptions({ commandTimeout: 200 });
    await redis.ping();

    await duringSlowScript(url, async () => {
      await reconnectUntilRefused(redis);
      await expect.poll(() => locks.query("job").catch(String), { timeout: 15_000 }).toContain("BUSY");
    });
  });

  test("keeps its connection if the application's own select() is refused", async () => {
    const url = await startServer();
    const redis = new Client(`${url}/2`, { retryStrategy: null });
    const locks = createLocksOn(redis);
    await redis.ping();

    await duringSlowScript(url, () => expect(redis.select(5)).rejects.toThrow("BUSY"));

    expect(await locks.tryAcquire("job")).toBeNull();
  });

  test("stays in a database that the application has selected with a raw command", async () => {
    const redis = new Client(`${await startServer()}/5`);
    await redis.ping();
    await redis.call("SELECT", 2);

    expect(await createLocksOn(redis).tryAcquire("job")).toBeNull();
  });

  test.for([
    { database: 99, rule: "+select" },
    { database: 2, rule: "-select" },
  ])(
    "fails its calls if it cannot select $database with $rule, and keeps the connection",
    async ({ database, rule }) => {
      const url = await startServer();
      await sendOnce(url, "ACL", "SETUSER", "default", rule);
      const redis = new Client(`${url}/${database}`, { enableReadyCheck: false }).on("error", () => {});
      const locks = createLocksOn(redis);

      await expect(locks.acquire("job", { wait: Infinity })).rejects.toThrow(/could not select.*\+select/);
      await expect(ioredis(redis).set("later", "token", { nx: true, px: 60_000 })).rejects.toThrow("could not select");

      await expect.poll(() => redis.keys("lock:*")).toEqual([]);
      expect(await redis.exists("later")).toBe(0);
    },
  );

  test("works again on a connection that may select its database", async () => {
    const url = await startServer();
    await sendOnce(url, "ACL", "SETUSER", "default", "-select");
    const redis = new Client(`${url}/2`).on("error", () => {});
    const locks = createLocksOn(redis);
    await redis.ping();

    await sendOnce(url, "ACL", "SETUSER", "default", "+select");
    redis.disconnect(true);
    await once(redis, "reconnecting");

    expect(await locks.tryAcquire("job")).toBeNull();
  });
});

test("ioredis 5 follows a select() if it starts to reconnect before an automatic pipeline is sent", async () => {
  const redis = new Redis5(await startServer(), { enableAutoPipelining: true, retryStrategy: () => 600_000 });
  const locks = createLocksOn(redis as unknown as Redis);
  await redis.select(2);
  redis.disconnect(true);
  await once(redis, "reconnecting");

  const reconnected = setImmediate().then(() => redis.connect());
  const [lease] = await Promise.all([locks.tryAcquire("job"), reconnected]);

  expect(lease).toBeNull();
});

test("a release that ioredis 5 has sent to the URL's database is repeated in the selected one", async () => {
  const redis = new Redis5(await startServer(), { enableAutoPipelining: true, retryStrategy: () => 600_000 });
  await redis.select(2);
  const lease = await createLocksOn(redis as unknown as Redis).acquire("mine");
  redis.disconnect(true);
  await once(redis, "reconnecting");

  const reconnected = setImmediate().then(() => redis.connect());
  const [wasHeld] = await Promise.all([lease.release(), reconnected]);

  expect(wasHeld).toBe(true);
  expect(await redis.exists("lock:mine")).toBe(0);
});

test("a release that node-redis sends behind a refused SELECT reports no loss", async () => {
  const url = await startServer();
  const holder = await createLocksOn(new Redis(`${url}/2`)).acquire("mine");
  const proxy = await startTcpProxy(Number(new URL(url).port));
  onTestFinished(proxy.close);
  proxy.rewriteOnce(/\*2\r\n\$6\r\nSELECT\r\n\$1\r\n2\r\n/, RESPOND_WITH_BUSY);
  const client = createClient({ url: `${proxy.url}/2`, socket: { reconnectStrategy: false } }).on("error", () => {});
  await using locks = createLocks(nodeRedis(client), { onEvent() {} });

  client.connect().catch(() => {});

  await expect(locks.restore(holder.handOver()).release()).rejects.toMatchObject({ code: "BACKEND" });
});

test("the adapter does not hide that ioredis 5 may no longer restore a select()", async () => {
  const url = await startServer();
  const redis = new Redis5(url);
  createLocksOn(redis as unknown as Redis);
  await redis.select(2);
  await sendOnce(url, "ACL", "SETUSER", "default", "-select");

  redis.disconnect(true);

  // Vitest ignores an unhandled rejection while it has another listener.
  const [refusal] = await once(process, "unhandledRejection", { signal: AbortSignal.timeout(20_000) });
  expect(refusal.message).toContain("NOPERM");
});

test("ioredis 5 grants no lock in the URL's database if Redis refuses to restore a select(0)", async () => {
  const url = await startServer();
  await sendOnce(url, "SET", "lock:job", "other", "PX", "600000");
  const proxy = await startTcpProxy(Number(new URL(url).port));
  onTestFinished(proxy.close);
  const redis = new Redis5(`${proxy.url}/3`, { retryStrategy: () => 20 });
  const locks = createLocksOn(redis as unknown as Redis);
  await redis.ping();
  await redis.select(0);

  proxy.rewriteOnce(/\*2\r\n\$6\r\nselect\r\n\$1\r\n0\r\n/, RESPOND_WITH_BUSY);
  proxy.cut();
  await once(redis, "ready");
  const { value: lease } = await outcome(locks.tryAcquire("job", { fence: false }));

  expect(lease).toBeFalsy();
});

test("ioredis 5 follows a select() that it resends after a timeout, and that Redis then refuses", async () => {
  const proxy = await startTcpProxy(Number(new URL(await startServer()).port));
  onTestFinished(proxy.close);
  const options = { commandTimeout: 1000, enableReadyCheck: false, disableClientInfo: true };
  const redis = new Redis5(proxy.url, { ...options, retryStrategy: () => 600_000 }).on("error", () => {});
  const locks = createLocksOn(redis as unknown as Redis);
  await redis.select(2);

  redis.disconnect(true);
  await once(redis, "reconnecting");
  proxy.blackhole(true, "replies");
  await redis.connect();
  const timedOut = redis.ping().catch(() => {});
  proxy.cut();
  await timedOut;

  proxy.blackhole(false);
  proxy.rewriteOnce(/\*2\r\n\$6\r\nselect\r\n\$1\r\n2\r\n/, RESPOND_WITH_BUSY);
  const [lease] = await Promise.all([locks.tryAcquire("job"), redis.connect()]);

  expect(lease).toBeNull();
});

test("ioredis 6 can return to the URL's database during a reconnection", async () => {
  const redis = new Redis(`${await startServer()}/2`);
  await redis.ping();
  await redis.select(5);

  redis.disconnect(true);
  await once(redis, "connecting");
  void redis.select(2);

  expect(await createLocksOn(redis).tryAcquire("job")).toBeNull();
});

test("a request that waits for ioredis 5 to restore its database is not sent after its release", async () => {
  const redis = new Redis5(await startServer());
  onTestFinished(() => redis.disconnect());
  const transport = ioredis(redis);
  await redis.select(2);

  redis.disconnect(true);
  await once(redis, "connecting");
  const acquired = transport.set("lock:free", "token", { nx: true, px: 60_000 }).catch(() => {});
  await once(redis, "ready");
  await Promise.all([acquired, transport.eval(RELEASE, ["lock:free"], ["token", "0", "", ""])]);

  expect(await redis.exists("lock:free")).toBe(0);
});

test("an adapter for each request wraps select() only once", () => {
  const redis = new Redis({ lazyConnect: true });
  ioredis(redis);
  const { select } = redis;

  ioredis(new Proxy(redis, {}));

  expect(redis.select).toBe(select);
});

/** Fails over behind one address, where the open connection stays with the old primary. */
async function failOver(oldPrimary: "dead" | "demoted", options: RedisOptions): Promise<Locks> {
  const servers = await Promise.all([startRedis(), startRedis()]);
  const [old, promoted] = servers;
  const proxy = await startTcpProxy(old.port);
  const redis = new Redis(proxy.url, options).on("error", () => {});
  const locks = createLocks(ioredis(redis, { wakeups: false }), { wait: "1m" });
  onTestFinished(async () => {
    redis.disconnect();
    await Promise.all([locks.close(), proxy.close(), ...servers.map((server) => server.stop())]);
  });
  await locks.request("x", () => {});
  proxy.point(promoted.port);
  if (oldPrimary === "dead") proxy.forget();
  else await sendOnce(old.url, "REPLICAOF", promoted.host, `${promoted.port}`);
  return locks.withOptions({ commandTimeout: "1s" });
}

test.for(["dead", "demoted"] as const)(
  "clientOptions leave a %s primary, and otherwise the error names them",
  async (state) => {
    expect(clientOptions.socketTimeout).toBeGreaterThan(5000); // longer than the command timeout
    const recovering = await failOver(state, { ...clientOptions, socketTimeout: state === "dead" ? 1000 : undefined });
    expect(await recovering.request("x", ({ held }) => held)).toBe(true);

    const stuck = await failOver(state, {});
    await expect(stuck.tryAcquire("x", state === "dead" ? {} : { commandTimeout: "1m" })).rejects.toThrow(
      "clientOptions",
    );
  },
);
