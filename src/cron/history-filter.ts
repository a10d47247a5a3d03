import type { Reply } from "../backend/reply.ts";
import { decodeHistory } from "../protocol/history.ts";
import { ANY_RESULT, ResultFilter } from "../single-flight/result-filter.ts";
import type { Served } from "../single-flight/result-store.ts";
import { findLastStart, NO_RUNS } from "./runs.ts";

/** Accepts the first result that a server or the majority of a quorum has. */
export class AnyResult extends ResultFilter {
  constructor() {
    super({
      sharesFailures: false,
      longestPause: Infinity,
      endsAtFirstFence: false,
      resultsAfter: ANY_RESULT,
      calls: () => 0,
    });
  }
}

/** Accepts every history that is newer than the one that the call knows. */
export class NewerHistory extends AnyResult {
  /** The text of the last history that was served. */
  known: string | undefined;

  learn({ fence, result }: Served): void {
    this.resultsAfter = fence;
    this.known = result;
  }

  /** On a quorum, a start can replace a finish that has the same number, but has only reached a minority. */
  override accepts(reply: Reply): boolean {
    if (reply.outcome === "kept" && reply.fence === this.resultsAfter) return reply.result !== this.known;
    return super.accepts(reply);
  }

  /** Skipping a run whose start was never confirmed is safer than repeating one that was. */
  override chooseCopy(copies: readonly Reply[]): Reply | undefined {
    const numberOf = ({ fence = 0 }: Reply) => fence;
    const writerOf = ({ result = "" }: Reply) => findLastStart(decodeHistory(result) ?? NO_RUNS)?.fence ?? 0;
    return copies.toSorted((a, b) => numberOf(b) - numberOf(a) || writerOf(b) - writerOf(a))[0];
  }
}
