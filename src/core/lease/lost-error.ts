import type { LostReason } from "../../api/errors.ts";
import { isLockError, LockLostError } from "../../api/errors.ts";
import type { Signal } from "../../api/signal.ts";

const EXPLANATIONS: Record<LostReason, string> = {
  expired: 'it expired. Increase "ttl", enable "renew", or avoid blocking the event loop',
  unreachable: "it expired because it could not be renewed",
  deleted: "its key disappeared. Check for a restart, eviction, a failover, a DEL or a dropped lock table",
  taken: "it was taken by another caller or force-released",
  "max-hold": 'it was held for longer than "maxHold". Increase "maxHold" or call extend()',
  closed: "close() was called",
};

export const KEPT_AFTER_MAX_HOLD: string =
  'it was held for longer than the default "maxHold". The job blocks other callers until it ends, so make it stop when its signal aborts, or set "maxHold"';

interface Details {
  result?: unknown;
  /** Replaces the reason's explanation. */
  why?: string | undefined;
  /** The failure that preceded the loss. */
  cause?: unknown;
}

export function lostError(lockName: string, reason: LostReason, { result, why, cause }: Details = {}): LockLostError {
  const text = `Lost lock ${JSON.stringify(lockName)}: ${why ?? EXPLANATIONS[reason]}.`;
  return new LockLostError(text, { lockName, reason, result, ...(!!cause && { cause }) });
}

/** Creates the error for a callback that returned `result` although its lock was lost. */
export function lostErrorWithResult({ lockName, reason, cause }: LockLostError, result: unknown): LockLostError {
  return lostError(lockName as string, reason, { result, cause });
}

/** Returns the loss with which a lease's signal has aborted. The signal also aborts when the lease's callback throws. */
export function lossOf({ reason }: Signal): LockLostError | undefined {
  return isLockError(reason, "LOST") ? reason : undefined;
}

/**
 * Returns a signal's abort reason if `thrown` is a copy of it, and otherwise `thrown`. workerd rejects an aborted
 * `fetch` with a copy, and for older compatibility dates it moves the name into the message.
 */
export function restoreAbortReason(thrown: unknown, reason: Error | undefined): unknown {
  if (!reason) return thrown;

  const { name, message } = Object(thrown);
  const isCopy = name === reason.name ? message === reason.message : name === "Error" && message === `${reason}`;
  return isCopy ? reason : thrown;
}
