import type { Redis } from "ioredis";
import type * as ioredisAdapter from "../../adapters/ioredis.ts";
import type * as holdfast from "../../src/index.ts";
import type * as flights from "../../src/single-flight.ts";
import { built } from "../support/built.ts";

/** How long a result is fresh, and how much longer it may be served, in milliseconds. */
export interface Lifetime {
  keep: number;
  stale: number;
}

export type Get = (name: string, lifetime: Lifetime, load: () => Promise<unknown>) => Promise<unknown>;

/** Each call creates the cache of one process, which keeps its results only in Redis. */
export const CACHES: Record<string, (client: Redis) => Promise<Get>> = {
  async holdfast(client: Redis): Promise<Get> {
    const { createLocks } = await built<typeof holdfast>("index");
    const { ioredis } = await built<typeof ioredisAdapter>("ioredis");
    const { cached } = await built<typeof flights>("single-flight");
    const locks = createLocks(ioredis(client));
    return (name, lifetime, load) => cached(locks, name, lifetime, load);
  },

  async cachified(client: Redis): Promise<Get> {
    const { cachified, totalTtl } = await import("@epic-web/cachified");
    const cache = {
      get: async (key: string) => JSON.parse((await client.get(key)) ?? "null"),
      set: (key: string, entry: { metadata: unknown }) =>
        client.set(key, JSON.stringify(entry), "PX", totalTtl(entry.metadata)),
      delete: (key: string) => client.del(key),
    };
    return (key, { keep, stale }, getFreshValue) => cachified({ cache, key, ttl: keep, swr: stale, getFreshValue });
  },

  async bentocache(connection: Redis): Promise<Get> {
    const { BentoCache, bentostore } = await import("bentocache");
    const { redisDriver } = await import("bentocache/drivers/redis");
    const stores = { redis: bentostore().useL2Layer(redisDriver({ connection })) };
    const bento = new BentoCache({ default: "redis", stores });
    return (key, { keep, stale }, factory) => bento.getOrSet({ key, ttl: keep, grace: keep + stale, factory });
  },
};
