import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test, vi } from "vitest";
import { command, type Send } from "../../adapters/command.ts";
import { ioredis } from "../../adapters/ioredis.ts";
import { memory } from "../../adapters/memory.ts";
import { redisSubscriptions } from "../../adapters/redis/subscriptions.ts";
import { upstash } from "../../adapters/upstash.ts";
import { createLocks, type Locks, type LocksOptions, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { expectBackendError, failsWith, rejection } from "../support/outcome.ts";
import { type LockInspector, lockInspector } from "../support/redis/lock-inspector.ts";
import { decodeReply, type RespClient, replyText, respClient } from "../support/redis/resp.ts";
import { CLIENTS, type ClientKind, type TcpClient, tcpClient } from "../support/redis/tcp-clients.ts";
import { freePort } from "../support/servers/free-port.ts";
import { type RedisServer, startRedis } from "../support/servers/redis.ts";

describe("a server that rejects commands", () => {
  let server: RedisServer;
  let redis: RespClient;
  let keys: LockInspector;
  const clients: TcpClient[] = [];
  beforeAll(async () => {
    server = await startRedis();
    redis = respClient(server.url);
    keys = lockInspector(redis, "lock:");
  });
  afterAll(async () => {
    for (const client of clients) client.close();
    redis.close();
    await server.stop();
  });

  let count = 0;
  /** Alternates between the clients, because both pass on server errors in the same way. */
  async function locksAt(url: string, options?: LocksOptions): Promise<Locks> {
    const kind = CLIENTS[count++ % 2] as ClientKind;
    const client = await tcpClient(kind, url);
    clients.push(client);
    return createLocks(client.transport, options);
  }
  async function user(name: string, ...rules: string[]): Promise<string> {
    const all = ["on", ">pass-of-user", "~*", "&*", "+@all"];
    expect(replyText(await redis.send("ACL", "SETUSER", name, ...all, ...rules))).toBe("OK");
    return `redis://${name}:pass-of-user@${server.host}:${server.port}`;
  }

  /** Expects a transient error: a caller retries, and gets the lock once `end` has removed the cause. */
  async function passes(locks: Locks, says: RegExp, hint: RegExp, end: () => Promise<unknown>): Promise<void> {
    await expectBackendError(locks.acquire("x", { wait: "1m", maxAttempts: 2 }), says, hint);
    const waiting = locks.acquire("x", { wait: "1m", retry: () => 50 });
    await sleep(100);
    await end();
    expect(await (await waiting).release()).toBe(true);
  }

  test("retries READONLY until the replica is promoted", async () => {
    const replica = await startRedis({ args: ["--replicaof", server.host, String(server.port)] });
    const admin = respClient(replica.url);
    await passes(await locksAt(replica.url), /READONLY/, /primary/, () => admin.send("REPLICAOF", "NO", "ONE"));
    admin.close();
    clients.pop()?.close();
    await replica.stop();
  });

  test("retries NOREPLICAS until there are enough replicas", async () => {
    const demand = (replicas: string) => redis.send("CONFIG", "SET", "min-replicas-to-write", replicas);
    await demand("1");
    await passes(await locksAt(server.url), /NOREPLICAS/, /Check that the replicas are connected/, () =>
      demand("0"),
    ).finally(() => demand("0"));
  });

  test("retries MISCONF from a failing disk until saving is disabled", async () => {
    const dir = mkdtempSync(join(tmpdir(), "disk-"));
    // A server only rejects writes if automatic saving is enabled.
    const saving = await startRedis({ dir, args: ["--save", "3600 1000000", "--dbfilename", "x.rdb"] });
    // A directory in place of the dump file makes the save fail.
    mkdirSync(join(dir, "x.rdb"));
    const admin = respClient(saving.url);
    const locks = await locksAt(saving.url);
    const save = (rule: string) => admin.send("CONFIG", "SET", "save", rule);
    try {
      await admin.send("BGSAVE");
      const failed = async () =>
        replyText(await admin.send("INFO", "persistence")).includes("rdb_last_bgsave_status:err");
      await expect.poll(failed, { message: "the save did not fail", timeout: 20_000 }).toBe(true);
      await passes(locks, /MISCONF/, /Check the server's disk/, () => save(""));
    } finally {
      await save("");
      clients.pop()?.close();
      admin.close();
      await saving.stop();
      rmSync(dir, { recursive: true });
    }
  });

  test.each([true, false])("OOM fails an acquire immediately, but not extend or release", async (fence) => {
    const [held, lock] = [keys.fresh(), keys.fresh()];
    const locks = await locksAt(server.url, { fence });
    const lease = await locks.acquire(held.name);
    await redis.send("CONFIG", "SET", "maxmemory-policy", "noeviction");
    await redis.send("CONFIG", "SET", "maxmemory", "1");
    try {
      await expectBackendError(locks.acquire(lock.name), /OOM/, /maxmemory/);
      await lease.extend("1m");
      expect(await lease.verify()).toBe(true);
      expect((await locks.query(held.name)).held).toBe(true);
      expect(await lease.release()).toBe(true);
    } finally {
      await redis.send("CONFIG", "SET", "maxmemory", "0");
    }
    for (const each of [held, lock]) await keys.expectNothingLeft(each);
  });

  test.each([
    ["no scripts", ["-eval", "-evalsha"]],
    ["lock keys only", ["resetkeys", "~lock:*"]],
    ["no TIME in scripts", ["-time"]],
    ["no SET in scripts", ["-set"]],
  ])("an ACL that allows %s fails immediately, lists the permissions, and leaves no lock", async (what, rules) => {
    const lock = keys.fresh();
    const locks = await locksAt(await user(`user-${what.replaceAll(" ", "-")}`, ...rules), { wait: "1h" });
    const error = await expectBackendError(
      locks.acquire(lock.name),
      /NOPERM|can't run this command/,
      /Grant.* eval evalsha/,
    );
    expect(error.message).not.toContain("pass-of-user");
    await locks.close();
    await keys.expectNothingLeft(lock);
  });

  test("other data at the lock or record key fails immediately with WRONGTYPE, is not changed, and leaves no lock", async () => {
    const lock = keys.fresh();
    const locks = await locksAt(server.url);
    for (const key of [lock.key, `fence.7t5:${lock.key}`]) {
      await redis.send("LPUSH", key, "somebody's list");
      await expectBackendError(locks.acquire(lock.name, { wait: "1h" }), /WRONGTYPE/, /different lock name/);
      expect(await redis.send("LLEN", key)).toBe(1);
      await redis.send("DEL", key);
      expect(await keys.holder(lock)).toBeNull();
    }
  });
});

describe.each(CLIENTS)("%s", (kind) => {
  test("fails within the wait while Redis is down, and works once it is up", async () => {
    const port = await freePort();
    const client = await tcpClient(kind, `redis://127.0.0.1:${port}`);
    const locks = createLocks(client.transport, { commandTimeout: 300 });
    const error = await failsWith("BACKEND", locks.acquire("x", { wait: 300 }));
    expect(error.message).toMatch(/(did not respond within|ECONNREFUSED|connection).*Redis is running.* URL/i);
    await failsWith("BACKEND", locks.query("x"));

    const server = await startRedis({ port });
    expect(await locks.request("x", { wait: "1m", commandTimeout: "5s" }, () => "served")).toBe("served");
    await locks.close();
    client.close();
    await server.stop();
  });

  test("after a restart without data, the lease is lost and fencing tokens still increase", async () => {
    let server = await startRedis();
    const client = await tcpClient(kind, server.url);
    const locks = createLocks(client.transport, { ttl: "30s", wait: "1m" });
    const lease = await locks.acquire("x");
    await server.kill("SIGKILL");
    await server.stop();
    server = await startRedis({ port: server.port });
    // The client takes a while to reconnect.
    let held: boolean | undefined;
    while (held === undefined) held = await lease.verify().catch(() => undefined);
    expect(held).toBe(false);
    expect(lease.signal.reason).toMatchObject({ code: "LOST", reason: "deleted" });
    expect((await locks.acquire("x")).fence).toBeGreaterThan(lease.fence);
    client.close();
    await server.stop();
  });
});

test("when the REST server is down, the error reports the refused connection and what to check", async () => {
  const transport = upstash({ url: `http://127.0.0.1:${await freePort()}`, token: "secret-token" });
  // Closing waits this long for a cleanup that cannot succeed.
  await using locks = createLocks(transport, { commandTimeout: "2s" });
  const call = locks.acquire("x", { wait: "1m", maxAttempts: 1 });
  const error = await expectBackendError(call, /ECONNREFUSED/, /Redis is running.* URL/);
  expect(error.message).not.toContain("secret-token");
});

test("LOADING is reported by tryAcquire and retried by a call that waits", async () => {
  const dir = mkdtempSync(join(tmpdir(), "holdfast-loading-"));
  const port = await freePort();
  const redisOf = () => respClient(`redis://127.0.0.1:${port}`);
  const filled = await startRedis({ port, dir });
  const filler = redisOf();
  await filler.send("EVAL", "for i = 1, 20000 do redis.call('SET', 'k' .. i, string.rep('x', 100)) end", "0");
  await filler.send("SAVE");
  filler.close();
  await filled.stop();

  // Loading takes two seconds at least, unless the test ends the delay. The server replies every few keys.
  const slow = ["--key-load-delay", "100", "--loading-process-events-interval-bytes", "2048"];
  const starting = startRedis({ port, dir, args: slow });
  const redis = redisOf();
  const locks = createLocks(command(async (args) => decodeReply(await redis.send(...args))));
  for (;;) {
    const error = await failsWith("BACKEND", locks.tryAcquire("x"));
    if (error.message.includes("LOADING")) {
      expect(error.message).toMatch(/Try again later/);
      break;
    }
    expect(error.message).toContain("ECONNREFUSED");
    await sleep(5);
  }
  const waiting = locks.request("x", { wait: "1m" }, () => "served");
  await sleep(100);
  await redis.send("CONFIG", "SET", "key-load-delay", "0");
  expect(await waiting).toBe("served");
  redis.close();
  await (await starting).stop();
  rmSync(dir, { recursive: true });
});

/** Faults whose error messages could point the user to the wrong cause. */

const prefix = `${inject("redisPrefix")}causes:`;
const redis = new Redis(inject("redisUrl"));
afterAll(() => redis.disconnect());

function open(transport: Parameters<typeof createLocks>[0], options = {}): Locks {
  const locks = createLocks(transport, { prefix, wait: "1m", maxAttempts: 2, retry: () => 5, ...options });
  onTestFinished(() => locks.close());
  return locks;
}
const messageOf = async (call: Promise<unknown>) => ((await rejection(call)) as Error).message;

const WAITS: Record<string, (locks: Locks, name: string) => Promise<unknown>> = {
  "in the queue": (locks, name) => locks.request(name, () => {}),
  "by polling": (locks, name) => locks.request(name, { fair: false }, () => {}),
  "with a limit": (locks, name) => locks.request(name, { limit: 2 }, () => {}),
  "in singleFlight": (locks, name) => singleFlight(locks, name, { keep: "1m" }, () => {}),
  "on a quorum": (_, name) => open(quorum([ioredis(redis)], { maxTtl: 0, timeout: "1m" })).request(name, () => {}),
};

test.each(Object.entries(WAITS))("a wait %s reports a missing expiry only if the key has none", async (name, wait) => {
  const locks = open(ioredis(redis));
  onTestFinished(async () => void (await redis.del(prefix + name)));
  await redis.set(prefix + name, "Ann");
  expect(await messageOf(wait(locks, name))).toContain("has no expiry");
  expect(await redis.get(prefix + name)).toBe("Ann");
  await redis.pexpire(prefix + name, 60_000);
  expect(await messageOf(wait(locks, name))).not.toContain("expiry");
});

test.each(Object.entries(WAITS))("a timed-out wait %s has its caller in the stack trace", async (name, wait) => {
  await open(ioredis(redis)).acquire(name);
  async function theCaller(options: object): Promise<void> {
    await wait(open(ioredis(redis), options), name);
  }
  for (const options of [{}, { waitUntil: () => {} }])
    expect(await rejection(theCaller(options))).toMatchObject({
      code: "TIMEOUT",
      stack: expect.stringContaining("theCaller"),
    });
});

test.each<[string, Send]>([
  ["passes the array as the command name", (args) => redis.call(`${args}`)],
  ["drops the arguments", ([name = ""]) => redis.call(name)],
  ["has lost its client", (args) => Object(redis).client.send(args)],
  ["returns nothing", async () => {}],
  ["passes Bun's client a single array", () => Promise.reject(new Error("Arguments must be an array"))],
])("the error blames a send function that %s", async (_, send) => {
  expect(await messageOf(open(command(send), { commandTimeout: "1s" }).query("x"))).toContain(
    "Check the function passed to command()",
  );
});

test.each([6000, 60_000])("the error blames fake timers that jump by %i ms with memory()", async (ms) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const message = messageOf(createLocks(memory()).tryAcquire("x"));
  vi.advanceTimersByTime(ms);
  expect(await message).toContain("Advance fake timers with their Async functions");
});

test("a server that rejects TIME in scripts fails immediately, but works with fence: false", async () => {
  const real = ioredis(redis);
  // Redis rejects ROLE in scripts with the same message.
  const transport: Transport = {
    ...real,
    eval: (script, ...rest) => real.eval(script.replaceAll("'TIME'", "'ROLE'"), ...rest),
  };
  const locks = open(transport, { maxAttempts: Infinity, wait: "1h" });
  expect(await messageOf(locks.acquire("time"))).toMatch(/allow TIME in scripts.*fence: false/);
  const unfenced = open(transport, { maxAttempts: Infinity, fence: false });
  expect(await Promise.all([1, 2, 3].map((turn) => unfenced.request("time", () => turn)))).toEqual([1, 2, 3]);
});

test("passing an array of clients, as for redlock, gives an error that points to the adapter", () => {
  expect(() => createLocks([redis] as never)).toThrow(/ioredis\(client\).*holdfast\/quorum/);
});

test.each(["unsupported command 'subscribe'", "ERR unknown command 'subscribe'", "the connection was closed"])(
  "the error blames a proxy without SUBSCRIBE: %s",
  async (words) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { listen } = redisSubscriptions({}, () => {
      throw new Error(words);
    });
    const error = listen("channel", () => {}).catch((error) => error);
    await vi.advanceTimersByTimeAsync(6000);
    expect((await error).hint).toMatch(/proxy.*SUBSCRIBE.*wakeups: false/);
  },
);

test("the pub/sub connection sends no CLIENT command, which would hide a server's max clients error", async () => {
  const duplicate = vi.spyOn(redis, "duplicate");
  onTestFinished(() => duplicate.mockRestore());
  (await ioredis(redis).wakeups?.listen("holdfast:causes", () => {}))?.();
  expect(duplicate.mock.results[0]?.value.options).toMatchObject({
    disableClientInfo: true,
    maintNotifications: "disabled",
  });
});

test("the error message omits the script line that Valkey 9.1 appends", async () => {
  const words = "WRONGTYPE Operation against a key holding the wrong kind of value";
  const locks = open(command(() => Promise.reject(new Error(`${words} script: on @user_script:15.`))));
  expect(await messageOf(locks.query("x"))).toContain(`${words}. This key holds other data`);
});
