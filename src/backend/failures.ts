import { detailsOf } from "./adapter-error.ts";
import { clientAdvice } from "./permanent.ts";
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
  // Waiting is not expected to help, but unlike with the errors above, the command may have been executed.
  | "permanent"
  | "control-flow"
  | "quorum";

/** A command that got no usable response. */
export interface Failure {
  kind: FailureKind;
  /** What happened, without secrets. */
  text: string;
  /** What the user can do about it. Empty if there is only the backend's general advice. */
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
  return { kind: "timeout", text, hint: "", refused: false, retryable: true };
}

/**
 * Whether Next.js or React threw this from `fetch` to abort or change a render. They recognize it by these properties,
 * which wrapping it would hide.
 */
function isControlFlow(thrown: unknown): boolean {
  const { digest, code, $$typeof } = Object(thrown);
  return typeof digest === "string" || code === "NEXT_STATIC_GEN_BAILOUT" || typeof $$typeof === "symbol";
}

/** Recognizes a backend's own errors by their text, which it returns without anything that surrounds them. */
export type Recognizer = (text: string) => { text: string; known?: KnownError | undefined };

/** The kind of an error and its hint, whether a retry can help, and whether the script may have partly run. */
export type KnownError = readonly [kind: FailureKind, hint: string, retryable?: boolean, halfDone?: boolean];

/** Classifies an error by what is true of every backend, unless it is classified already. */
export function classify(thrown: unknown, recognize: Recognizer = (text) => ({ text })): Failure {
  // Goes by name, because a quorum may come from another copy of the package.
  if (Object(thrown).name === "FailureError") return (thrown as FailureError).failure;
  const { text, known } = recognize(describe(thrown).replace(/\.+$/, ""));
  if (isControlFlow(thrown))
    return { kind: "control-flow", text, hint: "", refused: true, retryable: false, controlFlow: thrown };
  const { definitive, kind: reported, hint: given = "", retryAfter, marks } = detailsOf(thrown);
  const advice = reported === "permanent" ? { hint: "", isPermanent: true } : !definitive && clientAdvice(thrown);
  const [kind, hint, retryable = false, mayHaveWritten]: KnownError = advice
    ? [advice.isPermanent ? "permanent" : "configuration", advice.hint, !advice.isPermanent, true]
    : (known ?? ["unknown", "", !definitive || !!retryAfter, !definitive]);
  const refused = !mayHaveWritten;
  const isBlocked = reported === "blocked";
  // The adapter knows its client best, so its hint comes first.
  return { kind, text, hint: redact(given) || hint, refused, retryable, retryAfter, marks, isBlocked };
}

/** Redacts `secret` from a failure, because clients include command arguments in their errors. */
export function withoutText(failure: Failure, secret: string): FailureError {
  const quoted = JSON.stringify(secret).slice(1, -1);
  const text = failure.text.replaceAll(secret, "<result>").replaceAll(quoted, "<result>");
  return new FailureError({ ...failure, text });
}
