import type { Wakeups } from "holdfast";
import { ioredis } from "holdfast/ioredis";
import { Redis } from "ioredis";
import type { RedisConnection } from "./connection.ts";
import type { Server } from "./servers.ts";
import { withTimeout } from "./timeout.ts";

/** Connects by ioredis, which reconnects while COMMAND runs. It queues nothing, as a late renewal is of no use. */
export function connectTcp(server: Server, timeout: number): RedisConnection {
  const client = new Redis(server.url, {
    lazyConnect: true,
    connectTimeout: timeout,
    // Also limits the handshake: ioredis disconnects from a server that accepts and does not reply, and tries again.
    commandTimeout: timeout,
    enableOfflineQueue: false,
    autoResendUnfulfilledCommands: false,
    maxRetriesPerRequest: 0,
    // The check needs the right to run INFO. The library itself retries after LOADING.
    enableReadyCheck: false,
    disableClientInfo: true,
    retryStrategy: (times) => Math.min(times * 50, 500),
  });
  let reason: Error | undefined;
  client.on("error", (error) => {
    reason = error;
  });
  // Connect now, so that several servers connect at the same time. `ready` reports the result.
  const connected = withTimeout(timeout, client.connect());
  connected.catch(() => {});
  return {
    server,
    // This process wants one lock, so it has no other caller to hand the lock to.
    transport: { ...ioredis(client, { wakeups: false }), sharesProcess: false },
    async ready() {
      await connected.catch((error) => {
        throw reason ?? error;
      });
      // If it may not select the database of the address, ioredis goes on in database 0.
      if (client.options.db) await client.select(client.options.db);
    },
    wakeups: ioredis(client).wakeups as Wakeups,
    command: (name, ...args) => client.call(name, ...args),
    isServerError: (error) => (error as Error).name === "ReplyError",
    close: () => client.disconnect(),
  };
}
