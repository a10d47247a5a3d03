import { Cluster, Redis } from "ioredis";
import { afterAll, beforeAll, describe, expect, inject, test, vi } from "vitest";
import { ioredis } from "../../adapters/ioredis.ts";
import { memory } from "../../adapters/memory.ts";
import { upstash } from "../../adapters/upstash.ts";
import { createLocks, type Locks, type Transport } from "../../src/index.ts";
import { FLIGHT_STORE as LEAVE, FLIGHT_QUERY as PEEK } from "../../src/protocol/flight-scripts.ts";
import { flightChannelOf } from "../../src/protocol/keys.ts";
import { quorum } from "../../src/quorum.ts";
import { deleteResult, singleFlight } from "../../src/single-flight.ts";
import { rejection } from "../support/outcome.ts";
import { type RespClient, respClient } from "../support/redis/resp.ts";
import { CLIENTS, tcpClient } from "../support/redis/tcp-clients.ts";
import { type RedisServer, startRedis } from "../support/servers/redis.ts";
import { type RestServer, startRestServer } from "../support/upstash/server.ts";

const prefix = `${inject("redisPrefix")}flight:`;
const KEEP = { keep: "1m" } as const;

test.each(["{", "}{", "{}a}", "a{b}c", "é🔒 \n"])(
  "works on a Cluster with any braces in the name: %j",
  async (name) => {
    const cluster = new Cluster(inject("clusterNodes") as never, { redisOptions: { lazyConnect: true } });
    try {
      const call = () => singleFlight(createLocks(ioredis(cluster), { prefix }), name, KEEP, () => performance.now());
      expect(await call()).toBe(await call());
    } finally {
      cluster.disconnect();
    }
  },
);

test("caches a large string, even with SCRIPT FLUSH before every script", async () => {
  const server = await startRedis();
  const redis = new Redis(server.url);
  try {
    const transport = ioredis(redis);
    const flushed: Transport = {
      ...transport,
      eval: async (...args) => {
        await redis.call("SCRIPT", "FLUSH");
        return transport.eval(...args);
      },
    };
    const large = "é🔒\n".repeat(20_000);
    const call = (compute: () => string) => singleFlight(createLocks(flushed, { prefix }), "large", KEEP, compute);
    expect(await call(() => large)).toBe(large);
    expect(await call(() => "")).toBe(large);
  } finally {
    redis.disconnect();
    await server.stop();
  }
});

describe("a quorum server does not replace a result with one that has an older fencing token", () => {
  const takesNone = async (transport: Transport) => {
    const keys = ["lock", "fence", "result"].map((each) => `${prefix}{earlier}${each}`);
    const leave = async (value: string) =>
      ((await transport.eval(LEAVE, keys, [token, "60000", value])) as [string])[0];
    const token = `t${"a".repeat(22)}`;
    await transport.set(keys[0] as string, token, { nx: true, px: 60_000 });
    expect(await leave('9 ="later"')).toBe("held");
    expect(await leave('8 ="earlier"')).toBe("gone");
    expect(await leave('9 ="later"')).toBe("held");
    expect(await leave('10 ="last"')).toBe("held");
    const kept = (await transport.eval(PEEK, keys, [])) as unknown[];
    expect(kept[3]).toBe('="last"');
  };

  test("in Redis", async () => {
    const redis = new Redis(inject("redisUrl"));
    await takesNone(ioredis(redis)).finally(() => redis.disconnect());
  });

  test("in memory", () => takesNone(memory()));
});

describe("over REST", () => {
  let redis: RedisServer;
  let server: RestServer;
  let locks: Locks;
  beforeAll(async () => {
    redis = await startRedis();
    server = await startRestServer({ redisUrl: redis.url });
    locks = createLocks(upstash({ url: server.url, token: server.token }));
  }, 60_000);
  afterAll(async () => {
    await server?.close();
    await redis?.stop();
  });

  const costOf = async (fn: () => Promise<unknown>) => (await server.countBilled(fn)).billed;

  test("the commands that Upstash would bill match the documented costs", async () => {
    await singleFlight(locks, "warm", KEEP, () => 1);
    const computing = await costOf(() => singleFlight(locks, "x", KEEP, () => 1));
    const served = await costOf(() => singleFlight(locks, "x", KEEP, () => 1));
    await locks.acquire("y");
    const polls = (maxAttempts: number, fresh = false) =>
      costOf(async () => {
        const cleanUps: Promise<unknown>[] = [];
        const waitUntil = (cleanUp: Promise<unknown>) => cleanUps.push(cleanUp);
        const options = { ...KEEP, fresh, maxAttempts, retry: { min: 5, max: 5 }, waitUntil };
        await rejection(singleFlight(locks, "y", options, () => 1));
        await Promise.all(cleanUps);
      });
    const [two, three, freshTwo] = [await polls(2), await polls(3), await polls(2, true)];
    const poll = three - two;
    const firstFreshPoll = poll + freshTwo - two;
    expect({ computing, served, poll, firstFreshPoll }).toEqual({
      computing: 12,
      served: 2,
      poll: 3,
      firstFreshPoll: 4,
    });
  });

  test("losing the response to either request does not affect the result", async () => {
    for (const lost of [1, 2]) {
      const name = `lost ${lost}`;
      let count = 0;
      const about = (command: string[]) => command.includes(`lock:${name}`) && ++count === lost;
      server.faults.always("dropReply", { when: about });
      let computed = 0;
      const call = () => singleFlight(locks, name, KEEP, () => ++computed);
      expect(await call()).toBe(1);
      expect(await call()).toBe(1);
      server.faults.clear();
    }
  });

  test("a result that looks like JSON survives a client that parses responses", async () => {
    for (const made of ["1", "true", "null", '{"a":1}', "", "[1]"]) {
      const options = { ...KEEP, encode: (text: string) => text, decode: (text: string) => text };
      expect(await singleFlight(locks, `json ${made}`, options, () => made)).toBe(made);
      expect(await singleFlight(locks, `json ${made}`, options, () => "another")).toBe(made);
    }
  });
});

test.each(["a release", "forceRelease"])(
  "Redis publishes %s on the channel that the waiters subscribe to",
  async (how) => {
    const redis = new Redis(inject("redisUrl"));
    const transport = ioredis(redis);
    const locks = createLocks(transport, { prefix });
    const name = `é🔒 ${how}`.repeat(40);
    const received = vi.fn();
    const unsubscribe = await transport.wakeups?.listen(flightChannelOf(prefix + name), received);
    try {
      await singleFlight(locks, name, KEEP, () => how === "forceRelease" && locks.forceRelease(name)).catch(() => {});
      await expect.poll(() => received).toHaveBeenCalledOnce();
    } finally {
      unsubscribe?.();
      redis.disconnect();
    }
  },
);

test.each([true, false])(
  "Redis notifies all waiters of a stored result, but not of each turn in the queue (sharesProcess: %s)",
  async (sharesProcess) => {
    const [redis, subscriber] = [new Redis(inject("redisUrl")), new Redis(inject("redisUrl"))];
    const locks = createLocks({ ...ioredis(redis), sharesProcess }, { prefix, wait: "1m" });
    const name = `turns:${sharesProcess}`;
    const messages: string[] = [];
    subscriber.on("message", (_, message) => messages.push(message));
    try {
      await subscriber.subscribe(flightChannelOf(prefix + name));
      const compute = () => new Promise((resolve) => setTimeout(resolve, 5));
      await Promise.all(
        Array.from({ length: 40 }, () => singleFlight(locks, name, { keep: 0, share: false }, compute)),
      );
      await deleteResult(locks, name);
      await singleFlight(locks, name, { keep: "1s" }, () => 1);
      await expect.poll(() => messages.at(-1)).toBe("stored");
      expect(new Set(messages.slice(0, -1))).toEqual(new Set(["ended"]));
      expect(messages.length).toBeLessThan(30);
    } finally {
      await locks.close();
      redis.disconnect();
      subscriber.disconnect();
    }
  },
);

const KEEP_WITH_LONG_TTL = { keep: "1m", ttl: "10m" } as const;
const LARGE = "x".repeat(150_000);
const TOO_LARGE = "ERR max request size exceeded. Limit: 100000 bytes, Actual: 150321 bytes.";

let server: RedisServer;
let redis: RespClient;
beforeAll(async () => {
  server = await startRedis();
  redis = respClient(server.url);
});
afterAll(async () => {
  redis.close();
  await server.stop();
});

/** Checks that the computing caller gets its result, and that the next caller computes without waiting for the TTL. */
async function leavesNothing(locks: Locks, compute: () => unknown, after: () => unknown = () => {}): Promise<void> {
  expect(await singleFlight(locks, "page", KEEP_WITH_LONG_TTL, compute)).toBe(LARGE);
  await after();
  expect((await locks.query("page")).held).toBe(false);
  expect(await singleFlight(locks, "page", { ...KEEP_WITH_LONG_TTL, wait: "1s" }, () => "small")).toBe("small");
}

test.each(CLIENTS)("the lock is released without the result if Redis is out of memory, with %s", async (kind) => {
  await redis.send("FLUSHALL");
  const client = await tcpClient(kind, server.url);
  const full = async () => {
    await redis.send("CONFIG", "SET", "maxmemory", "1");
    return LARGE;
  };
  await leavesNothing(createLocks(client.transport), full, () => redis.send("CONFIG", "SET", "maxmemory", "0"));
  client.close();
});

test("the lock is released without the result if it exceeds Upstash's request size limit", async () => {
  await redis.send("FLUSHALL");
  const rest = await startRestServer({ redisUrl: server.url });
  rest.faults.always("error", { text: TOO_LARGE, when: (command) => command.join().length > 100_000 });
  await leavesNothing(createLocks(upstash({ url: rest.url, token: rest.token })), () => LARGE);
  await rest.close();
});

test("the lock is released without the result if it exceeds the size limit on every server of a quorum", async () => {
  const limited = (): Transport => {
    const store = memory();
    return {
      ...store,
      async eval(script, keys, args) {
        if (args.join().length > 100_000) throw new Error(TOO_LARGE);
        return store.eval(script, keys, args);
      },
    };
  };
  await leavesNothing(createLocks(quorum([limited(), limited(), limited()], { maxTtl: "10m" })), () => LARGE);
});
