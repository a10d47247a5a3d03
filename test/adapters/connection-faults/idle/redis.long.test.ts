import { Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { afterAll } from "vitest";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import { type Client, requireOldest } from "../../../support/drivers/oldest.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { testIdleConnections } from "./nat.ts";

const server = await startRedis();
afterAll(() => server.stop());

const over = (Driver: Client, options: object) => (url: string) => {
  const redis = new Driver(url, options).on("error", () => {});
  return { transport: ioredis(redis), close: () => redis.disconnect() };
};

const withoutKeepAlive = { ...clientOptions, keepAlive: undefined };

testIdleConnections(server.url, {
  recommended: {
    "the oldest ioredis": over(requireOldest("ioredis"), clientOptions),
    "ioredis 5": over(Redis5, clientOptions),
    "the newest ioredis": over(Redis, clientOptions),
  },
  unprotected: {
    "the oldest ioredis without keepAlive": over(requireOldest("ioredis"), withoutKeepAlive),
    "ioredis 5 without keepAlive": over(Redis5, withoutKeepAlive),
  },
});
