import type { ClusterOptions } from "ioredis";
import { createCluster } from "redis";
import { command } from "../../../../adapters/command.ts";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import type { ClusterNode } from "../../../support/servers/redis.ts";
import { type Connection, ignore } from "../entries.ts";
import { IOREDIS_RELEASES, type IoredisRelease } from "./redis-versions.ts";

export interface ClusterClient {
  name: string;
  open(node: ClusterNode, login: { username: string; password: string }): Promise<Connection>;
}

function overIoredis(release: IoredisRelease, suffix: string, options: ClusterOptions = {}): ClusterClient {
  return {
    name: release.name + suffix,
    async open(node, login) {
      const { Cluster } = release.load();
      const redisOptions = { ...options.redisOptions, ...login };
      const cluster = new Cluster([node], { ...options, redisOptions }).on("error", ignore);
      return { transport: ioredis(cluster), close: () => cluster.disconnect() };
    },
  };
}

const NODE_REDIS: ClusterClient = {
  name: "node-redis 6",
  async open(socket, login) {
    const cluster = createCluster({ rootNodes: [{ socket }], defaults: login, useReplicas: true });
    await cluster.on("error", ignore).connect();
    return { transport: nodeRedis(cluster), close: () => cluster.destroy() };
  },
};

const GLIDE: ClusterClient = {
  name: "Valkey GLIDE",
  async open(node, credentials) {
    const { GlideClusterClient, Logger } = await import("@valkey/valkey-glide");
    Logger.init("off");
    const glide = await GlideClusterClient.createClient({
      addresses: [node],
      credentials,
      requestTimeout: 30_000,
      advancedConfiguration: { connectionTimeout: 30_000 },
    });
    return { transport: command((args) => glide.customCommand(args)), close: () => glide.close() };
  },
};

export const CLUSTER_CLIENTS: ClusterClient[] = [
  ...IOREDIS_RELEASES.flatMap((release) => [
    overIoredis(release, ""),
    overIoredis(release, " with clientOptions", { redisOptions: clientOptions }),
    overIoredis(release, " with auto-pipelining", { enableAutoPipelining: true }),
  ]),
  NODE_REDIS,
  GLIDE,
];
