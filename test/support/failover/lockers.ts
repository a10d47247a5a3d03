// holdfast over each Sentinel client, with and without `replicas`. Clients load on demand, because that is slow.
import type { Redis } from "ioredis";
import type { createSentinel } from "redis";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { type Locker, TTL } from "./worker.ts";

export type Client = "ioredis 5" | "ioredis 6" | "node-redis 6";

export interface SentinelConnection {
  transport: Transport;
  close(): unknown;
}

type Connect = (sentinelPort: number, replicas: number | "all") => Promise<SentinelConnection>;

export async function connectIoredis(port: number, module = "ioredis"): Promise<Redis> {
  const { Redis: Client }: { Redis: typeof Redis } = await import(module);
  const client = new Client({ name: "it", sentinels: [{ host: "127.0.0.1", port }] }).on("error", () => {});
  await client.ping();
  return client;
}

function overIoredis(module: string): Connect {
  return async (port, replicas) => {
    const client = await connectIoredis(port, module);
    return { transport: ioredis(client, { replicas }), close: () => client.disconnect() };
  };
}

function overNodeRedis(module: string): Connect {
  return async (port, replicas) => {
    const create: typeof createSentinel = (await import(module)).createSentinel;
    const client = create({ name: "it", sentinelRootNodes: [{ host: "127.0.0.1", port }] }).on("error", () => {});
    return { transport: nodeRedis(await client.connect(), { replicas }), close: () => client.destroy() };
  };
}

export const CLIENTS: Record<Client, Connect> = {
  "ioredis 5": overIoredis("ioredis5"),
  "ioredis 6": overIoredis("ioredis"),
  "node-redis 6": overNodeRedis("redis"),
};

export const labelWithoutReplicas = (client: Client): string => `holdfast, ${client}`;
export const labelWithReplicas = (client: Client): string => `holdfast with replicas, ${client}`;

function locker(connect: Connect, replicas?: number): Locker {
  return async (setup) => {
    const { transport } = await connect(setup.sentinelPort, replicas ?? setup.replicas);
    const locks = createLocks(transport, { ttl: TTL, wait: Number.POSITIVE_INFINITY, onEvent() {} });
    return async (name) => {
      const lease = await locks.acquire(name);
      return () => lease.release();
    };
  };
}

export const LOCKERS: Record<string, Locker> = Object.fromEntries(
  Object.entries(CLIENTS).flatMap(([client, connect]) => [
    [labelWithoutReplicas(client as Client), locker(connect, 0)],
    [labelWithReplicas(client as Client), locker(connect)],
  ]),
);
