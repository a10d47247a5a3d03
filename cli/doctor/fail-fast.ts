import type { RedisConnection } from "../connect/connection.ts";
import { errorText } from "../errors.ts";

/** A connection that stops sending after the first command that gets no response. */
export interface FailFastConnection extends RedisConnection {
  /** Why that command got no response, or undefined if all of them got one. */
  outage(): string | undefined;
  /**
   * Sends a command even during an outage, without waiting. If the server resumes, it runs the command after the
   * earlier ones.
   */
  sendAnyway(name: string, ...args: string[]): void;
}

export function withFailFast(connection: RedisConnection): FailFastConnection {
  const { transport, command, isServerError } = connection;
  let outage: Error | undefined;

  function unlessDown<Args extends unknown[]>(send: (...args: Args) => Promise<unknown>) {
    return async (...args: Args): Promise<unknown> => {
      if (outage) throw outage;
      try {
        return await send(...args);
      } catch (error) {
        if (isServerError(error)) throw error;
        // `definitive` tells the library not to retry.
        outage ??= Object.assign(new Error(errorText(error as Error)), { definitive: true });
        throw outage;
      }
    };
  }

  const { set, eval: run, getMany } = transport;
  return {
    ...connection,
    transport: {
      ...transport,
      set: unlessDown(set),
      eval: unlessDown(run),
      ...(getMany && { getMany: unlessDown(getMany) }),
    },
    command: unlessDown(command),
    outage: () => outage?.message,
    sendAnyway: (...words) => void command(...words).catch(() => {}),
  };
}
