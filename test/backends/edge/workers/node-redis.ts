import { once } from "node:events";
import { createClient } from "redis";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import { createLocks } from "../../../../src/index.ts";

export default {
  async fetch(request: Request, { REDIS_URL: url }: { REDIS_URL: string }): Promise<Response> {
    const client = createClient({ url }).on("error", () => {});
    const locks = createLocks(nodeRedis(client));

    const connected = client.connect();
    if (request.url.endsWith("/reconnects")) {
      await connected;
      client.sendCommand(["CLIENT", "KILL", "TYPE", "normal", "SKIPME", "no"]).catch(() => {});
      await once(client, "error");
    }
    const result = await locks.request(request.url, { skipIfHeld: true }, () => "ran").catch(String);

    await connected;
    client.destroy();
    return new Response(result);
  },
};
