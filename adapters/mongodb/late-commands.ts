// The driver waits forever for a socket to drain if it was closed just before a write. Its own `socketTimeoutMS` does
// not fire then, and only aborting the command returns that connection to the pool.
import { withTimeLimit } from "../support/timers.ts";
import type { DriverClient } from "./driver-client.ts";

/** In milliseconds. A longer timer would fire immediately. */
const MAX_DELAY = 2 ** 31 - 1;

/** Resolves when a client's last late command has settled or was aborted. All adapters on a client share its pool. */
const QUEUE_BY_CLIENT = /* @__PURE__ */ new WeakMap<DriverClient, Promise<unknown>>();

/** A command that its caller has stopped waiting for. */
interface LateCommand {
  /** Resolves when the driver has settled the command. */
  settled: Promise<unknown>;
  controller: AbortController;
}

/**
 * Aborts a command if it is still unsettled one `socketTimeoutMS` after the earlier late commands have ended. Until
 * then, it may have been waiting for their connections. Aborting it sooner, or on a client without that timeout, would
 * flood a stalled server, because the server keeps the write while the next one is sent on a new connection.
 */
export function abortIfStuck(client: DriverClient | undefined, { settled, controller }: LateCommand): void {
  const socketTimeout = client?.options?.socketTimeoutMS;
  if (!socketTimeout) return;

  const earlierCommands = QUEUE_BY_CLIENT.get(client) ?? Promise.resolve();
  const ended = earlierCommands
    .then(() => withTimeLimit(settled, Math.min(socketTimeout, MAX_DELAY)))
    .catch(() => controller.abort());
  QUEUE_BY_CLIENT.set(client, ended);
}
