// What the node-redis adapter knows about the application's client.

import { KEY_PREFIX_UNSUPPORTED, wrongClientAdvice } from "../errors.ts";

/** The members of a node-redis client or pool that the adapter uses. */
export interface NodeRedisClient {
  /** False before `connect()` and after the client has been closed. */
  isOpen?: boolean;
  /** Sends a command as an array of strings and resolves to the reply. `options` apply to this command only. */
  sendCommand(args: string[], options?: object): Promise<unknown>;
  /** Clients only: creates another client with the same settings, which the adapter uses for pub/sub and `replicas`. */
  duplicate?(...options: never[]): unknown;
  /** Pools only: runs a task with one of the pool's clients. */
  execute?(...task: never[]): unknown;
}

/** The members of a node-redis cluster that the adapter uses. */
export interface NodeRedisCluster {
  /** False before `connect()` and after the cluster has been closed. */
  isOpen?: boolean;
  /** Sends a command to the node that owns `firstKey`, or to any node if there is no key. */
  sendCommand(firstKey: string | undefined, isReadonly: boolean, args: string[], options?: object): Promise<unknown>;
  /** The primary nodes, which `list()` scans. */
  masters: {
    /** The node's ID, which can be any string. */
    id: string;
  }[];
  /** Returns the client for a primary node, or a promise of it. */
  // biome-ignore lint/suspicious/noExplicitAny: the versions disagree on the types of a node, and of its client
  nodeClient(node: any): any;
}

/** The members of a node-redis Sentinel client that the adapter uses. */
export interface NodeRedisSentinel {
  /** False before `connect()` and after the client has been closed. */
  isOpen: boolean;
  /** Sends a command to the primary, or to a replica if it is read-only. */
  sendCommand(isReadonly: boolean, args: string[], options?: object): Promise<unknown>;
  /** Identifies a Sentinel client. The adapter does not call it. */
  getMasterNode(): unknown;
  /** Subscribes over the client's own pub/sub connection, which follows the primary after a failover. */
  subscribe(channel: string, listener: (message: unknown, channel: unknown) => void): Promise<unknown>;
  /** Unsubscribes this listener. */
  unsubscribe(channel: string, listener: (message: unknown, channel: unknown) => void): Promise<unknown>;
}

export type AnyNodeRedisClient = NodeRedisClient | NodeRedisCluster | NodeRedisSentinel;

/** Requests string responses, because the user may have configured the client to return Buffers. */
export const STRING_REPLIES: object = { typeMapping: {} };

/** A pool does not expose its maximum, and the application may have grown it beyond our own concurrency. */
const DEFAULT_POOL_SIZE = 100;

export function isCluster(client: AnyNodeRedisClient): client is NodeRedisCluster {
  return "masters" in client;
}

export function isSentinel(client: AnyNodeRedisClient): client is NodeRedisSentinel {
  return "getMasterNode" in client;
}

/** Whether the client sends its commands over one connection at a time, which the adapter can duplicate. */
export function hasSingleConnection(client: AnyNodeRedisClient): boolean {
  if (isSentinel(client)) return "_execute" in client;
  if (isCluster(client)) return false;
  return !!client.duplicate;
}

/** Returns `undefined` if the number is unknown, as it is for a cluster. */
export function countConnections(client: AnyNodeRedisClient): number | undefined {
  if (hasSingleConnection(client)) return 1;
  return "totalClients" in client ? DEFAULT_POOL_SIZE : undefined;
}

/** The members that tell a usable client from the other values that applications pass. */
interface UncheckedClient {
  then?: unknown;
  sendCommand?: unknown;
  multi?: unknown;
  /** Only promise-based clients have it. */
  isOpen?: boolean;
  /** Version 4.0 lacks it. */
  isReady?: boolean;
  options?: { legacyMode?: boolean; database?: number; disableOfflineQueue?: boolean };
  masters?: { client?: UncheckedClient }[];
  /** Came with version 6. */
  clientUnblock?: unknown;
  /** Private to node-redis. It came with version 5. */
  _self?: unknown;
  /** Private to node-redis. The options of a cluster, which early releases of version 5 hide. */
  _options?: { defaults?: UncheckedClient["options"] };
  /** Private to node-redis. */
  _keyPrefix?: unknown;
  /** Private to node-redis. It identifies clients such as those from `createMultiDbClient()`. */
  _mgr?: unknown;
}

/** Throws if locks cannot work with this client. */
export function assertUsable(client: object): void {
  const { sendCommand, isOpen, multi, options, then, _keyPrefix, _mgr }: UncheckedClient = client ?? {};
  if (then) throw new TypeError("nodeRedis() expects a client but got a promise. Add await before connect().");
  if (typeof sendCommand !== "function" || "call" in client) {
    throw new TypeError(
      `nodeRedis() expects a client, pool, cluster or sentinel from the redis package. ${wrongClientAdvice(client)}`,
    );
  }
  if ("getMasters" in client && !("masters" in client)) {
    throw new TypeError("nodeRedis(): a cluster needs redis 4.6 or later. Upgrade the redis package.");
  }
  if (options?.legacyMode || (multi && isOpen === undefined)) {
    throw new TypeError(
      "nodeRedis(): this client uses callbacks. Use createClient() from redis 4 or later, without legacyMode or legacy().",
    );
  }
  if (_mgr) {
    throw new TypeError(
      "nodeRedis(): this client fails over between independent servers, so two callers could hold the same lock. Use a client for a single server, or quorum() with one client per server.",
    );
  }
  if (_keyPrefix) throw new TypeError(`nodeRedis(): ${KEY_PREFIX_UNSUPPORTED}`);

  assertSafeVersion(client);
}

/** Throws for the clients that can grant a lock that is held. They do not report their version. */
function assertSafeVersion(client: UncheckedClient): void {
  // It writes its queue to a socket that has been reset, and on the next one each command gets another's response.
  if (isVersion5(client) && !hasNoOfflineQueue(client)) {
    throw new TypeError(
      'nodeRedis(): redis 5 can mix up its responses after a reconnection, so two callers could hold the same lock. Upgrade to redis 6, or give the locks a client with "disableOfflineQueue: true". A cluster takes that option in "defaults", and a pool or a Sentinel client has to be upgraded.',
    );
  }

  // Without `isReady`, nothing shows that Redis has refused the SELECT of a new connection.
  const isVersion40 = !!client.multi && !client._self && client.isReady === undefined;
  if (isVersion40 && client.options?.database) {
    throw new TypeError(
      "nodeRedis(): with a database number, redis 4.0 can lock in database 0 instead, so two callers could hold the same lock. Upgrade to redis 4.7 or 6.",
    );
  }
}

/**
 * Only the commands that 6.0.0 added tell it from version 5 on a client, a pool, a cluster and a Sentinel client alike.
 * The fix itself is in a socket class behind a `#private` field, and the version is only sent to Redis, in an optional
 * `CLIENT SETINFO`. New defaults such as the command timeout are no sign, because version 5 can be given the same values.
 * A 5.x release that gained this command without the fix would be accepted. None up to 5.12.5 has it.
 */
function isVersion5({ _self, clientUnblock }: UncheckedClient): boolean {
  return !!_self && !clientUnblock;
}

function hasNoOfflineQueue({ options, masters, _options }: UncheckedClient): boolean {
  if (!masters) return !!options?.disableOfflineQueue;
  return !!(_options?.defaults ?? masters[0]?.client?.options)?.disableOfflineQueue;
}
