// The connections that the node-redis adapter duplicates from the application's client.

import type { Subscriber, SubscriberEvents } from "../../support/subscriptions.ts";
import type { DedicatedConnection } from "../confirming-connection.ts";
import { clientClosedError } from "../errors.ts";
import {
  isCluster,
  isSentinel,
  type NodeRedisClient,
  type NodeRedisCluster,
  type NodeRedisSentinel,
  STRING_REPLIES,
} from "./client.ts";

interface OriginalClient {
  options?: { socket?: object };
  duplicate(options: object): DuplicateClient;
}

/** A Sentinel client resends commands after a failover, and only this private method exposes its primary's client. */
interface OriginalSentinel extends NodeRedisSentinel {
  _execute(isReadonly: boolean, task: (client: OriginalClient) => DuplicateClient): Promise<DuplicateClient>;
}

interface DuplicateClient extends NodeRedisClient {
  connect(): Promise<unknown>;
  subscribe(channel: string, listener: (message: string, channel: string) => void): Promise<unknown>;
  unsubscribe(channel: string): Promise<unknown>;
  unref(): void;
  destroy(): void;
  on(event: string, listener: (error?: unknown) => void): unknown;
}

/** Returns a function that duplicates the client, or one client of a pool or cluster. */
export function duplicatorOf(client: NodeRedisClient | NodeRedisCluster): CreateDuplicate | undefined {
  if (isCluster(client)) {
    return async () => {
      // A published message reaches every node of a cluster, so any node will do.
      const { masters } = client;
      const node = masters[Math.floor(Math.random() * masters.length)];
      if (!node) throw new Error("the cluster client has not discovered any nodes yet");
      return duplicateClient(await client.nodeClient(node));
    };
  }
  if (client.duplicate) return () => duplicateClient(client as OriginalClient);
  const pool = client as { execute?(task: (client: OriginalClient) => DuplicateClient): Promise<DuplicateClient> };
  return pool.execute && (async () => (await pool.execute?.(duplicateClient)) as DuplicateClient);
}

/** Overrides the options of the user's client that would break a dedicated connection. */
function duplicateClient(client: OriginalClient): DuplicateClient {
  return client.duplicate({
    socket: { ...client.options?.socket, reconnectStrategy: false, socketTimeout: undefined },
    disableOfflineQueue: false,
    readonly: false,
    // With `asap`, WAIT would be sent before the write that it has to confirm.
    commandOptions: undefined,
    clientSideCache: undefined,
    emitInvalidate: false,
    // Pings need a timer and maintenance notifications need a second connection. Both would keep the process alive.
    pingInterval: undefined,
    maintNotifications: "disabled",
  });
}

type CreateDuplicate = () => DuplicateClient | Promise<DuplicateClient>;

function openConnection(createDuplicate: CreateDuplicate, onEnded: SubscriberEvents["onEnded"]) {
  let connection: DuplicateClient | undefined;
  let closed = false;

  async function open(): Promise<void> {
    connection = await createDuplicate();
    if (closed) return;

    connection.unref();
    connection.on("error", onEnded);
    connection.on("end", () => onEnded());
    await connection.connect();
    if (closed) close();
  }

  function close(): void {
    closed = true;
    // This throws if the connection is already closed.
    try {
      connection?.destroy();
    } catch {}
  }

  return { connection: () => connection, opened: open(), close };
}

export function openDedicatedConnection(
  client: NodeRedisClient | NodeRedisSentinel,
  onEnded: SubscriberEvents["onEnded"],
): DedicatedConnection {
  const createDuplicate = () =>
    isSentinel(client)
      ? (client as OriginalSentinel)._execute(false, duplicateClient)
      : duplicateClient(client as OriginalClient);
  const { connection, opened, close } = openConnection(createDuplicate, onEnded);

  async function send(args: string[]): Promise<unknown> {
    // The client's own error would suggest that the application has closed it.
    if (!connection()?.isOpen) throw new Error("the connection was closed");
    return connection()?.sendCommand(args, STRING_REPLIES);
  }
  return { opened, send, close };
}

export function openSubscriber(createDuplicate: CreateDuplicate, { onMessage, onEnded }: SubscriberEvents): Subscriber {
  const { connection, opened, close } = openConnection(createDuplicate, onEnded);
  const lastByChannel = new Map<string, Promise<unknown>>();

  // node-redis loses a listener that resubscribes to a channel before the server has confirmed the UNSUBSCRIBE.
  function sendAfterPrevious(channel: string, send: () => Promise<unknown> | undefined): Promise<unknown> {
    const sent = Promise.resolve(lastByChannel.get(channel)).then(send, send);
    lastByChannel.set(channel, sent);
    return sent.finally(() => {
      if (lastByChannel.get(channel) === sent) lastByChannel.delete(channel);
    });
  }

  return {
    opened,
    subscribe: (channel) =>
      sendAfterPrevious(channel, () => connection()?.subscribe(channel, (text, from) => onMessage(from, text))),
    unsubscribe: (channel) => sendAfterPrevious(channel, () => connection()?.unsubscribe(channel)),
    close,
  };
}

/** Subscribes over the Sentinel client's own pub/sub connection, which follows the primary automatically. */
export function openSentinelSubscriber(sentinel: NodeRedisSentinel, { onMessage }: SubscriberEvents): Subscriber {
  const channels = new Set<string>();
  const listener = (text: unknown, channel: unknown) => onMessage(channel as string, text as string);

  async function unsubscribe(channel: string): Promise<void> {
    channels.delete(channel);
    // A closed client would reconnect to send this.
    if (sentinel.isOpen) await sentinel.unsubscribe(channel, listener);
  }

  return {
    opened: Promise.resolve(),
    async subscribe(channel) {
      // A closed client would open a connection that keeps the process alive.
      if (!sentinel.isOpen) throw clientClosedError();

      channels.add(channel);
      return sentinel.subscribe(channel, listener);
    },
    unsubscribe,
    close() {
      for (const channel of channels) unsubscribe(channel).catch(() => {});
    },
  };
}
