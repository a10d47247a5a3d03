/**
 * A process that waits in the queue, is notified, and then has nothing left to do. Arguments: the client's package
 * name, the Redis URL, a lock name, and optionally a Sentinel port.
 */
import { ioredis } from "../../adapters/ioredis.ts";
import { nodeRedis } from "../../adapters/node-redis.ts";
import { createLocks } from "../../src/index.ts";

const [client = "", url = "", name = "", sentinel] = process.argv.slice(2);

async function connect() {
  if (client.startsWith("ioredis")) {
    const { Redis } = (await import(client)) as typeof import("ioredis");
    const sentinels = [{ host: "127.0.0.1", port: Number(sentinel) }];
    const redis = sentinel ? new Redis({ sentinels, name: "it", failoverDetector: true }) : new Redis(url);
    return { transport: ioredis(redis), close: () => redis.disconnect() };
  }
  const { createClient } = await import("redis");
  // `pingInterval` starts a timer, which the pub/sub connection must not inherit.
  const redis = await createClient({ url, pingInterval: 1000 }).connect();
  return { transport: nodeRedis(redis), close: () => redis.destroy() };
}

const { transport, close } = await connect();
const { wakeups } = transport;
let received: (() => void) | undefined;
if (wakeups) {
  transport.wakeups = {
    async listen(channel, onMessage) {
      const stop = await wakeups.listen(channel, onMessage);
      received?.();
      return stop;
    },
  };
}
const listening = new Promise<void>((resolve) => {
  received = resolve;
});
const locks = createLocks(transport, { fair: true, ttl: "1m", wait: "1m" });
const lease = await locks.acquire(name);
const next = locks.acquire(name);
// Only the pending wait keeps the process alive here.
await listening;
await lease.release();
await (await next).release();
process.stdout.write("done");
await close();
