// Decides whether a release that found no lock proves a loss. See "Release" in docs/internals/protocol.md.
import type { Clock } from "../api/clock.ts";
import { classify } from "./failures.ts";
import { isSlotMoving, isUnrecognized, lacksPermission } from "./redis-errors.ts";
import { elapsedSince } from "./reply.ts";
import type { Receipt, ReleaseOutcome, ReleaseReply } from "./store.ts";

/** A receipt follows the script's own keys. */
export function withReceiptKey(keys: string[], receipt: Receipt | undefined): string[] {
  return receipt ? [...keys, receipt.key] : keys;
}

/** Sends a release with its receipt, and again without it if the backend may have refused that key. */
export function sendWithReceipt<T>(
  backend: object,
  receipt: Receipt | undefined,
  release: (receipt: Receipt | undefined) => Promise<T>,
): Promise<T> {
  if (!receipt || receipt.refusedBy?.has(backend)) return release(undefined);

  return release(receipt).catch((thrown) => {
    if (!mayConcernReceipt(thrown)) throw thrown;
    return sendWithoutReceipt(backend, receipt, () => release(undefined));
  });
}

async function sendWithoutReceipt<T>(backend: object, receipt: Receipt, release: () => Promise<T>): Promise<T> {
  receipt.refusedBy ??= new Set();
  receipt.refusedBy.add(backend);
  try {
    return await release();
  } catch (thrown) {
    // An ACL forbids something else, such as the wait queue, and so nothing was freed. Another script may leave the receipt.
    if (lacksPermission(thrown)) receipt.refusedBy.delete(backend);
    throw thrown;
  }
}

/** An ACL, a moving slot and a proxy can each refuse the receipt's key, and a proxy does so in its own words. */
function mayConcernReceipt(thrown: unknown): boolean {
  const failure = classify(thrown);
  if (failure.controlFlow) return false;
  return !failure.retryable || isSlotMoving(thrown) || isUnrecognized(failure);
}

/** Tells a lock that was lost from one that an earlier copy of the release may have freed. */
export function judgeRelease(
  clock: Clock,
  { outcome, timeLeft }: ReleaseReply,
  receipt: Receipt | undefined,
): ReleaseOutcome {
  // The backend has not looked for a receipt.
  if (!receipt || timeLeft < 0) return outcome;

  // `timeLeft` is how far back the receipts reach. Half of that allows for the backend's clock, and for a late write.
  const wouldHaveReceipt = elapsedSince(clock, receipt.began) < timeLeft / 2;
  if (outcome === "gone") return wouldHaveReceipt ? "missing" : "gone";
  if (outcome === "unrecorded") return wouldHaveReceipt ? "unrecorded" : "gone";
  return outcome;
}
