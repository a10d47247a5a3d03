import { LockBackendError } from "../api/errors.ts";
import type { Transport } from "../api/transport.ts";
import { detailsOf } from "./adapter-error.ts";
import { clientAdvice } from "./permanent.ts";
import { describe, redact, truncate } from "./redact.ts";

/** Why a request failed. Control flow depends on this, never on the wording of a hint. */
export type FailureKind =
  | "unknown"
  | "timeout"
  | "authentication"
  | "permission"
  | "no-scripts"
  | "no-time"
  | "configuration"
  | "capacity"
  | "unavailable"
  // Waiting is not expected to help, but unlike with the errors above, the command may have been executed.
  | "permanent"
  | "control-flow"
  | "quorum";

/** A command that got no usable response. */
export interface Failure {
  kind: FailureKind;
  /** What happened, without secrets. */
  text: string;
  /** What the user can do about it. */
  hint: string;
  /** Whether the command definitely was not and will not be executed. Otherwise the outcome is unknown. */
  refused: boolean;
  /** Whether a retry can help. */
  retryable: boolean;
  /** The minimum delay before a retry, in milliseconds. `Infinity` ends a wait, but releases are still retried. */
  retryAfter?: number | undefined;
  /** Whether the holder's guarded transaction blocks the request, which will succeed once that has ended. */
  isBlocked?: boolean | undefined;
  /** Properties of the platform's error, which are copied to the `cause` of our error. */
  marks?: object | undefined;
  /** The backend's name in the error message. Defaults to "Redis". */
  server?: string | undefined;
  /** For a quorum, the errors of the individual servers. */
  errors?: Error[];
  /** Whether anything that may have been granted is already being released. */
  isReleasing?: boolean;
  /** A value that a framework threw for control flow. It is rethrown instead of our error. */
  controlFlow?: unknown;
}

/** Throws a failure that is already classified. */
export class FailureError extends Error {
  override readonly name = "FailureError";
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(failure.text);
    this.failure = failure;
  }
}

/** The server did not respond to a command in time. The text completes a sentence that starts with its name. */
export function responseTimeout(ms: number): Failure {
  const text = `did not respond within ${Math.round(ms)} ms`;
  return { kind: "timeout", text, hint: UNREACHABLE, refused: false, retryable: true };
}

const PERMISSIONS =
  "Grant this user ACL permissions for eval evalsha set get del pttl pexpire time scan @sortedset, on this key and on fence.7t5:* queue.b0v5:* shared.nla:* and result.qdb:*";

const TOO_OLD = "Use Redis 6.2 or later";
const NO_TIME = "This server does not seem to allow TIME in scripts, so only exclusive locks with fence: false work";
const INCOMPATIBLE = 'Run "npx holdfast doctor" to check that this server is compatible';
const UNREACHABLE = "Check that Redis is running and the URL is correct";
const DEMOTED =
  'Connect to the primary. After a failover, reconnect the client, which ioredis does with "reconnectOnError"';
const STUCK = `${UNREACHABLE}. If this persists after a failover, reconnect the client, which ioredis does with "socketTimeout"`;

/** An error pattern, its kind and hint, whether a retry can help, and whether the script may have partly run. */
type KnownError = readonly [pattern: RegExp, kind: FailureKind, hint: string, retryable?: boolean, halfDone?: boolean];

/**
 * Errors from Redis, Valkey and Upstash, in the wording of each version. The script has written nothing unless
 * `halfDone` is set. The first match wins.
 */
const KNOWN_ERRORS: readonly KnownError[] = [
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
  /^(Command failed: |ERR Error running script.*?: (?=@user_script)|@user_script: ?\d+: |-)+|\.*( script: (\w+, )?on @user_script:\d+|\sstack traceback:[\s\S]*)?\.*$/g;

/**
 * Whether Next.js or React threw this from `fetch` to abort or change a render. They recognize it by these properties,
 * which wrapping it would hide.
 */
function isControlFlow(thrown: unknown): boolean {
  const { digest, code, $$typeof } = Object(thrown);
  return typeof digest === "string" || code === "NEXT_STATIC_GEN_BAILOUT" || typeof $$typeof === "symbol";
}

/** Classifies an error that an adapter threw. */
export function classify(thrown: unknown): Failure {
  // Goes by name, because a quorum may come from another copy of the package.
  if (Object(thrown).name === "FailureError") return (thrown as FailureError).failure;
  const text = describe(thrown).replace(WRAPPING, "");
  if (isControlFlow(thrown))
    return { kind: "control-flow", text, hint: "", refused: true, retryable: false, controlFlow: thrown };
  const { definitive, kind: reported, retryAfter, marks } = detailsOf(thrown);
  const unknown: KnownError = [/$/, "unknown", UNREACHABLE, !definitive || !!retryAfter, !definitive];
  const advice =
    reported === "permanent" ? { hint: UNREACHABLE, isPermanent: true } : !definitive && clientAdvice(thrown);
  const [, kind, hint, retryable = false, mayHaveWritten]: KnownError = advice
    ? [/$/, advice.isPermanent ? "permanent" : "configuration", advice.hint, !advice.isPermanent, true]
    : (KNOWN_ERRORS.find(([pattern]) => pattern.test(text)) ?? unknown);
  const refused = !mayHaveWritten;
  const isBlocked = reported === "blocked";
  return { kind, text, hint: adviceOf(thrown) ?? hint, refused, retryable, retryAfter, marks, isBlocked };
}

/** Returns the hint from the adapter, which knows its client best. */
const adviceOf = (thrown: unknown): string | undefined => redact(detailsOf(thrown).hint ?? "") || undefined;

/** Rethrows an adapter's error, adding the backend's name and advice if it is not Redis. */
export function rethrow(thrown: unknown, { server, advice, sharesProcess }: Transport): never {
  const failure = classify(thrown);
  // Only a client that keeps its connection can be stuck on a dead primary.
  if (!server && sharesProcess && failure.kind === "timeout") advice ??= STUCK;
  if (!server && !advice) throw thrown;
  const isGeneric = failure.kind === "unknown" || failure.kind === "timeout";
  const hint = isGeneric ? (adviceOf(thrown) ?? advice ?? "Try again later") : failure.hint;
  throw new FailureError({ ...failure, server, hint });
}

/** Classifies an error and redacts `secret` from it, because clients include command arguments in their errors. */
export function withoutText(thrown: unknown, secret: string): FailureError {
  const failure = classify(thrown);
  const quoted = JSON.stringify(secret).slice(1, -1);
  const text = failure.text.replaceAll(secret, "<result>").replaceAll(quoted, "<result>");
  return new FailureError({ ...failure, text });
}

/** Creates the error for a request that failed at the backend. */
export function backendError(lockName: string, action: string, failure: Failure): LockBackendError {
  const { kind, hint, errors, server = "Redis" } = failure;
  // A quorum has already truncated the text of each server.
  const text = errors ? failure.text : truncate(failure.text);
  const cause = Object.assign(new Error(text), failure.marks);
  const subject = server.replace(/^The /, "the ");
  const reason = kind === "timeout" ? `: ${subject} ${text}` : ` on ${subject}: ${text}`;
  return new LockBackendError(`Could not ${action} ${JSON.stringify(lockName)}${reason}. ${hint}.`, {
    lockName,
    cause,
    errors: errors ?? [cause],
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
export function isUnrecognized(thrown: unknown): boolean {
  const { kind, text } = classify(thrown);
  return (kind === "unknown" || kind === "permanent") && text.startsWith("ERR ");
}

/** Whether Redis Cluster rejected a script because its slot is migrating and some of its keys are missing. */
export function isSlotMoving(thrown: unknown): boolean {
  return /\bTRYAGAIN\b/.test(classify(thrown).text);
}
