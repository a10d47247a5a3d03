/**
 * Locks over ioredis.
 *
 * @module holdfast/ioredis
 */
import type { Transport } from "../src/api/transport.ts";
import { primaries, scripted, withDeleteIf } from "./support/scripted.ts";
import { type Subscriber, type SubscriberEvents, subscriptionsOf } from "./support/subscriptions.ts";
import { closed, NO_MOCK, NO_PREFIX } from "./support/unusable.ts";

/** The members of an ioredis client that the adapter uses. */
export interface IoredisClient {
  /** Sends a command, and resolves to Redis' reply. */
  call(command: string, ...args: string[]): Promise<unknown>;
  /** The client's own options. */
  options?: {
    /** Must be empty. */
    keyPrefix?: string | undefined;
    /** Whether the client sends the commands of one turn of the event loop together. */
    enableAutoPipelining?: boolean | undefined;
  };
  /** `end` once the client was closed: then it does not reconnect by itself. */
  status?: string;
  /** Makes another client with the same settings, for messages. */
  duplicate?(...options: never[]): unknown;
}

/** The members of an ioredis cluster that the adapter uses, beyond those of a client. */
export interface IoredisCluster extends IoredisClient {
  /** Returns one client for each master, for `list()`. */
  nodes(role: "master"): IoredisClient[];
  /** Begins a list of commands that are sent together. */
  pipeline(): IoredisPipeline;
}

/** The members of a pipeline that the adapter uses. */
export interface IoredisPipeline {
  /** Adds a command. */
  call(command: string, ...args: string[]): unknown;
  /** Sends the commands, and resolves to an error or a reply for each. */
  exec(): Promise<[error: Error | null, reply: unknown][] | null>;
}

/** Options of {@link ioredis}. */
export interface IoredisOptions {
  /**
   * Whether messages wake waiting callers; with `false` they poll. Messages need one more connection for all callers, a
   * duplicate of the client or of one node of the cluster. The adapter opens it at the first wait, and closes it about 30 s
   * after the last one. This connection does not keep the process alive.
   * @default true, where the client can `duplicate()`
   */
  wakeups?: boolean | undefined;
}

/**
 * Locks over a `Redis` or `Cluster` of ioredis 5 or 6. You configure the client, and you close it.
 *
 * @param client Connected or not: ioredis connects by itself.
 * @param options Whether messages wake waiting callers.
 * @throws {TypeError} if it is not an ioredis client, or has a `keyPrefix`, which on a cluster would put the keys of one
 *   lock on different nodes: use the `prefix` option of `createLocks`.
 * @example
 * ```ts
 * import { Redis } from "ioredis";
 * import { createLocks } from "holdfast";
 * import { ioredis } from "holdfast/ioredis";
 *
 * const locks = createLocks(ioredis(new Redis(process.env.REDIS_URL ?? "redis://127.0.0.1:6379")));
 * ```
 */
export function ioredis(client: IoredisClient | IoredisCluster, options?: IoredisOptions): Transport;
/**
 * For `clients.map(ioredis)`.
 *
 * @param index The position of the client in its array. Has no effect.
 */
export function ioredis(client: IoredisClient | IoredisCluster, index: number): Transport;
export function ioredis(client: IoredisClient | IoredisCluster, options: IoredisOptions | number = {}): Transport {
  const { wakeups = true } = options as IoredisOptions;
  if (typeof client?.call !== "function")
    throw new TypeError(`ioredis() expects an ioredis Redis or Cluster client. ${NO_MOCK}`);
  if (client.options?.keyPrefix) throw new TypeError(`ioredis(): ${NO_PREFIX}`);
  const transport: Transport = { ...withDeleteIf(over(client)), sharesProcess: true };
  if ("nodes" in client) transport.nodes = () => primaries(client.nodes("master").map(over));
  if (wakeups && client.duplicate) transport.wakeups = subscriptionsOf(client, (events) => subscriber(client, events));
  return transport;
}

/** A client's socket, while it has one. */
interface Streaming {
  stream?: { cork(): void; uncork(): void };
}

/** ioredis looks up each command in lower case, which is quicker if it gets the name in lower case. */
const NAMES: Record<string, string> = { SET: "set", EVAL: "eval", EVALSHA: "evalsha" };

function over(client: IoredisClient | IoredisCluster): Transport {
  const gather = gathering(client as Streaming);
  return scripted((args) => {
    if (client.status === "end") return Promise.reject(closed());
    args[0] = NAMES[args[0] as string] as string;
    gather();
    const command = args as [string];
    return "nodes" in client && client.options?.enableAutoPipelining
      ? callAlone(client, command)
      : client.call(...command);
  });
}

/** Sends the first command of a turn at once, and the others in one write: a write is the dearest part of a command. */
function gathering(client: Streaming): () => void {
  let sent = 0;
  let corked: Streaming["stream"];
  const end = () => {
    sent = 0;
    corked?.uncork();
    corked = undefined;
  };
  return () => {
    // Not `queueMicrotask`, which fake timers replace: the socket would stay corked.
    if (++sent === 1) void Promise.resolve().then(end);
    else if (sent === 2) {
      corked = client.stream;
      corked?.cork();
    }
  };
}

/** Before 5.11 a cluster's automatic pipelines take a script's hash for a key, and send the script to the wrong node. */
async function callAlone(cluster: IoredisCluster, command: [string]): Promise<unknown> {
  const pipeline = cluster.pipeline();
  pipeline.call(...command);
  const answers = await pipeline.exec();
  const [error, reply] = answers?.[0] ?? [new Error("the cluster did not respond")];
  if (error) throw error;
  return reply;
}

/** The members of a duplicate that the adapter uses. */
interface Duplicate {
  connect(): Promise<unknown>;
  subscribe(channel: string): Promise<unknown>;
  unsubscribe(channel: string): Promise<unknown>;
  disconnect(): void;
  stream?: { unref?(): void };
  on(event: string, listener: (...args: never[]) => void): unknown;
}

/** Options for the connection for messages, where those of the user's client would break it. */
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
  // ioredis 6 would wait for the replies to these CLIENT commands, and lose the error of a server that has too many clients.
  disableClientInfo: true,
  maintNotifications: "disabled",
  // Its connections keep the process alive.
  failoverDetector: false,
};

function subscriber(client: IoredisClient | IoredisCluster, { message, ended }: SubscriberEvents): Subscriber {
  // A message reaches every node of a cluster: choose one at random.
  const nodes = "nodes" in client ? client.nodes("master") : [client];
  const node = nodes[Math.floor(Math.random() * nodes.length)] as { duplicate(options: object): Duplicate } | undefined;
  if (!node) throw new Error("the cluster client has not discovered any nodes yet");
  const connection = node.duplicate(OPTIONS);
  // The socket exists a moment after `connect()`. Behind a proxy or Sentinel ioredis makes another one.
  const unreference = () => connection.stream?.unref?.();
  connection.on("connect", unreference);
  connection.on("message", message);
  connection.on("error", ended);
  connection.on("end", () => ended(new Error("the connection was closed")));
  const opened = connection.connect();
  setTimeout(unreference);
  return {
    opened,
    subscribe: (channel) => connection.subscribe(channel),
    unsubscribe: (channel) => connection.unsubscribe(channel),
    close: () => connection.disconnect(),
  };
}
