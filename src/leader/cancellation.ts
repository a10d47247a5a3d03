import { isLockError } from "../api/errors.ts";
import type { Signal } from "../api/signal.ts";
import { restoreAbortReason } from "../core/lease/lost-error.ts";
import { isWorkerd } from "../core/workerd.ts";

/**
 * How clients name the error of an aborted request: `AbortError`, `CanceledError`, `APIUserAbortError`, `ERR_ABORTED`.
 * `ECONNABORTED` is a timeout in axios, and an aborted or canceled transaction is one that its database refused.
 */
const CANCELLATION = /(?<!ECONN|Transaction)(abort|cancel)/i;

/** Bounds the search of an error's causes, which may form a cycle. */
const MAX_CAUSES = 8;

/** Whether the work only failed because the signal aborted. Another error, such as a failed last save, must be seen. */
export function isCancellation(error: unknown, signal: Signal): boolean {
  if (!signal.aborted) return false;

  const causes = causeChainOf(error);
  if (causes.some((cause) => isReasonOf(signal, cause))) return true;
  // Node.js wraps a request's own timeout in an `AbortError`.
  if (causes.some(isTimeout)) return false;
  return causes.some(looksCanceled);
}

function causeChainOf(error: unknown): unknown[] {
  const causes = [error];
  while (causes.length < MAX_CAUSES) causes.push(Object(causes.at(-1)).cause);
  return causes;
}

function isReasonOf(signal: Signal, error: unknown): boolean {
  if (error === signal.reason) return true;

  // Elsewhere, an error that only resembles the reason is a failure of its own, such as another timeout.
  return isWorkerd() && isCopyOfReason(signal, error);
}

/** workerd rejects an aborted `fetch` with a clone of the reason, or with an error that describes it. */
function isCopyOfReason(signal: Signal, error: unknown): boolean {
  const { reason } = signal;
  if (reason instanceof Error) return restoreAbortReason(error, reason) === reason;
  if (Object(reason) !== reason) return Object(error).message === String(reason);
  if (error instanceof Error) return /^(#<\w+>|\[object \w+])$/.test(error.message);
  return error instanceof Object && Object.keys(error).join() === Object.keys(Object(reason)).join();
}

function isTimeout(error: unknown): boolean {
  return Object(error).name === "TimeoutError";
}

function looksCanceled(error: unknown): boolean {
  if (isLockError(error, "CLOSED")) return true;

  const thrown = Object(error);
  const names = [thrown.name, thrown.code, thrown.constructor?.name];
  return names.some((name) => typeof name === "string" && CANCELLATION.test(name));
}
