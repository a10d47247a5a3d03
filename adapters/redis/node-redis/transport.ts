// This folder has what only the node-redis adapter needs. This file sends its commands.

import type { Transport } from "../../../src/api/transport.ts";
import { AdapterError } from "../../../src/backend/adapter-error.ts";
import type { SendCommand } from "../../support/command.ts";
import { Backlog } from "../backlog.ts";
import { clientClosedError, translateRedirection } from "../errors.ts";
import { withReplicas } from "../replicas.ts";
import { createRedisTransport, primariesOrPlaceholder, type SlotNode, type SlotRange } from "../transport.ts";
import {
  type AnyNodeRedisClient,
  isCluster,
  type NodeRedisClient,
  type NodeRedisCluster,
  type NodeRedisSentinel,
  STRING_REPLIES,
} from "./client.ts";
import { openDedicatedConnection } from "./connections.ts";
import { createCheckedSender } from "./handshake.ts";

/** Sends over the client's own connections. adapters/support/command.ts builds the commands. */
export function createClientTransport(client: AnyNodeRedisClient): Transport {
  if (isCluster(client)) return createClusterTransport(client);

  return backlogOf(client).transport(withClosedCheck(client, createCheckedSender(client)));
}

function createClusterTransport(cluster: NodeRedisCluster): Transport {
  const send: SendCommand = async ({ words, key }) => {
    try {
      return await cluster.sendCommand(key, false, words, STRING_REPLIES);
    } catch (error) {
      const { name, message } = Object(error);
      // The client throws a `TypeError` while it does not know which node owns the slot.
      throw name === "TypeError" ? new AdapterError(message) : translateRedirection(error);
    }
  };

  // `nodeClient` connects on first use.
  const sendTo = async (node: object, words: string[]) =>
    ((await cluster.nodeClient(node)) as NodeRedisClient).sendCommand(words, STRING_REPLIES);

  return {
    ...createRedisTransport(cluster, withClosedCheck(cluster, send)),
    nodes: () =>
      primariesOrPlaceholder(
        cluster.masters.map((node) => createRedisTransport(node, ({ words }) => sendTo(node, words))),
      ),
    // node-redis has no public way to reload its slots.
    async refreshNodes() {
      const replies = await Promise.all(cluster.masters.map((node) => sendTo(node, ["CLUSTER", "SLOTS"])));
      if (replies.length === 0 || knowsEveryShard(cluster, replies.flat() as SlotRange[])) return;

      const details = { definitive: true, hint: "Connect a new client to list its locks" };
      throw new AdapterError("the cluster has a shard that this client has not discovered", details);
    },
  };
}

/** A known node may have become a replica in a failover, or have a new ID, and still has its shard's keys. */
function knowsEveryShard({ masters }: NodeRedisCluster, ranges: SlotRange[]): boolean {
  const known = new Set(masters.flatMap(({ id, address }) => [id, address]));
  const isKnown = ([host, port, id]: SlotNode) => known.has(id) || known.has(`${host}:${port}`);
  const primaryOf = ([_first, _last, [_host, _port, id]]: SlotRange) => id;

  // The nodes learn of a replica at different times, so one response that lists it is enough.
  const reachable = new Set(ranges.filter(([_first, _last, ...nodes]) => nodes.some(isKnown)).map(primaryOf));
  return reachable.size > 0 && ranges.every((range) => reachable.has(primaryOf(range)));
}

/** Rejects commands while the client is closed, because some kinds of client would fail with a misleading error. */
function withClosedCheck(client: { isOpen?: boolean }, send: SendCommand): SendCommand {
  return (command) => (client.isOpen === false ? Promise.reject(clientClosedError()) : send(command));
}

/** Sends writes over a second connection, on which it waits for the replicas. */
export function createConfirmingTransport(
  client: NodeRedisClient | NodeRedisSentinel,
  replicas: number | "all",
): Transport {
  return withReplicas(createClientTransport(client), replicas, {
    client,
    isClosed: () => client.isOpen === false,
    send: (words) => createCheckedSender(client)({ kind: "read", words }),
    // node-redis keeps its record of `select()` private.
    configuredDatabase: (client as { options?: { database?: number } }).options?.database,
    connect: (onEnded) => openDedicatedConnection(client, onEnded),
  });
}

/** The members with which a client reports the state of its connection. */
interface Emitter {
  constructor: {
    /** This event of the client's `EventEmitter` observes errors without marking them as handled. */
    errorMonitor: symbol;
  };
  isOpen: boolean;
  /** A pool lacks it, and bounds its own queue. */
  isReady?: boolean;
  options?: { commandOptions?: { timeout?: number } };
  on(event: "ready" | symbol, listener: (error: unknown) => void): Emitter;
  off(event: "ready" | symbol, listener: (error: unknown) => void): Emitter;
}

/** The commands that are held back while this client connects. */
export function backlogOf(client: object): Backlog {
  const emitter = client as unknown as Emitter;
  const { errorMonitor } = emitter.constructor;
  return Backlog.of(client, {
    isConnecting: () => !!errorMonitor && emitter.isOpen && emitter.isReady === false,
    commandTimeout: emitter.options?.commandOptions?.timeout,
    watch(onReady, onError) {
      emitter.on("ready", onReady).on(errorMonitor, onError);
      return () => emitter.off("ready", onReady).off(errorMonitor, onError);
    },
  });
}
