/**
 * Locks over node-redis, the npm package `redis`.
 *
 * @module holdfast/node-redis
 */
import type { Transport } from "../src/api/transport.ts";
import {
  duplicator,
  type NodeRedisClient,
  type NodeRedisCluster,
  type NodeRedisSentinel,
  sentinelSubscriber,
  subscriber,
} from "./support/node-redis-subscriber.ts";
import { primaries, type SendCommand, scripted, withDeleteIf } from "./support/scripted.ts";
import { routingKey } from "./support/slot.ts";
import { subscriptionsOf } from "./support/subscriptions.ts";
import { closed, NO_MOCK, NO_PREFIX } from "./support/unusable.ts";

export type { NodeRedisClient, NodeRedisCluster, NodeRedisSentinel };

/** Requests texts, as the user may have set the client to return Buffers. */
const TEXTS = { typeMapping: {} };

/** Options of {@link nodeRedis}. */
export interface NodeRedisOptions {
  /**
   * Whether messages wake waiting callers; with `false` they poll. Messages need one more connection for all callers, a
   * duplicate of the client, of one client of the pool, or of one node of the cluster. The adapter opens it at the first
   * wait, and closes it about 30 s after the last one. This connection does not keep the process alive.
   * @default true
   */
  wakeups?: boolean | undefined;
}

/**
 * Locks over a client, pool, cluster or sentinel of node-redis (the npm package `redis`) 4, 5 or 6. You configure the
 * client, connect it before the first lock, and close it.
 *
 * @param client From `createClient`, `createClientPool`, `createCluster` or `createSentinel`.
 * @param options Whether messages wake waiting callers.
 * @throws {TypeError} if it is another client, or answers by callbacks (redis 3, `legacyMode`, `legacy()`). Also if it has a
 *   `keyPrefix`, which the client does not put before the keys of a lock: use the `prefix` option of `createLocks`. Also if
 *   it moves between independent servers, as a client of `createMultiDbClient` does.
 * @example
 * ```ts
 * import { createClient } from "redis";
 * import { createLocks } from "holdfast";
 * import { nodeRedis } from "holdfast/node-redis";
 *
 * const client = await createClient({ url: process.env.REDIS_URL }).on("error", console.error).connect();
 * const locks = createLocks(nodeRedis(client));
 * ```
 */
export function nodeRedis(
  client: NodeRedisClient | NodeRedisCluster | NodeRedisSentinel,
  options?: NodeRedisOptions,
): Transport;
/**
 * For `clients.map(nodeRedis)`.
 *
 * @param index The position of the client in its array. Has no effect.
 */
export function nodeRedis(client: NodeRedisClient | NodeRedisCluster | NodeRedisSentinel, index: number): Transport;
export function nodeRedis(
  client: NodeRedisClient | NodeRedisCluster | NodeRedisSentinel,
  options: NodeRedisOptions | number = {},
): Transport {
  const { wakeups = true } = options as NodeRedisOptions;
  assertUsable(client);
  const transport: Transport = withDeleteIf(over(client));
  transport.sharesProcess = true;
  if (!wakeups) return transport;
  if ("getMasterNode" in client)
    transport.wakeups = subscriptionsOf(client, (events) => sentinelSubscriber(client, events));
  else {
    const duplicate = duplicator(client);
    if (duplicate) transport.wakeups = subscriptionsOf(client, (events) => subscriber(duplicate, events));
  }
  return transport;
}

/** Refuses a client over which every lock would fail. */
function assertUsable(client: object): void {
  const { sendCommand, isOpen, multi, options, then, _keyPrefix, _mgr } = Object(client);
  if (then) throw new TypeError("nodeRedis() expects a client but got a promise. Add await before connect().");
  if (typeof sendCommand !== "function" || "call" in client) {
    throw new TypeError(`nodeRedis() expects a client, pool, cluster or sentinel from the redis package. ${NO_MOCK}`);
  }
  // Clients that return promises have `isOpen`.
  if (options?.legacyMode || (multi && isOpen === undefined)) {
    throw new TypeError(
      "nodeRedis(): this client uses callbacks. Use createClient() from redis 4 or later, without legacyMode or legacy().",
    );
  }
  // `createMultiDbClient()` and similar clients have this member.
  if (_mgr) {
    throw new TypeError(
      "nodeRedis(): this client fails over between independent servers, so two callers could hold the same lock. Use a client for a single server, or quorum() with one client per server.",
    );
  }
  if (_keyPrefix) throw new TypeError(`nodeRedis(): ${NO_PREFIX}`);
}

function over(client: NodeRedisClient | NodeRedisCluster | NodeRedisSentinel): Transport {
  if ("masters" in client) return overCluster(client);
  const send =
    "getMasterNode" in client
      ? (args: string[]) => client.sendCommand(false, args, TEXTS)
      : (args: string[]) => client.sendCommand(args, TEXTS);
  return scripted(whileOpen(client, send));
}

function overCluster(cluster: NodeRedisCluster): Transport {
  const send = (args: string[], key: string | undefined) =>
    cluster.sendCommand(key === undefined ? undefined : routingKey(key), false, args, TEXTS);
  return {
    ...scripted(whileOpen(cluster, send)),
    nodes: () => {
      const known = cluster.masters.map((node) => {
        // `nodeClient` returns a promise in version 4, and the client itself later. It connects on first use.
        const connected = async () => cluster.nodeClient(node) as Promise<NodeRedisClient>;
        return scripted(async (args) => (await connected()).sendCommand(args, TEXTS));
      });
      return primaries(known);
    },
  };
}

/** Refuses commands of a client that is not connected, as some versions reject them with unrelated errors. */
function whileOpen(client: { isOpen?: boolean }, send: SendCommand): SendCommand {
  return (args, key) => (client.isOpen === false ? Promise.reject(closed()) : send(args, key));
}
