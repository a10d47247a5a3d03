// What the ioredis adapter knows about the application's client.

/** The members of an ioredis client that the adapter uses. */
export interface IoredisClient {
  /** Sends a command and resolves to the response. */
  call(command: string, ...args: string[]): Promise<unknown>;
  /** The options that the client was created with. */
  options?: {
    /** Must be empty. Use the `prefix` option of `createLocks` instead. */
    keyPrefix?: string | undefined;
    /** Whether the client batches the commands issued in one event loop iteration. */
    enableAutoPipelining?: boolean | undefined;
  };
  /** The connection status. `"end"` means that the client is closed and will not reconnect by itself. */
  status?: string;
  /** Creates another client with the same settings, which the adapter uses for pub/sub and `replicas`. */
  duplicate?(...options: never[]): unknown;
}

/** The members of an ioredis `Cluster` that the adapter uses, in addition to those of a client. */
export interface IoredisCluster extends IoredisClient {
  /** Returns one client per primary. Used by `list()` and to pick a node for pub/sub. */
  nodes(role: "master"): IoredisClient[];
}

/** The client's options that the adapter reads. They are not in the public type, so that any client still matches it. */
export interface ConnectionOptions {
  autoResendUnfulfilledCommands?: boolean;
  commandTimeout?: number;
  db?: number;
  host?: string;
  maxRetriesPerRequest?: number | null;
  port?: number;
  /** Only ioredis 6 has this. */
  protocol?: number;
}

/** The state of an ioredis connection, from which the client restores its database after a reconnect. */
export interface ConnectionState {
  condition?: { select?: number } | null;
  /** That of the last connection, until the next one is ready. */
  prevCondition?: ConnectionState["condition"];
}

export function connectionOptionsOf(client: IoredisClient): ConnectionOptions {
  return (client.options ?? {}) as ConnectionOptions;
}

export function isCluster(client: IoredisClient): client is IoredisCluster {
  return "nodes" in client;
}

export function primariesOf(client: IoredisClient): IoredisClient[] {
  return isCluster(client) ? client.nodes("master") : [client];
}

export function hasSingleConnection(client: IoredisClient): boolean {
  if (isCluster(client)) return false;

  // Without this option, a command that was in flight when its connection closed may never settle.
  return connectionOptionsOf(client).autoResendUnfulfilledCommands !== false;
}
