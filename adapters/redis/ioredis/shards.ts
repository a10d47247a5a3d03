// The shards of an ioredis `Cluster`, which `list()` scans one by one. `nodes()` alone is not enough, because it lacks
// a primary whose connection has closed, and returns the seed nodes while the client connects.

import type { Transport } from "../../../src/api/transport.ts";
import { createRedisTransport, type SlotRange } from "../transport.ts";
import { connectionOptionsOf, type IoredisClient, type IoredisCluster } from "./client.ts";
import { createClientTransport } from "./transport.ts";

/** What the client knows about its slots. It is not in the public type, so that any client still matches that. */
interface SlotMap {
  /** For each slot, the addresses of its nodes, starting with the primary. Empty until the client has connected. */
  slots: [primary: string, ...replicas: string[]][];
  refreshSlotsCache(onDone: (error?: unknown) => void): void;
}

type Cluster = IoredisCluster & SlotMap;

interface Shard {
  /** The primary's address. */
  address: string;
  /** One of its slots, if the client knows any. */
  slot?: number;
}

function hasSlotMap(cluster: IoredisCluster): cluster is Cluster {
  return "slots" in cluster;
}

function addressOf(node: IoredisClient): string {
  const { host, port } = connectionOptionsOf(node);
  return `${host}:${port}`;
}

function listShards(cluster: Cluster): Shard[] {
  // A redirection overwrites the primary of a whole range of slots until they are reloaded, so the nodes count too.
  const addresses = cluster.status === "ready" ? cluster.nodes("master").map(addressOf) : [];
  const shards = new Map<string, Shard>(addresses.map((address) => [address, { address }]));

  cluster.slots.forEach(([address], slot) => void shards.set(address, { address, slot }));
  return [...shards.values()];
}

/** Resolves to the client of a shard's primary, and reloads the slots if ioredis has forgotten it. */
async function findPrimary(cluster: Cluster, { address, slot }: Shard): Promise<IoredisClient> {
  const findAt = (wanted?: string) => cluster.nodes("master").find((node) => addressOf(node) === wanted);
  if (!findAt(address)) await new Promise((resolve) => cluster.refreshSlotsCache(resolve));

  // After a failover, the slot leads to the new primary.
  const successor = slot === undefined ? undefined : cluster.slots[slot]?.[0];
  const primary = findAt(address) ?? findAt(successor);
  if (!primary) throw new Error(`the cluster client has no connection to ${address}`);
  return primary;
}

/** Stays with the first connection that responds, because a cursor means nothing to another or a restarted server. */
function createShardTransport(cluster: Cluster, shard: Shard): Transport {
  let scannedNode: IoredisClient | undefined;

  return createRedisTransport(cluster, async ({ words }) => {
    const node = scannedNode ?? (await findPrimary(cluster, shard));
    const reply = await node.call(...(words as [string]));
    scannedNode = node;
    return reply;
  });
}

const removedNodeError = () => new Error("the client has asked a node that is no longer in the cluster");

/** The client asks a random node. One that was removed may still run, and then has no slots. */
async function fetchSlots(cluster: Cluster): Promise<SlotRange[]> {
  for (const node of [cluster, ...cluster.nodes("master")]) {
    const ranges = (await node.call("CLUSTER", "SLOTS")) as SlotRange[];
    if (ranges.length > 0) return ranges;
  }
  throw removedNodeError();
}

/** An idle client does not learn of a new shard by itself. */
export async function reloadSlots(cluster: IoredisCluster): Promise<void> {
  if (cluster.status === "end" || !hasSlotMap(cluster)) return;
  // It has never been connected, so it has no shards at all.
  if (cluster.slots.length === 0) return;

  // Ask first, because a reload opens a connection, which a full server refuses and a hung replica delays.
  const ranges = await fetchSlots(cluster);
  const known = new Set(listShards(cluster).map(({ address }) => address));
  if (ranges.every(([_first, _last, [host, port]]) => known.has(`${host}:${port}`))) return;

  const error = await new Promise((resolve) => cluster.refreshSlotsCache(resolve));
  if (error) throw error;
  // A reload from a removed node keeps the old slots, and drops every connection.
  if (cluster.nodes("master").length === 0) throw removedNodeError();
}

export function createShardTransports(cluster: IoredisCluster): Transport[] {
  if (cluster.status === "end" || !hasSlotMap(cluster)) return cluster.nodes("master").map(createClientTransport);
  return listShards(cluster).map((shard) => createShardTransport(cluster, shard));
}
