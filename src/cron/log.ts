// What `schedule` prints without `onError`. It never prints the error object, which may carry a request's credentials.
import { isLockError } from "../api/errors.ts";
import { redact } from "../backend/redact.ts";
import { printLine } from "../core/default-log.ts";
import type { Job } from "./job.ts";

const PLAIN_WORD = /^(\p{L}[\p{L}.'-]*|\d{1,5})[.,:;]?$/u;

export function logError({ context, keys: { name } }: Job, error: unknown): void {
  const backendText = isLockError(error, "BACKEND") ? Object(error.cause).message : undefined;
  const message = `Scheduled job ${JSON.stringify(name)} failed: ${describeError(error)}`;
  printLine({ kind: "schedule", name, message, backendText }, context.clock);
}

/** A job can throw anything, including an object that cannot be converted to a string. */
function describeError(error: unknown): string {
  if (Object(error) !== error) return String(error);
  if (isLockError(error)) return error.message;

  const { message, code, cause, stack } = Object(error);
  const causeText = textOf(Object(cause).code) || redactCause(textOf(Object(cause).message));
  const [, firstFrame] = /^ +(at .+)/m.exec(textOf(stack)) ?? [];
  const parts = [textOf(message), textOf(code) && `(code ${code})`, causeText && `(cause: ${causeText})`, firstFrame];
  return parts.filter(Boolean).join(" ") || 'it threw an object without a message. Pass "onError" to see it.';
}

/**
 * The application has not worded this message, and `fetch` repeats a whole URL or header in its own. Any part of those can
 * be a secret, so the message ends at the first word that is not plain text or a small number.
 */
function redactCause(message: string): string {
  const words = redact(message).match(/\S+/g) ?? [];
  const end = words.findIndex((word) => !PLAIN_WORD.test(word));
  return (end < 0 ? words : [...words.slice(0, end), "…"]).join(" ");
}

const textOf = (value: unknown): string => (typeof value === "string" || typeof value === "number" ? `${value}` : "");
