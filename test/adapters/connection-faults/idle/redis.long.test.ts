import { Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { afterAll } from "vitest";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { testIdleConnections } from "./nat.ts";

const server = await startRedis();
afterAll(() => server.stop());

const over = (Driver: typeof Redis, options: object) => (url: string) => {
  const redis = new Driver(url, options).on("error", () => {});
  return { transport: ioredis(redis), close: () => redis.disconnect() };
};

const withoutKeepAlive = { ...clientOptions, keepAlive: undefined };

testIdleConnections(server.url, {
  recommended: {
    "ioredis 5": over(Redis5 as never, clientOptions),
    "ioredis 6": over(Redis, clientOptions),
  },
  unprotected: {
    "ioredis 5 without keepAlive": over(Redis5 as never, withoutKeepAlive),
  },
});
