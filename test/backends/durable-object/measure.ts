// Compares Durable Objects with the Upstash adapter in the same workerd. Times are in milliseconds.
// Usage: node test/backends/durable-object/measure.ts
import { startRedis } from "../../support/redis-server.ts";
import { startRestServer } from "../../support/rest-server.ts";
import { startWorker, storageFolder } from "./support/site.ts";

const storage = storageFolder();
const redis = await startRedis();
const { url, token, close } = await startRestServer({ redisUrl: redis.url });
const miniflare = await startWorker("measure", { storage: storage.path });
for (const [name, order] of Object.entries({
  "Durable Objects": { callers: [10, 100, 300] },
  Upstash: { callers: [10], rest: { url, token } },
})) {
  const response = await miniflare.dispatchFetch("http://worker/", { method: "POST", body: JSON.stringify(order) });
  console.log(name, await response.json());
}
await miniflare.dispose();
await close();
await redis.stop();
storage.remove();
