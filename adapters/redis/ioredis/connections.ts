// The connections that the ioredis adapter duplicates from the application's client.

import type { Subscriber, SubscriberEvents } from "../../support/subscriptions.ts";
import { withTimeLimit } from "../../support/timers.ts";
import type { DedicatedConnection } from "../confirming-connection.ts";
import { createWriteBatcher } from "../write-batcher.ts";

/** The members of the application's client that the adapter uses to open another connection. */
interface OriginalClient {
  status?: string;
  options?: { sentinels?: object[] | null; tls?: object };
  /** Private to ioredis. Only the connector knows the Sentinels that the client has discovered. */
  connector?: { sentinelIterator?: { sentinels?: object[] } };
  /** The socket, which exists while the status is "ready". */
  stream: {
    /** Private to Node.js. The hostname, if Sentinel announced one, which a certificate may have to match. */
    _host?: string | null;
    remoteAddress?: string;
    remotePort?: number;
    encrypted?: boolean;
  };
  duplicate(options: object): DuplicateClient;
}

/** The members of a duplicated client that the adapter uses. */
interface DuplicateClient {
  status: string;
  connect(): Promise<unknown>;
  call(...args: string[]): Promise<unknown>;
  subscribe(channel: string): Promise<unknown>;
  unsubscribe(channel: string): Promise<unknown>;
  disconnect(): void;
  stream?: { cork(): void; uncork(): void; unref?(): void };
  on(event: string, listener: (...args: never[]) => void): unknown;
}

/** Overrides for a dedicated connection, which some of the user's client options would break. */
const DUPLICATE_OPTIONS = {
  lazyConnect: true,
  retryStrategy: null,
  reconnectOnError: null,
  autoResubscribe: false,
  enableOfflineQueue: true,
  enableReadyCheck: false,
  enableAutoPipelining: false,
  commandTimeout: undefined,
  socketTimeout: undefined,
  readOnly: false,
  keyPrefix: "",
  himportFieldsets: undefined,
  // ioredis 6 would wait for responses to these CLIENT commands and miss a "max number of clients reached" error.
  disableClientInfo: true,
  maintNotifications: "disabled",
  // The failover detector's connections would keep the process alive.
  failoverDetector: false,
};

/** Short timeouts, because ioredis would wait for a dead Sentinel longer than we wait for the whole connection. */
const SENTINEL_OPTIONS = { connectTimeout: 1000, sentinelCommandTimeout: 1000, sentinelRetryStrategy: null };

/** How long to try the Sentinels, in milliseconds. This is enough to skip two dead ones. */
const DISCOVERY_TIMEOUT = 2500;

type Events = Pick<SubscriberEvents, "onEnded"> & Partial<SubscriberEvents>;

interface ConnectionHandle {
  connection(): DuplicateClient;
  opened: Promise<unknown>;
  close(): void;
}

function duplicateClient(client: OriginalClient, { onMessage, onEnded }: Events, overrides?: object): ConnectionHandle {
  const connection = client.duplicate({ ...DUPLICATE_OPTIONS, ...overrides });
  // The socket is created shortly after `connect()`, and ioredis creates another one behind a proxy or Sentinel.
  const unreference = () => connection.stream?.unref?.();
  connection.on("connect", unreference);
  connection.on("error", onEnded);
  connection.on("end", () => onEnded(new Error("the connection was closed")));
  if (onMessage) connection.on("message", onMessage);

  function close(): void {
    // For a socket that is already closed, ioredis would start a timer that keeps the process alive for 2 seconds.
    if (connection.status !== "end") connection.disconnect();
  }

  const opened = connection.connect();
  setTimeout(unreference);
  return { connection: () => connection, opened, close };
}

/**
 * Asks the Sentinels first, because the application's client may still be on an old primary. If they do not respond,
 * this connects to the same server as that client.
 */
function duplicateWithSentinels(client: OriginalClient, events: Events): ConnectionHandle {
  const sentinels = client.connector?.sentinelIterator?.sentinels ?? client.options?.sentinels;

  let isOpen = false;
  let isClosed = false;
  let failure: unknown;

  function onEnded(error: unknown): void {
    failure ??= error;
    if (isOpen) events.onEnded(error);
  }

  let current = duplicateClient(client, { ...events, onEnded }, { ...SENTINEL_OPTIONS, sentinels });

  async function open(): Promise<void> {
    try {
      await withTimeLimit(current.opened, DISCOVERY_TIMEOUT);
      // ioredis carries on after some errors, such as a refused SELECT.
      if (failure) throw failure;
      isOpen = true;
    } catch (error) {
      current.close();
      const address = !isClosed && addressOf(client);
      if (!address) throw failure ?? error;
      current = duplicateClient(client, events, address);
      await current.opened;
    }
  }

  function close(): void {
    isClosed = true;
    current.close();
  }

  return { connection: () => current.connection(), opened: open(), close };
}

/** The options that lead directly to the server that a Sentinel client is connected to, if there is one. */
function addressOf({ status, stream, options }: OriginalClient): object | undefined {
  if (status !== "ready") return undefined;

  const host = stream._host ?? stream.remoteAddress;
  return { sentinels: null, host, port: stream.remotePort, tls: stream.encrypted ? options?.tls : undefined };
}

function openConnection(client: object, events: Events): ConnectionHandle {
  const original = client as OriginalClient;
  return original.options?.sentinels ? duplicateWithSentinels(original, events) : duplicateClient(original, events);
}

/** `nodes` are the client itself, or the primaries of a cluster. Messages reach all of them, so any one will do. */
export function openSubscriber(nodes: object[], events: SubscriberEvents): Subscriber {
  const node = nodes[Math.floor(Math.random() * nodes.length)];
  if (!node) throw new Error("the cluster client has not discovered any nodes yet");
  const { connection, opened, close } = openConnection(node, events);
  return {
    opened,
    subscribe: (channel) => connection().subscribe(channel),
    unsubscribe: (channel) => connection().unsubscribe(channel),
    close,
  };
}

export function openDedicatedConnection(client: object, onEnded: SubscriberEvents["onEnded"]): DedicatedConnection {
  const { connection, opened, close } = openConnection(client, { onEnded });
  let batchNextWrite: (() => void) | undefined;
  function send(args: string[]): Promise<unknown> {
    batchNextWrite ??= createWriteBatcher(connection());
    batchNextWrite();
    return connection().call(...args);
  }
  return { opened, send, close };
}
