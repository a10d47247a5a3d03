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
    /** The host and port that the node announces. */
    address?: string;
  }[];
  /** Returns the client for a primary node, or a promise of it. */
  // biome-ignore lint/suspicious/noExplicitAny: the types of a node and of its client depend on the cluster's modules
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
  /** Every release has this command, which a wrapper or a test double has no reason to offer. */
  PFMERGE?: unknown;
  /** Came with version 6. */
  clientUnblock?: unknown;
  /** Private to node-redis. */
  _keyPrefix?: unknown;
  /** Private to node-redis. It identifies clients such as those from `createMultiDbClient()`. */
  _mgr?: unknown;
}

export function assertUsable(client: object): void {
  const { sendCommand, then, _keyPrefix, _mgr }: UncheckedClient = client ?? {};
  if (then) throw new TypeError("nodeRedis() expects a client but got a promise. Add await before connect().");
  if (typeof sendCommand !== "function" || "call" in client) {
    throw new TypeError(
      `nodeRedis() expects a client, pool, cluster or sentinel from the redis package. ${wrongClientAdvice(client)}`,
    );
  }
  if (isOldOrLegacy(client)) {
    throw new TypeError(
      'nodeRedis() needs redis 6 or later, without legacy(). Older versions can grant a lock that is held. If your application needs one, run "npm install redis6@npm:redis@6", and import the locks\' client from "redis6".',
    );
  }
  if (_mgr) {
    throw new TypeError(
      "nodeRedis(): this client fails over between independent servers, so two callers could hold the same lock. Use a client for a single server, or quorum() with one client per server.",
    );
  }
  if (_keyPrefix) throw new TypeError(`nodeRedis(): ${KEY_PREFIX_UNSUPPORTED}`);
}

/**
 * A client does not report its version, and only its commands tell it on a client, a pool, a cluster and a Sentinel
 * client alike. A 5.x release that gained `clientUnblock` would be accepted. None up to 5.12.5 has it.
 */
function isOldOrLegacy({ PFMERGE, clientUnblock, multi, isOpen }: UncheckedClient): boolean {
  const isOld = !!PFMERGE && !clientUnblock;
  const usesCallbacks = !!multi && isOpen === undefined;
  return isOld || usesCallbacks;
}
