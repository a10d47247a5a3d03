import type { Message } from "./network.ts";
import type { Server } from "./server.ts";

/**
 * Whether the first thing that this script writes may need memory: a full Redis refuses it then, and lets everything pass
 * that follows a write which needs none. A renewal, a release, and whatever begins with the waiting line need none.
 */
function needsMemory({ kind, token, lock, more }: Message, server: Server): boolean {
  const held = server.peek(lock)?.value;
  const [, , , , waited, fair] = more;
  const newcomer = held === undefined && (kind === "acquire" || !(waited || fair));
  switch (kind) {
    case "acquire":
    case "line-acquire":
    case "shared-acquire":
      return newcomer;
    case "set":
      return held === undefined;
    case "release":
      return held === token ? more[0] !== "0" : true;
    case "join":
      return held === token;
    case "force":
      return held === more[2];
    default:
      return false;
  }
}

/** What Redis answers instead of running this, if it refuses it for a reason of its own. */
export function refusalOf(message: Message, server: Server): Error | undefined {
  const { client, keys } = message;
  if (client.lacksRights && message.third?.startsWith("queue.")) {
    client.lacksRights = false;
    return new Error("NOPERM No permissions to access a key");
  }
  // Some keys of the slot may be at the other node already.
  if (server.moves && keys.length > 1 && keys.some((key) => server.peek(key) === undefined))
    return new Error("TRYAGAIN Multiple keys request during rehashing of slot");
  if (server.full && needsMemory(message, server))
    return new Error("OOM command not allowed when used memory > 'maxmemory'.");
  return undefined;
}
