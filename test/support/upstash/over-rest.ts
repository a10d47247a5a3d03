import type { Connect, ConnectRest } from "../redis/clients.ts";
import { type RestServerOptions, startRestServer } from "./server.ts";

/** Connects a REST client through a dedicated REST server. */
export function overRest(speak: ConnectRest, options?: Partial<RestServerOptions>): Connect {
  return async (redisUrl) => {
    const server = await startRestServer({ redisUrl, ...options });
    return { transport: await speak(server), close: server.close };
  };
}
