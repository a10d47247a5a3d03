// Every Redis client that can select a database.
import type { RedisOptions } from "ioredis";
import { createClient, createClientPool, createSentinel } from "redis";
import { command } from "../../../../adapters/command.ts";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import type { Transport } from "../../../../src/index.ts";
import { bunTransport } from "../../../support/redis/bun.ts";
import { NODE_REDIS_SENTINEL_OPTIONS } from "../clients/redis.ts";
import { IOREDIS_RELEASES, type IoredisRelease } from "../clients/redis-versions.ts";
import { ignore, SECRET } from "../entries.ts";

export type SituationName =
  | "slowScript"
  | "busySelect"
  | "quickReconnect"
  | "revokedSelect"
  | "revokedOthers"
  | "refusalBeforeAdapter"
  | "ownSelect"
  | "busyOwnSelect";

export interface Connection {
  createTransport(): Transport;
  select?(database: number): Promise<unknown>;
  close(): unknown;
}

export interface HandshakeClient {
  name: string;
  /** Whether `open` gets the address of a Sentinel. */
  hasSentinel?: boolean;
  /** The situations in which it admits a second holder. The manual must warn about each. */
  limits?: SituationName[];
  /** The situations in which it admits no second holder, but stops reconnecting. */
  staysDisconnected?: SituationName[];
  /** Whether its calls fail after a denied SELECT until its connection is replaced. */
  keepsDeniedConnection?: boolean;
  /** The situations that cannot be tested with it, and why. */
  exempt?: Partial<Record<SituationName, string>>;
  /** Resolves once the client is connected. */
  open(address: { host: string; port: number }, database: number): Promise<Connection>;
}

interface Variant {
  replicas?: "all";
}

export const LOGIN: { username: string; password: string } = { username: "app", password: SECRET };
export const RECONNECT_DELAY = 20;

const CANNOT_SELECT = { ownSelect: "It has several connections.", busyOwnSelect: "It has several connections." };

function overIoredis(
  release: IoredisRelease,
  suffix: string,
  { replicas, hasSentinel, options }: Variant & { hasSentinel?: boolean; options?: RedisOptions } = {},
): HandshakeClient {
  return {
    name: release.name + suffix,
    hasSentinel,
    limits: ["refusalBeforeAdapter"],
    // The connection for `replicas` closes after any refusal.
    keepsDeniedConnection: !replicas,
    async open(address, db) {
      const { default: Redis } = release.load();
      const redis = new Redis({
        ...clientOptions,
        ...LOGIN,
        ...(hasSentinel ? { sentinels: [address], name: "it" } : address),
        ...(options as object),
        db,
        retryStrategy: () => RECONNECT_DELAY,
      }).on("error", ignore);
      await redis.ping();

      return {
        createTransport: () => ioredis(redis, { replicas }),
        select: (database) => redis.select(database),
        close: () => redis.disconnect(),
      };
    },
  };
}

function createNodeRedisOptions(database: number, address?: object): object {
  return { ...LOGIN, database, name: "locks", socket: { ...address, reconnectStrategy: () => RECONNECT_DELAY } };
}

function overNodeRedis(name: string, variant: Variant = {}): HandshakeClient {
  return {
    name,
    async open(address, database) {
      const redis = createClient(createNodeRedisOptions(database, address));
      await redis.on("error", ignore).connect();

      return {
        createTransport: () => nodeRedis(redis, { replicas: variant.replicas }),
        select: (database) => redis.select(database),
        close: () => redis.destroy(),
      };
    },
  };
}

const NODE_REDIS_POOL: HandshakeClient = {
  name: "node-redis 6 pool",
  exempt: CANNOT_SELECT,
  async open(address, database) {
    const fixedSize = { minimum: 2, maximum: 2 };
    const pool = createClientPool(createNodeRedisOptions(database, address), fixedSize);
    await pool.on("error", ignore).connect();
    return { createTransport: () => nodeRedis(pool), close: () => pool.destroy() };
  },
};

const NODE_REDIS_SENTINEL: HandshakeClient = {
  name: "node-redis 6 with Sentinel",
  hasSentinel: true,
  exempt: CANNOT_SELECT,
  async open(address, database) {
    const sentinel = createSentinel({
      ...NODE_REDIS_SENTINEL_OPTIONS,
      name: "it",
      sentinelRootNodes: [address],
      nodeClientOptions: createNodeRedisOptions(database),
    });
    await sentinel.on("error", ignore).connect();
    return { createTransport: () => nodeRedis(sentinel), close: () => sentinel.destroy() };
  },
};

const GLIDE: HandshakeClient = {
  name: "Valkey GLIDE",
  async open(address, databaseId) {
    const { GlideClient, Logger } = await import("@valkey/valkey-glide");
    Logger.init("off");
    const glide = await GlideClient.createClient({
      addresses: [address],
      credentials: LOGIN,
      databaseId,
      clientName: "locks",
      connectionBackoff: { numberOfRetries: 1, factor: RECONNECT_DELAY, exponentBase: 2 },
      requestTimeout: 30_000,
      advancedConfiguration: { connectionTimeout: 30_000 },
    });

    return {
      createTransport: () => command((args) => glide.customCommand(args)),
      select: (database) => glide.select(database),
      close: () => glide.close(),
    };
  },
};

const BUN: HandshakeClient = {
  name: "Bun",
  staysDisconnected: ["revokedSelect", "refusalBeforeAdapter"],
  async open({ host, port }, database) {
    const url = `redis://${LOGIN.username}:${LOGIN.password}@${host}:${port}/${database}`;
    const { transport, select, close } = bunTransport(url);
    // It connects on its first command.
    await transport.eval("return 1", [], []).catch(ignore);
    return { createTransport: () => transport, select, close };
  },
};

export const HANDSHAKE_CLIENTS: HandshakeClient[] = [
  ...IOREDIS_RELEASES.flatMap((release) => [
    overIoredis(release, ""),
    // ioredis 5 then sends its queue before it knows the outcome of its handshake.
    overIoredis(release, " without a ready check", { options: { enableReadyCheck: false, disableClientInfo: true } }),
    overIoredis(release, " with auto-pipelining", { options: { enableAutoPipelining: true } }),
    overIoredis(release, " with replicas", { replicas: "all" }),
    overIoredis(release, " with Sentinel", { hasSentinel: true }),
  ]),
  overNodeRedis("node-redis 6"),
  overNodeRedis("node-redis 6 with replicas", { replicas: "all" }),
  NODE_REDIS_POOL,
  NODE_REDIS_SENTINEL,
  GLIDE,
  BUN,
];
