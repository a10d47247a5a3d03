import { once } from "node:events";
import { createClient } from "redis";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks } from "../../../src/index.ts";

/** Redis refuses this database, and the client then closes instead of reconnecting. */
const GIVES_UP = { database: 99, socket: { reconnectStrategy: false } } as const;

export default {
  async fetch(request: Request, { REDIS_URL: url }: { REDIS_URL: string }): Promise<Response> {
    const { pathname } = new URL(request.url);
    const client = createClient({ url, ...(pathname === "/gives-up" && GIVES_UP) }).on("error", () => {});
    const locks = createLocks(nodeRedis(client));

    const connected = client.connect().catch(() => {});
    if (pathname === "/reconnects") {
      await connected;
      client.sendCommand(["CLIENT", "KILL", "TYPE", "normal", "SKIPME", "no"]).catch(() => {});
      await once(client, "error");
    }
    // Without a fencing token, the first command is a SET, which needs no cached script.
    const result = await locks.request(pathname, { skipIfHeld: true, fence: false }, () => "ran").catch(String);

    await connected;
    if (client.isOpen) client.destroy();
    return new Response(result);
  },
};
