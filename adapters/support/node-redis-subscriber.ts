import type { Subscriber, SubscriberEvents } from "./subscriptions.ts";

/** The members of a node-redis client or pool that the adapter uses. */
export interface NodeRedisClient {
  /** False before `connect()`, and after the end. */
  isOpen?: boolean;
  /** Sends a command, given as texts, and resolves to Redis' reply; `options` are those of this command. */
  sendCommand(args: string[], options?: object): Promise<unknown>;
  /** Of a client: another one with the same settings, for messages. */
  duplicate?(...options: never[]): unknown;
  /** Of a pool: lends one of its clients. */
  execute?(...task: never[]): unknown;
}

/** The members of a node-redis cluster that the adapter uses. */
export interface NodeRedisCluster {
  /** False before `connect()`, and after the end. */
  isOpen?: boolean;
  /** Sends a command to the server that has this key, or to any if there is none. */
  sendCommand(firstKey: string | undefined, isReadonly: boolean, args: string[], options?: object): Promise<unknown>;
  /** The masters, as `list()` needs them. */
  masters: {
    /** Any text. */
    id: string;
  }[];
  /** The client of a master, or a promise of it. */
  // biome-ignore lint/suspicious/noExplicitAny: the versions disagree on the types of a node, and of its client
  nodeClient(node: any): any;
}

/** The members of a node-redis client of Redis Sentinel that the adapter uses. */
export interface NodeRedisSentinel {
  /** False before `connect()`, and after the end. */
  isOpen: boolean;
  /** Sends a command to the master, or to a replica if it only reads. */
  sendCommand(isReadonly: boolean, args: string[], options?: object): Promise<unknown>;
  /** Only clients of Sentinel have it. The adapter does not call it. */
  getMasterNode(): unknown;
  /** Messages, by a connection that the client makes for them and that follows the master. */
  subscribe(channel: string, listener: (message: unknown, channel: unknown) => void): Promise<unknown>;
  /** Ends that for this listener. */
  unsubscribe(channel: string, listener: (message: unknown, channel: unknown) => void): Promise<unknown>;
}

/** A client that can be duplicated. */
interface Original {
  options?: { socket?: object };
  duplicate(options: object): Duplicate;
}

export interface Duplicate {
  connect(): Promise<unknown>;
  subscribe(channel: string, listener: (message: string, channel: string) => void): Promise<unknown>;
  unsubscribe(channel: string): Promise<unknown>;
  unref(): void;
  destroy?(): void;
  disconnect(): Promise<unknown>;
  on(event: string, listener: (error?: unknown) => void): unknown;
}

/** Returns a function that duplicates the client, or one client of a pool or cluster. */
export function duplicator(
  client: NodeRedisClient | NodeRedisCluster,
): (() => Duplicate | Promise<Duplicate>) | undefined {
  if ("masters" in client) {
    return async () => {
      // A message reaches every node of a cluster: choose one at random.
      const { masters } = client;
      const node = masters[Math.floor(Math.random() * masters.length)];
      if (!node) throw new Error("the cluster client has not discovered any nodes yet");
      return duplicate(await client.nodeClient(node));
    };
  }
  if (client.duplicate) return () => duplicate(client as Original);
  const pool = client as { execute?(task: (client: Original) => Duplicate): Promise<Duplicate> };
  return pool.execute && (async () => (await pool.execute?.(duplicate)) as Duplicate);
}

/** Overrides options of the user's client that would break a connection for messages. */
function duplicate(client: Original): Duplicate {
  return client.duplicate({
    socket: { ...client.options?.socket, reconnectStrategy: false, socketTimeout: undefined },
    disableOfflineQueue: false,
    readonly: false,
    clientSideCache: undefined,
    emitInvalidate: false,
    isolationPoolOptions: undefined,
    // Pings need a timer, and these notifications a second connection: both would keep the process alive.
    pingInterval: undefined,
    maintNotifications: "disabled",
  });
}

export function subscriber(
  make: () => Duplicate | Promise<Duplicate>,
  { message, ended }: SubscriberEvents,
): Subscriber {
  let connection: Duplicate | undefined;
  let closed = false;
  let before: Promise<unknown> = Promise.resolve();

  async function open(): Promise<void> {
    connection = await make();
    if (closed) return;
    connection.unref();
    connection.on("error", ended);
    connection.on("end", () => ended());
    await connection.connect();
    if (closed) await close();
  }

  async function close(): Promise<void> {
    closed = true;
    // Both throw if the connection is closed already.
    try {
      await (connection?.destroy ? connection.destroy() : connection?.disconnect());
    } catch {}
  }

  // node-redis loses a listener that subscribes to a channel again before the server has confirmed the UNSUBSCRIBE.
  function sendAfterPrevious(send: () => Promise<unknown> | undefined): Promise<unknown> {
    const sent = before.then(send);
    before = sent.catch(() => {});
    return sent;
  }

  return {
    opened: open(),
    subscribe: (channel) =>
      sendAfterPrevious(() => connection?.subscribe(channel, (text, from) => message(from, text))),
    unsubscribe: (channel) => sendAfterPrevious(() => connection?.unsubscribe(channel)),
    close: () => void close(),
  };
}

/** Subscribes over the connection that a client of Sentinel keeps for messages. It follows the master by itself. */
export function sentinelSubscriber(sentinel: NodeRedisSentinel, { message }: SubscriberEvents): Subscriber {
  const channels = new Set<string>();
  const heard = (text: unknown, channel: unknown) => message(channel as string, text as string);

  async function unsubscribe(channel: string): Promise<void> {
    channels.delete(channel);
    // A closed client would connect again for this.
    if (sentinel.isOpen) await sentinel.unsubscribe(channel, heard);
  }

  return {
    opened: Promise.resolve(),
    subscribe(channel) {
      channels.add(channel);
      return sentinel.subscribe(channel, heard);
    },
    unsubscribe,
    close() {
      for (const channel of channels) unsubscribe(channel).catch(() => {});
    },
  };
}
