import { once } from "node:events";
import type { RedisOptions } from "ioredis";
import { command } from "../../../../adapters/command.ts";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import { upstash } from "../../../../adapters/upstash.ts";
import { type Client, endpointOf, ignore, KEEPS_WAITING, STAYS_ON_SILENT_CONNECTION } from "../entries.ts";

type Entry = Client<"redis" | "upstash">;

interface Variant {
  replicas?: number;
  isLongOnly?: boolean;
  options?: RedisOptions;
}

function overIoredis(name: string, from: string, variant: Variant = {}): Entry {
  const { replicas, isLongOnly, options } = variant;
  return {
    name,
    row: "ioredis",
    server: "redis",
    isLongOnly,
    needs: { silent: ["clientOptions"] },
    async open({ url, responseTimeout, isScaled }) {
      const { Redis } = (await import(from)) as typeof import("ioredis");
      const redis = new Redis(url, {
        ...clientOptions,
        ...(isScaled && { socketTimeout: responseTimeout }),
        ...(options as object),
      }).on("error", ignore);
      async function close(): Promise<void> {
        const wasReady = redis.status === "ready";
        redis.disconnect();
        if (wasReady) await once(redis, "end");
      }
      return { transport: ioredis(redis, { replicas }), close };
    },
  };
}

export const NODE_REDIS_SENTINEL_OPTIONS: object = {
  maxCommandRediscovers: Infinity,
  sentinelClientOptions: { socket: { socketTimeout: 5000 }, pingInterval: 2000 },
};

function overNodeRedis(name: string, { replicas, isPool }: { replicas?: number; isPool?: boolean } = {}): Entry {
  return {
    name,
    server: "redis",
    // Only a pool and `replicas` open another connection when one does not respond.
    ...(!isPool && !replicas && { row: "node-redis", limits: STAYS_ON_SILENT_CONNECTION }),
    // A pool's commands only report that no connection became available.
    ...(isPool && { limits: { wrongPassword: KEEPS_WAITING } }),
    async open({ url, connectTimeout, isScaled }) {
      const { createClient, createClientPool } = await import("redis");
      // As with the defaults, a pool closes its idle connections well before a command is repeated on one of them.
      const poolOptions = isScaled ? { cleanupDelay: connectTimeout / 4 } : {};
      const socket = { reconnectStrategy: () => Math.random() * 1000 };
      const redis = isPool ? createClientPool({ url, socket }, poolOptions) : createClient({ url, socket });
      redis.on("error", ignore);
      // Not awaited, because with a wrong password it never settles.
      redis.connect().catch(ignore);
      return { transport: nodeRedis(redis, { replicas }), close: () => redis.destroy() };
    },
  };
}

const NO_CLIENT = "createClient rejects, so there is no client to give to holdfast.";

const OVER_HTTP = { server: "upstash", exempt: { closedClient: "It has nothing to close." } } as const;

export const REDIS_CLIENTS: Entry[] = [
  overIoredis("ioredis", "ioredis"),
  overIoredis("ioredis with BullMQ's options", "ioredis", { options: { maxRetriesPerRequest: null } }),
  overIoredis("ioredis with replicas", "ioredis", { replicas: 1 }),
  overIoredis("ioredis 5", "ioredis5", { isLongOnly: true }),
  overNodeRedis("node-redis"),
  overNodeRedis("node-redis pool", { isPool: true }),
  overNodeRedis("node-redis with replicas", { replicas: 1 }),
  {
    name: "Valkey GLIDE",
    server: "redis",
    limits: STAYS_ON_SILENT_CONNECTION,
    exempt: { wrongPassword: NO_CLIENT, lateStart: NO_CLIENT },
    async open({ url, connectTimeout }) {
      const { GlideClient, Logger } = await import("@valkey/valkey-glide");
      Logger.init("off");
      const { hostname: host, port, username, password } = new URL(url);
      const glide = await GlideClient.createClient({
        addresses: [{ host, port: Number(port) }],
        credentials: { username, password },
        connectionBackoff: { numberOfRetries: 3, factor: 100, exponentBase: 2 },
        requestTimeout: connectTimeout,
        // GLIDE does not retry its first connection, so a busy machine must not time that out.
        advancedConfiguration: { connectionTimeout: 30_000 },
      });
      return { transport: command((args) => glide.customCommand(args)), close: () => glide.close() };
    },
  },
  {
    name: "Upstash over fetch",
    ...OVER_HTTP,
    async open({ url, connectTimeout, isScaled }) {
      const timeout = isScaled ? connectTimeout : undefined;
      return { transport: upstash({ ...endpointOf(url), timeout }), close: ignore };
    },
  },
  {
    name: "@upstash/redis",
    ...OVER_HTTP,
    needs: { silent: ["signal: () => AbortSignal.timeout(5000)"] },
    async open({ url, connectTimeout }) {
      const { Redis } = await import("@upstash/redis");
      // Stops the client's own retries when the test ends.
      const closing = new AbortController();
      const signal = () => AbortSignal.any([AbortSignal.timeout(connectTimeout), closing.signal]);
      const redis = new Redis({ ...endpointOf(url), signal });
      return { transport: upstash(redis), close: () => closing.abort() };
    },
  },
];
