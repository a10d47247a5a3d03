import type { LostReason } from "../api/errors.ts";
import { LockLostError } from "../api/errors.ts";

const EXPLAINED: Record<LostReason, string> = {
  expired: 'it expired. Increase "ttl", enable "renew", or avoid blocking the event loop',
  unreachable: "it expired because the server could not be reached to renew it",
  deleted: "its key disappeared. Check for eviction, a failover, a DEL or a dropped lock table",
  taken: "it was taken by another caller or force-released",
  "max-hold": 'it was held for longer than "maxHold". Increase "maxHold" or call extend()',
  closed: "close() was called",
};

/** Creates the error for a lease that has ended. */
export function lostError(lockName: string, reason: LostReason, result?: unknown, why?: string): LockLostError {
  const text = `Lost lock ${JSON.stringify(lockName)}: ${why ?? EXPLAINED[reason]}.`;
  return new LockLostError(text, { lockName, reason, result });
}
