// The commands that `holdfast dev --redis` does not forward, because all requests share one connection.
import { type Command, unknownCommandError } from "./backend.ts";

const createNameSet = (...lines: string[]): ReadonlySet<string> => new Set(lines.join(" ").split(" "));

const BLOCKING_COMMANDS = createNameSet(
  "BLMOVE BLMOVEM BLMPOP BLPOP BRPOP BRPOPLPUSH BZMOVE BZMPOP BZPOPMAX BZPOPMIN",
  "WAIT WAITAOF",
);

const CONNECTION_COMMANDS = createNameSet(
  "ASKING AUTH CLIENT HELLO HIMPORT MONITOR QUIT READONLY READWRITE RESET SELECT",
  "DISCARD EXEC MULTI UNWATCH WATCH",
  "PSUBSCRIBE PUNSUBSCRIBE SSUBSCRIBE SUBSCRIBE SUNSUBSCRIBE UNSUBSCRIBE",
  // Redis takes this for the start of an HTTP request, and closes the connection.
  "POST",
  // ioredis looks up a command's properties in a plain object, where this name has all of them.
  "CONSTRUCTOR",
);

const ADMIN_COMMANDS = createNameSet(
  "ACL CLUSTER CONFIG DEBUG MIGRATE MODULE PFDEBUG PFSELFTEST SHUTDOWN SWAPDB",
  "BACKUP BGREWRITEAOF BGSAVE LASTSAVE SAVE",
  "FAILOVER PSYNC REPLCONF REPLICAOF ROLE SLAVEOF SYNC",
  "COMMANDLOG HOTKEYS LATENCY SLOWLOG",
);

/** Anything else could get past the lists above, because Redis compares names only up to a null byte. */
const COMMAND_NAME = /^[A-Z][A-Z\d_.]*$/;

/** Throws unless the command leaves the connection and the server's configuration as they are. */
export function checkForwardable(command: Command): void {
  if (!COMMAND_NAME.test(command.name)) {
    throw unknownCommandError(command.name, "this is not the name of a Redis command");
  }

  const effect = refusedEffect(command);
  if (!effect) return;
  throw unknownCommandError(
    command.name,
    `holdfast dev does not run commands that ${effect}. Use a Redis client instead`,
  );
}

function refusedEffect(command: Command): string | undefined {
  if (blocksConnection(command)) return "block its connection";
  if (changesConnection(command)) return "change its connection";
  if (ADMIN_COMMANDS.has(command.name)) return "manage the server";
  return undefined;
}

function blocksConnection({ name, args }: Command): boolean {
  if (name !== "XREAD" && name !== "XREADGROUP") return BLOCKING_COMMANDS.has(name);

  // A group, a consumer or a stream may be named "block".
  for (let index = 0; index < args.length; index++) {
    if (isKeyword(args[index], "BLOCK")) return true;
    if (isKeyword(args[index], "STREAMS")) return false;
    if (isKeyword(args[index], "GROUP")) index += 2;
  }
  return false;
}

function changesConnection({ name, args }: Command): boolean {
  return name === "SCRIPT" ? isKeyword(args[0], "DEBUG") : CONNECTION_COMMANDS.has(name);
}

/** Compares as Redis does: without case, and up to a null byte. */
function isKeyword(word: string | undefined, keyword: string): boolean {
  return word?.split("\0", 1)[0]?.toUpperCase() === keyword;
}
