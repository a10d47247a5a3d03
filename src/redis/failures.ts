import { LockBackendError } from "../api/errors.ts";
import type { Transport } from "../api/transport.ts";
import { describe, redact } from "./redact.ts";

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
  | "control-flow"
  | "quorum";

/** A command without a usable reply. */
export interface Failure {
  kind: FailureKind;
  /** What happened, without secrets. */
  text: string;
  /** What the reader can do about it. */
  hint: string;
  /** Whether nothing was executed, and nothing will be. Otherwise the outcome is unknown. */
  refused: boolean;
  /** Whether a retry can help. */
  retryable: boolean;
  /** The shortest pause before a retry, in milliseconds. `Infinity` ends a wait; releases are retried all the same. */
  retryAfter?: number | undefined;
  /** What the platform says of its error. The cause of our error has the same members. */
  marks?: object | undefined;
  /** The server's name in the error's message. Default: Redis. */
  server?: string | undefined;
  /** Of a quorum: the errors of its servers. */
  errors?: Error[];
  /** Whether a release of what may have been granted is under way. */
  isReleasing?: boolean;
  /** What a framework threw to control itself: the caller gets this instead of our error. */
  controlFlow?: unknown;
}

/** The server did not respond to a command in time. The message completes a sentence that starts with its name. */
export class ResponseTimeout extends Error {
  constructor(ms: number) {
    super(`did not respond within ${Math.round(ms)} ms`);
  }
}

const PERMISSIONS =
  "Grant this user ACL permissions for eval evalsha set get del pttl pexpire time scan @sortedset, on this key and on fence.7t5:* queue.b0v5:* shared.nla:* and result.qdb:*";

const TOO_OLD = "Use Redis 6.2 or later";
const NO_TIME = "This server does not seem to allow TIME in scripts, so only exclusive locks with fence: false work";
const UNREACHABLE = "Check that Redis is running and the URL is correct";

/** A refusal, what to do about it, whether a retry can help, and whether a script may have done half of its work. */
type KnownError = readonly [pattern: RegExp, kind: FailureKind, hint: string, retryable?: boolean, halfDone?: boolean];

/**
 * The refusals of Redis, Valkey and Upstash, in each version's words. The script has written nothing then, unless
 * `halfDone`. The first match counts.
 */
const KNOWN_ERRORS: readonly KnownError[] = [
  // Redis refuses a long command before it looks for a login.
  [
    /^(NOAUTH|WRONGPASS|ERR Protocol.*unauth|Unauthorized|HTTP 40[13])/,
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
  [/^ERR max .*request/, "capacity", "Raise the request quota or poll less often"],
  [/^ERR max .*(clients|connections)/, "capacity", "Close some connections or raise the connection limit", true],
  [/^(ERR )?unknown( redis)? command called/i, "configuration", TOO_OLD, false, true],
  [/^(ERR )?unknown command/i, "configuration", TOO_OLD],
  [/^(MOVED|ASK) /, "configuration", "This is a Redis Cluster, so use a cluster client"],
  [/^CROSSSLOT/, "configuration", "Use a server that assigns keys to slots as Redis Cluster does"],
  [/^DENIED/, "configuration", "Set a password on the server"],
  [/^MISCONF/, "unavailable", "Check the server's disk", true],
  [/^NOREPLICAS/, "unavailable", "Check that the replicas are connected", true],
  [/^READONLY/, "unavailable", "Connect to the primary", true],
  [/^(LOADING|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|BUSY|NOSCRIPT|HTTP 429)/, "unavailable", "Try again later", true],
];

/**
 * Text around Redis' own words: from a pipeline of `@upstash/redis`, from scripts (in front before Redis 7, behind
 * since then), and the protocol's dash, which some clients leave.
 */
const WRAPPING =
  /^(Command failed: |ERR Error running script .*?: (?=@user_script)|@user_script: ?\d+: |-)+|\.*( script: (\w+, )?on @user_script:\d+)?\.*$/g;

/**
 * Whether Next.js or React threw this out of a `fetch`, to end or change a rendering. They recognise it by these
 * marks, which a wrapper would hide.
 */
function isControlFlow(thrown: unknown): boolean {
  const { digest, code, $$typeof } = Object(thrown);
  return typeof digest === "string" || code === "NEXT_STATIC_GEN_BAILOUT" || typeof $$typeof === "symbol";
}

/** Classifies what a transport threw. A quorum brings its own classification. */
export function classify(thrown: unknown): Failure {
  const { outage } = Object(thrown) as { outage?: Failure };
  if (outage) return outage;
  const text = describe(thrown).replace(WRAPPING, "");
  if (isControlFlow(thrown))
    return { kind: "control-flow", text, hint: "", refused: true, retryable: false, controlFlow: thrown };
  // Not members of the error itself, where a client may have its own `retryAfter`.
  const { retryAfter, marks } = Object(Object(thrown).platform);
  const definitive = Object(thrown).definitive === true;
  const fallback = thrown instanceof ResponseTimeout ? "timeout" : "unknown";
  const unknown: KnownError = [/$/, fallback, UNREACHABLE, !definitive || retryAfter > 0, !definitive];
  const [, kind, hint, retryable = false, mayHaveWritten] =
    KNOWN_ERRORS.find(([pattern]) => pattern.test(text)) ?? unknown;
  return { kind, text, hint: adviceOf(thrown) ?? hint, refused: !mayHaveWritten, retryable, retryAfter, marks };
}

/** The adapter's advice, which knows its client. */
function adviceOf(thrown: unknown): string | undefined {
  const { hint } = Object(thrown);
  return typeof hint === "string" && hint ? redact(hint) : undefined;
}

/** Rethrows what a transport threw. A server that is not Redis has its own name and advice. */
export function rethrow(thrown: unknown, { server, advice }: Transport): never {
  if (!server && !advice) throw thrown;
  const failure = classify(thrown);
  const isGeneric = failure.kind === "unknown" || failure.kind === "timeout";
  const hint = isGeneric ? (adviceOf(thrown) ?? advice ?? "Try again later") : failure.hint;
  throw { outage: { ...failure, server, hint } };
}

/** The same without this text: clients put arguments of a command into what they throw. */
export function withoutText(thrown: unknown, secret: string): { outage: Failure } {
  const failure = classify(thrown);
  const quoted = JSON.stringify(secret).slice(1, -1);
  const text = failure.text.replaceAll(secret, "<result>").replaceAll(quoted, "<result>");
  return { outage: { ...failure, text } };
}

/** The error of a request that the server did not carry out. */
export function backendError(lockName: string, action: string, failure: Failure): LockBackendError {
  const { kind, text, hint, errors, server = "Redis" } = failure;
  const cause = Object.assign(new Error(text), failure.marks);
  const subject = server.replace(/^The /, "the ");
  const reason = kind === "timeout" ? `: ${subject} ${text}` : ` on ${subject}: ${text}`;
  return new LockBackendError(`Could not ${action} ${JSON.stringify(lockName)}${reason}. ${hint}.`, {
    lockName,
    cause,
    errors: errors ?? [cause],
  });
}

/** Whether Redis refused a command or a key, but lets this user run scripts: other scripts may work. */
export function lacksPermission(thrown: unknown): boolean {
  const { kind } = classify(thrown);
  return kind === "no-time" || kind === "permission";
}

/**
 * Whether Redis refused for a reason that is not in the list. Each host that wants a key with every script words that
 * in its own way.
 */
export function isUnrecognized(thrown: unknown): boolean {
  const { kind, text } = classify(thrown);
  return kind === "unknown" && text.startsWith("ERR ");
}

/** Whether a Cluster refused because the slot is moving, and some keys of the script are not there. */
export function isSlotMoving(thrown: unknown): boolean {
  return /\bTRYAGAIN\b/.test(classify(thrown).text);
}
