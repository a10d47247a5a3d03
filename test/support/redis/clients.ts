import { command } from "../../../adapters/command.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { upstash } from "../../../adapters/upstash.ts";
import type { Transport } from "../../../src/index.ts";
import { bunTransport } from "./bun.ts";

/** A transport with a dedicated client, and a way to close that client. */
export interface ConnectedTransport {
  transport: Transport;
  /** Creates another transport on the same client. */
  again?(): Transport;
  close(): unknown;
}

export interface ClusterSeed {
  host: string;
  port: number;
}

export type Connect = (url: string, name?: string) => Promise<ConnectedTransport>;
export type ConnectCluster = (roots: ClusterSeed[]) => Promise<ConnectedTransport>;
export type ConnectRest = (server: { url: string; token: string }) => Promise<Transport>;

const quiet = () => {};
const rootNodes = (roots: ClusterSeed[]) => ({
  rootNodes: roots.map(({ host, port }) => ({ url: `redis://${host}:${port}` })),
});

/** Imports GLIDE with logging off, because it prints every script that the server has not cached yet. */
async function glide() {
  const module = await import("@valkey/valkey-glide");
  module.Logger.init("off");
  return module;
}

/** The client methods that the tests need in addition to those that the adapter uses. */
interface Connectable {
  on(event: "error", listener: () => void): unknown;
  connect(): Promise<unknown>;
  destroy(): unknown;
}

async function overNodeRedis(client: Parameters<typeof nodeRedis>[0] & Connectable): Promise<ConnectedTransport> {
  client.on("error", quiet);
  await client.connect();
  const again = () => nodeRedis(client);
  return { transport: again(), again, close: () => client.destroy() };
}

function overIoredis(
  client: Parameters<typeof ioredis>[0] & { on: Connectable["on"]; disconnect(): void },
): ConnectedTransport {
  client.on("error", quiet);
  const again = () => ioredis(client);
  return { transport: again(), again, close: () => client.disconnect() };
}

/** A small pool. Each command borrows one connection. */
const POOL = { minimum: 1, maximum: 4, acquireTimeout: 30_000 };

/**
 * Every client that supports pub/sub, in each major version that the adapters support. `name` is the connection name.
 * The clients are imported lazily, because importing all of them takes longer than many tests do.
 */
export const PUBSUB_CLIENTS: Record<string, Connect> & { "ioredis 6": Connect } = {
  "ioredis 5": async (url, name) => overIoredis(new (await import("ioredis5")).Redis(url, { connectionName: name })),
  "ioredis 6": async (url, name) => overIoredis(new (await import("ioredis")).Redis(url, { connectionName: name })),
  "node-redis 6": async (url, name) => overNodeRedis((await import("redis")).createClient({ url, name })),
  "a pool of node-redis 6": async (url, name) =>
    overNodeRedis((await import("redis")).createClientPool({ url, name }, POOL)),
};

/** Every client that connects to a standalone Redis over TCP. */
export const CLIENTS: typeof PUBSUB_CLIENTS = {
  ...PUBSUB_CLIENTS,
  "Valkey GLIDE": async (url) => {
    const { hostname: host, port } = new URL(url);
    const { GlideClient } = await glide();
    const addresses = [{ host, port: Number(port) }];
    const client = await GlideClient.createClient({ addresses, requestTimeout: 20_000 });
    return { transport: command((args) => client.customCommand(args)), close: () => client.close() };
  },
  Bun: async (url) => bunTransport(url),
};

/** Every Cluster client. Valkey GLIDE is set up without pub/sub. */
export const CLUSTER_CLIENTS: Record<string, ConnectCluster> & { "ioredis 6": ConnectCluster } = {
  "ioredis 5": async (roots) => overIoredis(new (await import("ioredis5")).Cluster(roots)),
  "ioredis 6": async (roots) => overIoredis(new (await import("ioredis")).Cluster(roots)),
  "ioredis 6 with auto-pipelining": async (roots) =>
    overIoredis(new (await import("ioredis")).Cluster(roots, { enableAutoPipelining: true })),
  "node-redis 6": async (roots) => overNodeRedis((await import("redis")).createCluster(rootNodes(roots))),
  "Valkey GLIDE": async (addresses) => {
    const { GlideClusterClient } = await glide();
    const client = await GlideClusterClient.createClient({ addresses, requestTimeout: 20_000 });
    const to = (address: ClusterSeed) => (args: string[]) =>
      client.customCommand(args, { route: { type: "routeByAddress", ...address } });
    return {
      transport: command((args) => client.customCommand(args), { nodes: () => addresses.map(to) }),
      close: () => client.close(),
    };
  },
};

/**
 * Every REST client: the built-in one, and `@upstash/redis`. The timeout allows for a busy
 * machine, because a bare transport does not retry requests the way a lock does.
 */
export const REST_CLIENTS: Record<string, ConnectRest> & { REST: ConnectRest } = {
  REST: async ({ url, token }) => upstash({ url, token, timeout: 20_000 }),
  "@upstash/redis": async (server) => upstash(new (await import("@upstash/redis")).Redis(server)),
};
