import type { LostReason } from "../api/errors.ts";
import { LockLostError } from "../api/errors.ts";

const EXPLAINED: Record<LostReason, string> = {
  expired: "its time ran out. Take a longer ttl, use renew, or do not block the event loop",
  unreachable: "its time ran out without a reply",
  deleted: "its key was gone. Look for eviction, a failover, a DEL or a dropped lock table",
  taken: "another caller or forceRelease took it",
  "max-hold": "it was held for maxHold. Raise that, or extend()",
  closed: "close() was called",
};

/** The error of a lease that has ended. */
export function lostError(lockName: string, reason: LostReason, result?: unknown, why?: string): LockLostError {
  const text = `The lock ${JSON.stringify(lockName)} was lost: ${why ?? EXPLAINED[reason]}.`;
  return new LockLostError(text, { lockName, reason, result });
}
