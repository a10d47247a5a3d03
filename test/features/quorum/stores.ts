import { type RedisServer, startRedis } from "../../support/redis-server.ts";
import { type RespClient, respClient } from "../../support/resp.ts";
import { type ClientKind, type TcpClient, tcpClient } from "../../support/tcp-clients.ts";

/** One of several independent Redis servers. */
export interface RealStore {
  server: RedisServer;
  /** Straight to it, past every client. */
  redis: RespClient;
  /** Kills it, and starts it again with nothing in it. */
  restart(): Promise<void>;
}

export interface RealStores {
  stores: RealStore[];
  /** A client for each address, ioredis and node-redis in turn. */
  clients(urls?: string[]): Promise<TcpClient[]>;
  /** What each store has at this key. */
  values(key: string): Promise<(string | null)[]>;
  stop(): Promise<void>;
}

/** Real servers that know nothing of one another. */
export async function realStores(count: number): Promise<RealStores> {
  const closers: (() => unknown)[] = [];
  const stores = await Promise.all(
    Array.from({ length: count }, async (): Promise<RealStore> => {
      let server = await startRedis();
      const redis = respClient(server.url);
      closers.push(
        () => redis.close(),
        () => server.stop(),
      );
      return {
        get server() {
          return server;
        },
        redis,
        async restart() {
          await server.kill("SIGKILL");
          await server.stop();
          server = await startRedis({ port: server.port });
        },
      };
    }),
  );
  return {
    stores,
    async clients(urls = stores.map(({ server }) => server.url)) {
      const kinds: ClientKind[] = ["ioredis", "node-redis"];
      const made = await Promise.all(urls.map((url, at) => tcpClient(kinds[at % 2] as ClientKind, url)));
      for (const client of made) closers.unshift(() => client.close());
      return made;
    },
    values: (key) =>
      Promise.all(
        stores.map(async ({ redis }) => {
          const value = await redis.send("GET", key);
          return value === null ? null : String(value);
        }),
      ),
    async stop() {
      await Promise.all(closers.splice(0).map((close) => close()));
    },
  };
}
