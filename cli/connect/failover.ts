import type { Transport } from "holdfast";
import { connect } from "./connect.ts";
import type { Connection } from "./connection.ts";

export interface FailoverOptions {
  /** In milliseconds. */
  timeout: number;
  /** Whether a silent connection may be replaced now, although Redis may still execute its requests later. */
  mayAbandonRequests(): boolean;
}

/**
 * Replaces a Redis connection whose server may no longer be the primary, because only a new connection finds the new
 * one. pg and the MySQL adapter drop such a connection, and `followSwitchovers` replaces postgres.js's pool. MongoDB's
 * driver finds the primary, except with `directConnection`.
 *
 * The old connection stays in use until the new one is ready. ioredis's `socketTimeout` and `reconnectOnError` close it
 * first, which without an offline queue fails the next renewal, and hides READONLY behind a connection error.
 */
export function withFailover(first: Connection, options: FailoverOptions): Connection {
  if (first.server.kind !== "tcp") return first;

  const follower = new PrimaryTracker(first, options);
  const transport: Transport = {
    ...first.transport,
    set: (...args) => follower.send((current) => current.set(...args)),
    eval: (...args) => follower.send((current) => current.eval(...args)),
    getMany: (...args) => follower.send((current) => (current as Required<Transport>).getMany(...args)),
  };
  return { ...first, transport, close: () => follower.close() };
}

class PrimaryTracker {
  readonly #options: FailoverOptions;
  /** For each request that has not settled, a function that sends it over the current connection. */
  readonly #pending = new Set<() => void>();
  #current: Connection;
  #needsReplacement = false;
  #isReplacing = false;
  #isClosed = false;

  constructor(first: Connection, options: FailoverOptions) {
    this.#current = first;
    this.#options = options;
  }

  /** Sends a request, and repeats it if the connection is replaced first. The protocol tolerates duplicates. */
  send<T>(request: (transport: Transport) => Promise<T>): Promise<T> {
    let sendOnCurrent: () => void;
    const response = new Promise<T>((resolve, reject) => {
      sendOnCurrent = () => {
        const connection = this.#current;
        request(connection.transport).then(resolve, (error: Error) => {
          if (connection !== this.#current) return;

          reject(error);
          if (this.#callsForReplacement(error)) void this.#replace();
        });
      };

      this.#pending.add(sendOnCurrent);
      sendOnCurrent();
    });
    return response.finally(() => this.#pending.delete(sendOnCurrent));
  }

  close(): void {
    this.#isClosed = true;
    this.#current.close();
  }

  /** These are what ioredis reports when a primary has become a replica or has gone silent. */
  #callsForReplacement({ message }: Error): boolean {
    if (message.includes("READONLY")) return true;
    return message.startsWith("Command timed out") && this.#options.mayAbandonRequests();
  }

  /** Opens one connection at a time. If that fails, it only tries again for a request that has failed since. */
  async #replace(): Promise<void> {
    this.#needsReplacement = true;
    if (this.#isReplacing) return;

    this.#isReplacing = true;
    while (this.#needsReplacement && !this.#isClosed) {
      this.#needsReplacement = false;
      const next = await connect(this.#current.server, this.#options.timeout);
      // With `?protocol=2` and no password there is no handshake, so a connection that a full server refuses counts as
      // ready. Probing it first would break failovers and twemproxy.
      await next.ready().then(() => this.#switchTo(next), next.close);
    }
    this.#isReplacing = false;
  }

  #switchTo(next: Connection): void {
    if (this.#isClosed) {
      next.close();
      return;
    }

    this.#current.close();
    this.#current = next;
    this.#needsReplacement = false;
    for (const sendOnCurrent of this.#pending) sendOnCurrent();
  }
}
