/** Counts the Upstash commands of the patterns that use two locks, which examples/patterns/README.md states. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { withWaiterLimit } from "../../../examples/patterns/waiter-limit.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { type RestServer, startRestServer } from "../../support/upstash/server.ts";

let redis: RedisServer;
let server: RestServer;
beforeAll(async () => {
  redis = await startRedis();
  server = await startRestServer({ redisUrl: redis.url });
});
afterAll(async () => {
  await server?.close();
  await redis?.stop();
});

const work = async (): Promise<void> => {};

/** These prevent retries and renewals on a busy machine. A longer TTL would cost more commands. */
const connect = (): Locks =>
  createLocks(upstash({ url: server.url, token: server.token }), { commandTimeout: "1m", renew: false });

async function costOf(call: (locks: Locks) => Promise<unknown>): Promise<{ requests: number; commands: number }> {
  const earlierRequests = server.requests.length;
  const { billed } = await server.countBilled(async () => {
    await using locks = connect();
    await call(locks);
  });
  return { requests: server.requests.length - earlierRequests, commands: billed };
}

test("a limit on waiters takes 4 requests and 29 commands, or 5 commands to skip", async () => {
  const admitted = await costOf((locks) => withWaiterLimit(locks, "free", 1, work));

  await using others = connect();
  await others.acquire("admitted:full", { limit: 2 });
  await others.acquire("admitted:full", { limit: 2 });
  const skipped = await costOf((locks) => withWaiterLimit(locks, "full", 1, work));

  expect(admitted).toEqual({ requests: 4, commands: 29 });
  expect(skipped.commands).toBe(5);
});
