import { connectIoredis, LOCKERS } from "../../test/support/failover/lockers.ts";
import { runWorker, TTL } from "../../test/support/failover/worker.ts";

// Each library uses its defaults, and the worker tries again if one gives up. With unlimited retries, redlock would
// never finish releasing a lock that it has lost.
await runWorker({
  ...LOCKERS,
  async redlock({ sentinelPort }) {
    const { default: Redlock } = await import("redlock");
    const locks = new Redlock([await connectIoredis(sentinelPort)]);
    return async (name) => {
      const lock = await locks.acquire([name], TTL);
      return () => lock.release();
    };
  },
  async "redis-semaphore"({ sentinelPort }) {
    const { Mutex } = await import("redis-semaphore");
    const client = await connectIoredis(sentinelPort);
    return async (name) => {
      const mutex = new Mutex(client, name, { lockTimeout: TTL });
      await mutex.acquire();
      return () => mutex.release();
    };
  },
});
