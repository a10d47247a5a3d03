// The clients of the fault tests, and those that need more than one address or another runtime.
import { Cluster, Redis } from "ioredis";
import { createCluster, createSentinel } from "redis";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import { requireOldest } from "../../../support/drivers/oldest.ts";
import { bunTransport } from "../../../support/redis/bun.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { type ClusterNode as Address, startOwnCluster } from "../../../support/servers/redis-cluster.ts";
import { startSentinel } from "../../../support/servers/redis-sentinel.ts";
import { MONGODB_CLIENTS } from "../clients/mongodb.ts";
import { NODE_REDIS_SENTINEL_OPTIONS, nodeRedisOptions, REDIS_CLIENTS } from "../clients/redis.ts";
import { SQL_CLIENTS } from "../clients/sql.ts";
import { type Client, type Connection, ignore, type Server } from "../entries.ts";
import { REAL } from "../scales.ts";
import { startMongoServers } from "../servers/mongodb.ts";
import { startRedisServers } from "../servers/redis.ts";
import { startSqlServers } from "../servers/sql.ts";

/** Returns the address of a proxy for this port, which refuses connections during the outage. */
export type ProxyFor = (port: number) => Promise<Address>;

/** Opens each client, by name. */
export type Connect = (proxyFor: ProxyFor) => Promise<Record<string, Connection>>;

type Setup = (stack: AsyncDisposableStack) => Promise<Connect>;

function overIoredis(client: Redis | Cluster): Connection {
  client.on("error", ignore);
  return { transport: ioredis(client), close: () => client.disconnect() };
}

function withServers<Name extends string>(
  start: (stack: AsyncDisposableStack) => Promise<Record<Name, Server>>,
  clients: Client<Name>[],
): Setup {
  return async (stack) => {
    const servers = await start(stack);

    return async (proxyFor) => {
      const connections: Record<string, Connection> = {};
      for (const { name, server, open } of clients) {
        const url = new URL(servers[server].url);
        url.port = `${(await proxyFor(Number(url.port))).port}`;
        connections[name] = await open({ ...REAL, url: url.href, poolSize: 2, isScaled: false });
      }
      return connections;
    };
  };
}

async function cluster(stack: AsyncDisposableStack): Promise<Connect> {
  const { nodes, stop } = await startOwnCluster();
  stack.defer(stop);

  return async (proxyFor) => {
    const natMap: Record<string, Address> = {};
    for (const { host, port } of nodes) natMap[`${host}:${port}`] = await proxyFor(port);

    const roots = Object.values(natMap);
    const options = { natMap, redisOptions: clientOptions };
    const rootNodes = roots.map(({ host, port }) => ({ url: `redis://${host}:${port}` }));
    const redis = createCluster({ rootNodes, nodeAddressMap: natMap, defaults: nodeRedisOptions() });
    await redis.on("error", ignore).connect();
    return {
      "ioredis, Cluster": overIoredis(new Cluster(roots, options)),
      "the oldest ioredis, Cluster": overIoredis(new (requireOldest("ioredis").Cluster)(roots, options)),
      "node-redis, Cluster": { transport: nodeRedis(redis), close: () => redis.destroy() },
    };
  };
}

/** The primary returns before Sentinel would start a failover. */
function withSentinel(open: (sentinels: Address[]) => ReturnType<Connect>): Setup {
  return async (stack) => async (proxyFor) => {
    // Sentinels of the same primary would find each other, and lead a client around its proxy.
    const primary = await startRedis();
    stack.defer(primary.stop);

    const { host, port, stop } = await startSentinel(await proxyFor(primary.port));
    stack.defer(stop);
    return open([{ host, port }]);
  };
}

export const SETUPS: Record<string, Setup> = {
  redis: withServers(startRedisServers, [
    ...REDIS_CLIENTS,
    {
      name: "the oldest ioredis",
      server: "redis",
      open: async ({ url }) => overIoredis(new (requireOldest("ioredis"))(url, clientOptions)),
    },
    { name: "Bun", server: "redis", open: async ({ url }) => bunTransport(url) },
  ]),
  sql: withServers(startSqlServers, SQL_CLIENTS),
  mongodb: withServers(startMongoServers, MONGODB_CLIENTS),
  cluster,
  "ioredis-sentinel": withSentinel(async (sentinels) => {
    const options = { ...clientOptions, name: "it", sentinels };
    return {
      "ioredis, Sentinel": overIoredis(new Redis(options)),
      "the oldest ioredis, Sentinel": overIoredis(new (requireOldest("ioredis"))(options)),
    };
  }),
  "node-redis-sentinel": withSentinel(async (sentinelRootNodes) => {
    const redis = createSentinel({ name: "it", sentinelRootNodes, ...NODE_REDIS_SENTINEL_OPTIONS });
    await redis.on("error", ignore).connect();
    return { "node-redis, Sentinel": { transport: nodeRedis(redis), close: () => redis.destroy() } };
  }),
};
