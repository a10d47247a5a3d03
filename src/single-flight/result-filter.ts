import type { Reply } from "../backend/reply.ts";

/** The value of `resultsAfter` that accepts any result, because every fencing token is larger. */
export const ANY_RESULT = 0;

interface FilterOptions
  extends Pick<ResultFilter, "sharesFailures" | "longestPause" | "endsAtFirstFence" | "resultsAfter"> {
  /** Returns how many calls have started in this process. The response to a request sent now is valid for all of them. */
  calls(): number;
}

/** Determines which results and failures end one caller's wait. Fencing tokens show which result is newer. */
export class ResultFilter {
  /** Whether another caller's failure ends the wait, once this caller has waited. */
  readonly sharesFailures: boolean;
  /** The maximum delay between attempts, in milliseconds, so that a result cannot expire while the caller sleeps. */
  readonly longestPause: number;
  /** Whether the wait ends once the last fencing token is known, so that the caller can join others in its process. */
  readonly endsAtFirstFence: boolean;
  /** Only a result with a larger fencing token counts. `undefined` until the backend has returned the last one. */
  resultsAfter: number | undefined;
  /** Only a failure with a larger fencing token counts. `undefined` until this caller has waited. */
  failuresAfter: number | undefined;
  /** How many calls had started when this caller sent its last request. */
  callsAtLastRead: number | undefined;
  /** How many calls had started when this caller sent its last request that found the lock held. */
  callsAtLastBusy: number | undefined;
  /** Whether the lock's result was the history of a scheduled job when this caller was granted the lock. */
  hasFoundHistory = false;
  readonly #calls: () => number;

  constructor({ sharesFailures, longestPause, endsAtFirstFence, resultsAfter, calls }: FilterOptions) {
    this.sharesFailures = sharesFailures;
    this.longestPause = longestPause;
    this.endsAtFirstFence = endsAtFirstFence;
    this.resultsAfter = resultsAfter;
    this.failuresAfter = resultsAfter === ANY_RESULT ? undefined : resultsAfter;
    this.#calls = calls;
  }

  accepts({ outcome, fence = 0 }: Reply): boolean {
    return outcome === "kept" && fence > (this.resultsAfter ?? 0);
  }

  /** Chooses among a quorum's copies if none has a majority. Without this method, there is no result then. */
  chooseCopy?(copies: readonly Reply[]): Reply | undefined;

  onRequest(): void {
    this.callsAtLastRead = this.#calls();
  }

  onBusy(): void {
    this.callsAtLastBusy = this.callsAtLastRead;
  }

  /** The first fencing token that the backend reports marks the caller's arrival. Later ones change nothing. */
  onFence(fence: number): void {
    this.failuresAfter ??= fence;
    this.resultsAfter ??= fence;
  }
}
