import { once } from "node:events";
import { Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { expect, onTestFinished, test } from "vitest";
import { clientOptions, ioredis } from "../../../adapters/ioredis.ts";
import { createLocks } from "../../../src/index.ts";
import { findSample } from "../../support/docs/samples.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import { startRedis } from "../../support/servers/redis.ts";

test.for([
  { version: 5, connect: (url: string) => new Redis5(url, clientOptions) },
  { version: 6, connect: (url: string) => new Redis(url, clientOptions) },
])("the listener keeps ioredis $version out of database 0 after a refused SELECT", async ({ connect }) => {
  const server = await startRedis();
  const redis = connect(`${server.url}/2`);
  new Function("redis", findSample("docs/redis.md", "disconnect(true)"))(redis);
  const locks = createLocks(ioredis(redis), { ttl: "5m", commandTimeout: "30s" });
  onTestFinished(async () => {
    await locks.close();
    redis.disconnect();
    await server.stop();
  });
  await locks.acquire("job");

  const refused = once(redis, "error");
  await sendOnce(server.url, "ACL", "SETUSER", "default", "-select");
  redis.disconnect(true);
  await refused;
  await sendOnce(server.url, "ACL", "SETUSER", "default", "+select");

  expect(await locks.tryAcquire("job")).toBeNull();
});
