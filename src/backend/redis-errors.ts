// The core has these, rather than the Redis adapters, because custom adapters pass Redis's errors through unchanged.
import { classify, type Failure, type KnownError } from "./failures.ts";

const PERMISSIONS =
  "Grant this user ACL permissions for eval evalsha set get del pttl pexpire time scan @sortedset, on this key and on fence.7t5:* queue.b0v5:* shared.nla:* and result.qdb:*";

const TOO_OLD = "Use Redis 6.2 or later";
const NO_TIME = "This server does not seem to allow TIME in scripts, so only exclusive locks with fence: false work";
const INCOMPATIBLE = 'Run "npx holdfast doctor" to check that this server is compatible';
const DEMOTED =
  'Connect to the primary. After a failover, reconnect the client, which ioredis does with "reconnectOnError"';

/**
 * Errors from Redis, Valkey and Upstash, in the wording of each version. The script has written nothing unless
 * `halfDone` is set. The first match wins.
 */
const KNOWN_ERRORS: readonly (readonly [pattern: RegExp, ...known: KnownError])[] = [
  [/temporarily rate-limited/, "capacity", "Send fewer requests, or ask Upstash support to lift the limit", true, true],
  // Redis rejects a long command from an unauthenticated client with a protocol error instead of NOAUTH.
  [
    /^(NOAUTH|WRONGPASS|ERR Protocol.*unauth|ERR (AUTH|invalid password)|Unauthorized|HTTP 40[13])/,
    "authentication",
    "Check the password or token",
  ],
  [/^NOPERM.* '(eval|EVAL)/, "no-scripts", PERMISSIONS],
  [/^NOPERM/, "permission", PERMISSIONS],
  [/^(ERR )?(The user executing the script|ACL failure in script)/, "permission", PERMISSIONS, false, true],
  [/command is not allowed from script/, "no-time", NO_TIME, false, true],
  [/^WRONGTYPE/, "configuration", 'This key holds other data. Use a different lock name or "prefix"'],
  [/^OOM/, "capacity", "Free some memory or raise maxmemory"],
  [/^ERR DB capacity/, "capacity", "Delete some keys or upgrade your plan"],
  [/^(ERR max .*size|HTTP 413)/, "capacity", "Use a shorter lock name or a smaller result"],
  [/Too many subrequests/, "capacity", 'Decrease "wait", or raise the subrequest limit of this Worker'],
  [/^ERR max .*requests? limit/, "capacity", "Raise the request quota or poll less often"],
  [/^ERR max .*(clients|connections)/, "capacity", "Close some connections or raise the connection limit", true],
  [/^(ERR )?unknown( redis)? command called/i, "configuration", TOO_OLD, false, true],
  [/^(ERR )?unknown command/i, "configuration", TOO_OLD],
  [/^(MOVED|ASK) /, "configuration", "This is a Redis Cluster, so use a cluster client"],
  [/^CROSSSLOT/, "configuration", "Use a server that assigns keys to slots as Redis Cluster does"],
  [/^DENIED/, "configuration", "Set a password on the server"],
  [/^MISCONF/, "unavailable", "Check the server's disk", true],
  [/^NOREPLICAS/, "unavailable", "Check that the replicas are connected", true],
  [/^READONLY/, "unavailable", DEMOTED, true],
  [/^(LOADING|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|BUSY|NOSCRIPT|HTTP 429)/, "unavailable", "Try again later", true],
  [/^(ERR )?(syntax error|wrong number of arguments|Error compiling script)/, "permanent", INCOMPATIBLE, false, true],
  // A gateway also responds like this while it has no route to the database.
  [/^HTTP (30\d|40[457]|410)/, "configuration", "Check the URL", true, true],
];

/**
 * Matches the text around the actual Redis error: the prefix from an `@upstash/redis` pipeline, the script location (a
 * prefix before Redis 7 and on Upstash, otherwise a suffix), Upstash's traceback, and the protocol's leading dash,
 * which some clients keep.
 */
const WRAPPING =
  /^(Command failed: |ERR Error running script.*?: (?=@user_script)|@user_script: ?\d+: |-)+|\.*( script: (\w+, )?on @user_script:\d+|\sstack traceback:[\s\S]*)$/g;

/** Classifies an error that may come from Redis. */
export function classifyRedis(thrown: unknown): Failure {
  return classify(thrown, (wrapped) => {
    const text = wrapped.replace(WRAPPING, "");
    const [, ...known] = KNOWN_ERRORS.find(([pattern]) => pattern.test(text)) ?? [];
    return { text, known: known.length ? (known as KnownError) : undefined };
  });
}

/** Whether Redis denied a command or key but lets this user run scripts, so that other scripts may still work. */
export function lacksPermission(thrown: unknown): boolean {
  const { kind } = classify(thrown);
  return kind === "no-time" || kind === "permission";
}

/**
 * Whether Redis returned an error that is not in `KNOWN_ERRORS`. Providers that require a key for every script each
 * word that error differently.
 */
export function isUnrecognized({ kind, text }: Failure): boolean {
  return (kind === "unknown" || kind === "permanent") && text.startsWith("ERR ");
}

/** Whether Redis Cluster rejected a script because its slot is migrating and some of its keys are missing. */
export function isSlotMoving(thrown: unknown): boolean {
  return /\bTRYAGAIN\b/.test(classify(thrown).text);
}
