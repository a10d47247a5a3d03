// The connections that the ioredis adapter duplicates from the application's client.
import type { Dedicated } from "./confirming-connection.ts";
import type { Subscriber, SubscriberEvents } from "./subscriptions.ts";

/** Exposes the client's socket, if it currently has one. */
export interface Streaming {
  stream?: { cork(): void; uncork(): void; errored?: unknown };
}

/** The members of a duplicated client that the adapter uses. */
interface Duplicate {
  connect(): Promise<unknown>;
  call(...args: string[]): Promise<unknown>;
  subscribe(channel: string): Promise<unknown>;
  unsubscribe(channel: string): Promise<unknown>;
  disconnect(): void;
  stream?: { cork(): void; uncork(): void; unref?(): void };
  on(event: string, listener: (...args: never[]) => void): unknown;
}

/** Overrides for a dedicated connection, which some of the user's client options would break. */
const OPTIONS = {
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

function duplicate(client: object, ended: SubscriberEvents["ended"]) {
  const connection = (client as { duplicate(options: object): Duplicate }).duplicate(OPTIONS);
  // The socket is created shortly after `connect()`, and ioredis creates another one behind a proxy or Sentinel.
  const unreference = () => connection.stream?.unref?.();
  connection.on("connect", unreference);
  connection.on("error", ended);
  connection.on("end", () => ended(new Error("the connection was closed")));
  const opened = connection.connect();
  setTimeout(unreference);
  return { connection, opened, close: () => connection.disconnect() };
}

/** `nodes` are the client itself, or the primaries of a cluster. Messages reach all of them, so any one will do. */
export function subscriber(nodes: object[], { message, ended }: SubscriberEvents): Subscriber {
  const node = nodes[Math.floor(Math.random() * nodes.length)];
  if (!node) throw new Error("the cluster client has not discovered any nodes yet");
  const { connection, opened, close } = duplicate(node, ended);
  connection.on("message", message);
  return {
    opened,
    subscribe: (channel) => connection.subscribe(channel),
    unsubscribe: (channel) => connection.unsubscribe(channel),
    close,
  };
}

export function dedicated(client: object, ended: SubscriberEvents["ended"]): Dedicated {
  const { connection, opened, close } = duplicate(client, ended);
  const gather = gathering(connection);
  function send(args: string[]): Promise<unknown> {
    gather();
    return connection.call(...args);
  }
  return { opened, send, close };
}

/**
 * Sends the first command of a tick immediately and batches the rest into one write, because the socket write is the
 * most expensive part of a command.
 */
export function gathering(client: Streaming): () => void {
  let sent = 0;
  let corked: Streaming["stream"];
  const end = () => {
    sent = 0;
    corked?.uncork();
    corked = undefined;
  };
  return () => {
    // Avoid `queueMicrotask`, because fake timers replace it and the socket would stay corked.
    if (++sent === 1) void Promise.resolve().then(end);
    else if (sent === 2) {
      corked = client.stream;
      corked?.cork();
    }
  };
}
