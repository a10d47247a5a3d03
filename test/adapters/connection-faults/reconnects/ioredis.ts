// How ioredis gets back to its server with `clientOptions`.
import type { Redis, RedisOptions } from "ioredis";
import { type TestContext, test } from "vitest";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import { createLocks } from "../../../../src/index.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { sendOnce } from "../../../support/redis/resp.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { startSentinel } from "../../../support/servers/redis-sentinel.ts";
import { ignore } from "../entries.ts";

/** By what factor a run shortens the client's durations. */
interface Speedup {
  delays: number;
  sentinelTimeout: number;
}

export function testReconnects(Client: typeof Redis, speedup: Speedup): void {
  function connect(
    { onTestFinished }: TestContext,
    address: Pick<RedisOptions, "host" | "port" | "name" | "sentinels">,
  ) {
    const redis = new Client({ ...clientOptions, ...address, lazyConnect: true }).on("error", ignore);
    const { retryStrategy, sentinelCommandTimeout } = redis.options;
    // Passes on the `this` that ioredis provides, because our strategy relies on it.
    redis.options.retryStrategy = function (this: unknown, attempts) {
      return Number(retryStrategy?.call(this, attempts)) / speedup.delays;
    };
    if (sentinelCommandTimeout) redis.options.sentinelCommandTimeout = sentinelCommandTimeout / speedup.sentinelTimeout;

    const locks = createLocks(ioredis(redis), { ttl: "5m" });
    onTestFinished(() => locks.close({ grace: 0 }).finally(() => redis.disconnect()));
    return { redis, locks };
  }

  /** Starts an outage while the client holds a lock. */
  async function startOutage(context: TestContext) {
    const server = await startRedis();
    context.onTestFinished(server.stop);
    const proxy = await startTcpProxy(server.port);
    context.onTestFinished(proxy.close);
    const { redis, locks } = connect(context, { host: "127.0.0.1", port: proxy.port });
    const lease = await locks.acquire("held");

    const delays: number[] = [];
    redis.on("reconnecting", (delay: number) => delays.push(delay * speedup.delays));
    const nextDelay = () => new Promise((resolve) => redis.once("reconnecting", resolve));
    await Promise.all([nextDelay(), proxy.refuse()]);

    /** Adds up the client's own delays, so that the result does not depend on the machine's speed. */
    async function endAfter(ms: number): Promise<void> {
      while (delays.reduce((sum, delay) => sum + delay) < ms) await nextDelay();
      await proxy.listen();
    }
    return { server, redis, locks, lease, delays, endAfter };
  }

  test("the client tries to reconnect every second of an outage", async (context) => {
    const { locks, delays, endAfter } = await startOutage(context);
    const [result] = await Promise.all([locks.request("new", { wait: "1m" }, () => "ran"), endAfter(18_000)]);

    context.expect(result).toBe("ran");
    context.expect(Math.max(...delays)).toBeLessThanOrEqual(1000);
  });

  test("clients do not reconnect in step", async (context) => {
    const outages = await Promise.all([startOutage(context), startOutage(context)]);
    await Promise.all(outages.map(({ endAfter }) => endAfter(1000)));

    const [first, second] = outages.map(({ delays }) => delays.slice(0, 3));
    context.expect(first).not.toEqual(second);
  });

  test("a release and quit() are delivered after an outage of a minute", async (context) => {
    const { server, redis, lease, endAfter } = await startOutage(context);
    // ioredis 5 only keeps its queue for 10 seconds, with or without our options.
    const outage = redis.options.protocol ? 60_000 : 8000;
    // The caller may give up before the outage ends, but its command stays in the client's queue.
    const released = lease.release().catch(ignore);
    await new Promise(setImmediate);
    const [reply] = await Promise.all([redis.quit().catch(String), endAfter(outage), released]);

    context.expect(reply).toBe("OK");
    context.expect(await sendOnce(server.url, "EXISTS", "lock:held")).toBe("0");
    await context.expect.poll(() => redis.status).toBe("end");
  });

  test("the client asks the next Sentinel if one is paused", async (context) => {
    const primary = await startRedis();
    const [paused, healthy] = await Promise.all([startSentinel(primary), startSentinel(primary)]);
    for (const server of [primary, paused, healthy]) context.onTestFinished(server.stop);
    await paused.kill("SIGSTOP");

    const sentinels = [paused, healthy].map(({ host, port }) => ({ host, port }));
    const { locks } = connect(context, { name: "it", sentinels });
    context.expect(await locks.request("new", { wait: "20s" }, () => "ran")).toBe("ran");
  });
}
