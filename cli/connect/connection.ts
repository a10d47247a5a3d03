import type { Transport, Wakeups } from "holdfast";
import type { Server } from "./servers.ts";

/** A connection to one server. */
export interface Connection {
  server: Server;
  transport: Transport;
  /** Resolves once the server can be used, and rejects with the reason if it cannot. */
  ready(): Promise<void>;
  close(): void;
}

/** A connection that also takes the commands of Redis. */
export interface RedisConnection extends Connection {
  /** Sends one command, for `doctor`. */
  command(name: string, ...args: string[]): Promise<unknown>;
  /** Subscribes in the same way as a waiting caller. */
  wakeups: Wakeups;
  /** Whether this error is a refusal that the server sent. Otherwise there was no reply. */
  isServerError(error: unknown): boolean;
}

export function isRedis(connection: Connection): connection is RedisConnection {
  return connection.server.kind !== "postgres";
}
