// How an attempt ended, and what that means for its token.
import type { Failure } from "../../backend/failures.ts";
import type { Attempt } from "../../backend/store.ts";

/**
 * - `done`: the lock is granted, or a single-flight call is served a result.
 * - `held`: the lock has another holder.
 * - `split`: callers split a quorum's votes, so the lock is busy but has no holder. A caller that waits gets `held`.
 * - `spent`: the token was already released, or a quorum found the caller's earlier one. That shows no holder.
 * - `late`: the grant expired, or nearly so, before it arrived. It is being released.
 * - `failed`: there was no usable response, and a retry can help.
 */
export type AttemptResult =
  | { kind: "done" | "held" | "split" | "spent" | "late"; reply: Attempt; failure?: undefined }
  | { kind: "failed"; failure: Failure; reply?: undefined };

/** Whether the token is used up and needs no further cleanup. */
export function isTokenSpent({ kind, reply }: AttemptResult): boolean {
  if (kind === "late") return true;
  // A quorum may have found an earlier token instead, so `isReleasedByQuorum` decides about this one.
  return kind === "spent" && !isFromQuorum(reply);
}

/** Only a quorum's response has this method. */
function isFromQuorum(reply: Attempt): boolean {
  return typeof reply.isSpent === "function";
}

/** A quorum releases partial grants itself. It may only find out later whether there were any, so this can change. */
export function isReleasedByQuorum({ reply, failure }: AttemptResult): boolean {
  return Boolean(failure?.isReleasing || reply?.isSpent?.());
}
