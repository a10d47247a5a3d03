import { afterAll, beforeAll, expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { upstash } from "../../adapters/upstash.ts";
import { createLocks, type Locks, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { type RespClient, respClient } from "../support/redis/resp.ts";
import { CLIENTS, tcpClient } from "../support/redis/tcp-clients.ts";
import { type RedisServer, startRedis } from "../support/servers/redis.ts";
import { startRestServer } from "../support/upstash/server.ts";

const KEEP = { keep: "1m", ttl: "10m" } as const;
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
  expect(await singleFlight(locks, "page", KEEP, compute)).toBe(LARGE);
  await after();
  expect((await locks.query("page")).held).toBe(false);
  expect(await singleFlight(locks, "page", { ...KEEP, wait: "1s" }, () => "small")).toBe("small");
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
