// ioredis only resends a command on another socket, so a command had one copy if its socket is still the current one.

import { countResends, hasOriginalMethod, type OnCopy } from "../../support/copies.ts";
import { SharedState } from "../../support/shared-state.ts";
import { type IoredisClient, type IoredisCluster, isCluster } from "./client.ts";

interface Client extends IoredisClient {
  stream?: { writable: boolean };
  once(event: "ready", listener: () => void): unknown;
}

interface Cluster {
  nodes(role: "all"): Client[];
  on(event: "-node", listener: () => void): unknown;
}

/** The socket to which a command is first written. It is unknown while the command waits in the offline queue. */
interface FirstSocket {
  stream?: Client["stream"];
}

/** All commands in a client's offline queue share this, so that they add only one listener. */
const NEXT_SOCKETS = /* @__PURE__ */ new WeakMap<object, FirstSocket>();

/** How many nodes each cluster has dropped. */
const DROPPED_NODES = /* @__PURE__ */ new SharedState<{ count: number }>("holdfast.droppedNodes");

export function canCountCopies(client: IoredisClient): boolean {
  // Both `Redis` and `Cluster` override the `sendCommand` of their base class.
  return hasOriginalMethod(client, "call") && hasOriginalMethod(client, "sendCommand", { definitions: 2 });
}

/** Runs `send`, which passes one command to the client, and reports that command's copies. */
export function countCopies(
  client: IoredisClient,
  onCopy: OnCopy | undefined,
  send: () => Promise<unknown>,
): Promise<unknown> {
  if (!onCopy) return send();
  return countResends(onCopy, () => (isCluster(client) ? watchNodes(client) : watchSocket(client as Client)), send);
}

function watchSocket(client: Client): () => boolean {
  const { status, stream } = client;
  const first = status === "ready" && stream?.writable ? { stream } : awaitNextSocket(client);
  return () => !first.stream || first.stream !== client.stream;
}

function awaitNextSocket(client: Client): FirstSocket {
  const known = NEXT_SOCKETS.get(client);
  if (known) return known;

  const next: FirstSocket = {};
  NEXT_SOCKETS.set(client, next);
  client.once("ready", () => {
    NEXT_SOCKETS.delete(client);
    next.stream = client.stream;
  });
  return next;
}

/** A redirection can lead a command to any node, even to one that is added and dropped again before the response. */
function watchNodes(client: IoredisCluster): () => boolean {
  const cluster = client as unknown as Cluster;
  const dropped = DROPPED_NODES.getOrCreate(cluster, () => countDroppedNodes(cluster));
  const listSockets = () => cluster.nodes("all").flatMap(({ stream }) => (stream ? [stream] : []));

  const droppedBefore = dropped.count;
  const socketsBefore = new Set(listSockets());
  return () => {
    if (dropped.count !== droppedBefore || socketsBefore.size === 0) return true;
    return listSockets().some((socket) => !socketsBefore.has(socket));
  };
}

function countDroppedNodes(cluster: Cluster): { count: number } {
  const dropped = { count: 0 };
  cluster.on("-node", () => void dropped.count++);
  return dropped;
}
