import { Redis } from "ioredis";
import { expect, onTestFinished, test, vi } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks } from "../../../src/index.ts";
import { SCAN } from "../../../src/protocol/lock-scripts.ts";
import { startRedis } from "../../support/servers/redis.ts";

test("list finds its locks among 10,000 other keys with a request for every 1,000", async () => {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const redis = new Redis(server.url);
  onTestFinished(() => redis.disconnect());
  await redis.mset(Array.from({ length: 10_000 }, (_, index) => [`cache:${index}`, "value"]).flat());

  const transport = ioredis(redis);
  const run = vi.fn(transport.eval);
  await using locks = createLocks({ set: transport.set, eval: run }, { commandTimeout: "30s" });
  const names = Array.from({ length: 20 }, (_, index) => `t:7:${index}`);
  await locks.acquire(names, { ttl: "5m" });

  const found = await Array.fromAsync(locks.list("t:7:*"), ({ name }) => name);

  expect(found.toSorted()).toEqual(names.toSorted());
  expect(run.mock.calls.filter(([script]) => script === SCAN).length).toBeLessThanOrEqual(11);
});
