import { splitByLock } from "./command.ts";
import type { Message } from "./network.ts";
import type { Server } from "./server.ts";

export function hasReceipt({ receipt }: Message, server: Server): boolean {
  return receipt !== undefined && server.peek(receipt) !== undefined;
}

/**
 * Whether the script's first write may need memory. A full Redis rejects such a script, but allows every write that
 * follows one that needs none. Renewals, most releases and scripts that start with the wait queue need none.
 */
function needsMemory(message: Message, server: Server): boolean {
  const { kind, token, lock, more, receipt } = message;
  const held = server.peek(lock)?.value;
  const [, , , , waited, fair] = more;
  const newcomer = held === undefined && (kind === "acquire" || !(waited || fair));
  switch (kind) {
    case "acquire":
    case "queue-acquire":
    case "shared-acquire":
      return newcomer;
    case "list-acquire":
      return splitByLock(message).every((part) => server.peek(part.lock) === undefined);
    case "set":
      return held === undefined;
    case "release":
      return held === token ? more[0] !== "0" && !receipt : !hasReceipt(message, server);
    case "join":
      return held === token;
    case "force":
      return held === more[2];
    default:
      return false;
  }
}

/** Returns the error that Redis would send instead of executing this command, if any. */
export function refusalOf(message: Message, server: Server): Error | undefined {
  const { client, keys } = message;
  if (client.lacksRights && message.third?.startsWith("queue.")) {
    client.lacksRights = false;
    return new Error("NOPERM No permissions to access a key");
  }
  if (message.receipt && server.receiptRefusal) return new Error(server.receiptRefusal);
  // Some keys of the slot may already have migrated to the other node.
  if (server.moves && keys.length > 1 && keys.some((key) => server.peek(key) === undefined))
    return new Error("TRYAGAIN Multiple keys request during rehashing of slot");
  if (server.full && needsMemory(message, server))
    return new Error("OOM command not allowed when used memory > 'maxmemory'.");
  return undefined;
}
