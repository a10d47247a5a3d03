import { type RespClient, respClient } from "../support/redis/resp.ts";
import { type ClientKind, type TcpClient, tcpClient } from "../support/redis/tcp-clients.ts";
import { type RedisServer, startRedis } from "../support/servers/redis.ts";

/** One of several independent Redis servers. */
export interface RealStore {
  server: RedisServer;
  /** A direct connection that bypasses the clients under test. */
  redis: RespClient;
  /** Kills the server and restarts it empty. */
  restart(): Promise<void>;
}

export interface RealStores {
  stores: RealStore[];
  /** Creates a client for each URL, alternating between ioredis and node-redis. */
  clients(urls?: string[]): Promise<TcpClient[]>;
  /** Returns the value of this key on each server. */
  values(key: string): Promise<(string | null)[]>;
  stop(): Promise<void>;
}

/** Starts independent Redis servers. */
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
