import type { OutcomeOf } from "../../src/protocol/signatures.ts";

/**
 * Whether a release has found neither its lock nor its receipt, which holdfast reports as a loss. A sender must not pass
 * that on if the release may have run in another database.
 */
export function showsMissingLock(reply: unknown): boolean {
  if (!Array.isArray(reply)) return false;

  const [outcome, reach] = reply as [OutcomeOf<"release">, unknown];
  const hasLookedForReceipt = Number(reach) >= 0;
  return hasLookedForReceipt && (outcome === "gone" || outcome === "unrecorded");
}
