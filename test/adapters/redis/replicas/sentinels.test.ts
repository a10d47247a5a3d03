import { Redis, type RedisOptions } from "ioredis";
import { describe, type TestContext, test } from "vitest";
import { ioredis } from "../../../../adapters/ioredis.ts";
import { createLocks } from "../../../../src/index.ts";
import { CLIENTS, type Client } from "../../../support/failover/lockers.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { expectBackendError } from "../../../support/outcome.ts";
import { sendOnce } from "../../../support/redis/resp.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { startSentinel } from "../../../support/servers/redis-sentinel.ts";
import { until } from "../../../support/until.ts";
import { KINDS } from "./clients.ts";

/** A client that lists only the first Sentinel, and discovers the others. */
async function setUp({ onTestFinished }: TestContext, kind: Client, count: number) {
  const primary = await startRedis();
  const sentinels = await Promise.all(Array.from({ length: count }, () => startSentinel(primary)));
  const listed = sentinels[0]!;
  // Clients ignore a Sentinel that the listed one has heard of, but has not connected to yet.
  const isKnown = async () =>
    (await sendOnce(listed.url, "INFO", "sentinel")).includes(`sentinels=${count}`) &&
    !(await sendOnce(listed.url, "SENTINEL", "SENTINELS", "it")).includes("disconnected");
  await until(isKnown, "the Sentinels did not find each other");
  const { transport, close } = await CLIENTS[kind](listed.port, "all");
  const locks = createLocks(transport, { commandTimeout: "30s" });
  onTestFinished(async () => {
    await locks.close({ grace: 0 });
    await close();
    await Promise.all([primary, ...sentinels].map((server) => server.stop()));
  });
  return { primary, listed, sentinels, transport, locks };
}

describe.concurrent.each(KINDS.filter((kind): kind is Client => kind in CLIENTS))("%s", (kind) => {
  test.for([1, 2])("locks and pub/sub work while the first of %i Sentinels hangs", async (count, context) => {
    const { primary, listed, transport, locks } = await setUp(context, kind, count);
    await listed.kill("SIGSTOP");
    const received: string[] = [];
    const [lease, stop] = await Promise.all([
      locks.tryAcquire("x"),
      transport.wakeups?.listen("news", (message) => received.push(message)),
    ]);
    context.expect(lease).toMatchObject({ held: true });
    await sendOnce(primary.url, "PUBLISH", "news", "hello");
    await context.expect.poll(() => received).toEqual(["hello"]);
    stop?.();
  });
});

// Not concurrent, because loading another client can block the process for longer than a Sentinel has to respond.
test("ioredis asks a discovered Sentinel, so locks move on while the client is on the old primary", async (context) => {
  const { listed, sentinels, locks } = await setUp(context, "ioredis 6", 2);
  const next = await startRedis();
  context.onTestFinished(next.stop);
  await listed.kill("SIGKILL");
  await sendOnce(sentinels[1]!.url, "SENTINEL", "REMOVE", "it");
  await sendOnce(sentinels[1]!.url, "SENTINEL", "MONITOR", "it", next.host, `${next.port}`, "1");
  await locks.acquire("x");
  context.expect(await sendOnce(next.url, "EXISTS", "lock:x")).toBe("1");
});

/** An ioredis client that has not connected yet, and that reaches its only Sentinel through a proxy. */
async function setUpUnconnected({ onTestFinished }: TestContext, options?: RedisOptions) {
  const primary = await startRedis();
  const sentinel = await startSentinel(primary);
  const proxy = await startTcpProxy(sentinel.port);
  const sentinels = [{ host: "127.0.0.1", port: proxy.port }];
  const client = new Redis({ name: "it", sentinels, lazyConnect: true, ...options }).on("error", () => {});
  const events: string[] = [];
  const locks = createLocks(ioredis(client, { replicas: "all" }), {
    commandTimeout: "30s",
    onEvent: ({ type }) => void events.push(type),
  });
  onTestFinished(async () => {
    // Disconnect first, or `close()` would keep trying to clean up through a Sentinel that is down.
    client.disconnect();
    await locks.close({ grace: 0 });
    await Promise.all([proxy.close(), primary.stop(), sentinel.stop()]);
  });
  return { primary, proxy, locks, events };
}

describe("ioredis without a connection", () => {
  test("a call says that the Sentinels are unreachable", async (context) => {
    const { proxy, locks } = await setUpUnconnected(context);

    await proxy.refuse();

    await expectBackendError(locks.tryAcquire("x"), /All sentinels are unreachable/, /Redis is running/);
  });

  test("a waiter acquires the lock once a Sentinel is back", async (context) => {
    const { proxy, locks, events } = await setUpUnconnected(context);
    await proxy.refuse();
    const call = locks.acquire("x", { wait: "1m" });
    await context.expect.poll(() => events).toContain("failed");

    await proxy.listen();

    context.expect(await call).toMatchObject({ held: true });
  });

  test("a refused SELECT fails the call instead of using database 0", async (context) => {
    const { primary, locks } = await setUpUnconnected(context, { db: 2 });
    await sendOnce(primary.url, "ACL", "SETUSER", "default", "-select");

    await context.expect(locks.acquire("x", { wait: "1m" })).rejects.toThrow(/NOPERM.*select/);

    context.expect(await sendOnce(primary.url, "DBSIZE")).toBe("0");
  });
});
