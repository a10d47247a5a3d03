import { ioredis } from "../../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import type { Transport } from "../../../../src/index.ts";

export interface Client {
  adapter(options?: { replicas?: number | "all" }): Transport;
  select(database: number): Promise<unknown>;
  close(): unknown;
}

export type Kind = `ioredis ${5 | 6}` | "node-redis 6";

const quiet = () => {};

const overIoredis =
  (name: string) =>
  async (url: string): Promise<Client> => {
    const { Redis } = (await import(name)) as typeof import("ioredis");
    const client = new Redis(url).on("error", quiet);
    return {
      adapter: (options = { replicas: 1 }) => ioredis(client, options),
      select: (database) => client.select(database),
      close: () => client.disconnect(),
    };
  };

async function overNodeRedis(url: string): Promise<Client> {
  const { createClient } = await import("redis");
  const client = await createClient({ url }).on("error", quiet).connect();
  return {
    adapter: (options = { replicas: 1 }) => nodeRedis(client, options),
    select: (database) => client.select(database),
    close: () => client.isOpen && client.destroy(),
  };
}

/** The clients that support the `replicas` option. Their adapters wait for one replica by default. */
export const CLIENTS: Record<Kind, (url: string) => Promise<Client>> = {
  "ioredis 5": overIoredis("ioredis5"),
  "ioredis 6": overIoredis("ioredis"),
  "node-redis 6": overNodeRedis,
};

/** `npm test -- --mode all` uses the latest version of each client, and `npm run test:long` all of them. */
export const KINDS = (process.env.HOLDFAST_LONG ? Object.keys(CLIENTS) : ["ioredis 6", "node-redis 6"]) as Kind[];
