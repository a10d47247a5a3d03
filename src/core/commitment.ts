import type { Context } from "./context.ts";
import { createDeferred } from "./deferred.ts";
import type { Work } from "./pending-work.ts";

/**
 * Makes a call count as a held lease for `close({ grace })`, because its work would be lost if it gave up. The instance
 * then keeps serving calls until the returned function is called or the grace ends. `until` is when the call's wait will
 * have ended, on the monotonic clock.
 */
export function addCommitment({ commitments, clock }: Context, until: number): () => void {
  const ended = createDeferred();
  const work: Work = { until, settled: () => ended.promise, end };
  commitments.add(work, clock.monotonic());
  return end;

  function end(): void {
    commitments.delete(work);
    ended.resolve();
  }
}
