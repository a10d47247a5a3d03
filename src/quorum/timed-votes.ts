import type { Clock, Timer } from "../api/clock.ts";
import { timeoutFailure } from "../backend/failures.ts";
import { startResponseTimer } from "../core/send/timers.ts";
import type { Vote } from "./votes.ts";

/** When to stop waiting for a minority of the servers. Durations are in milliseconds. */
export interface StragglerLimits {
  wait: number;
  /** If the majority took longer than this to respond, the minority keeps its whole timeout. */
  maxRoundTrip?: number;
}

/** A round that must leave time for later ones. A server's own timeout can be as long as the whole call. */
export class TimedVotes {
  /** Once a majority has responded, the others time out early. */
  readonly votes: readonly Promise<Vote>[];
  /** How long the slowest response so far took, in milliseconds. */
  roundTrip = 0;
  #responses = 0;
  #timer: Pick<Timer, "cancel"> | undefined;

  constructor(votes: readonly Promise<Vote>[], majority: number, clock: Clock, limits: StragglerLimits) {
    const { wait, maxRoundTrip = Infinity } = limits;
    const sentAt = clock.monotonic();
    const timedOut = new Promise<Vote>((resolve) => {
      this.#timer = startResponseTimer(clock, wait, () => {
        if (this.#responses >= majority) resolve({ failure: timeoutFailure(wait) });
      });
    });

    const record = (vote: Vote): Vote => {
      // The grant of a server that has just restarted comes with a failure, so it cannot stand in for a slow vote.
      if (vote.failure) return vote;

      this.roundTrip = clock.monotonic() - sentAt;
      if (this.roundTrip <= maxRoundTrip) this.#responses++;
      return vote;
    };
    this.votes = votes.map((pending) => Promise.race([pending, timedOut]).then(record));
  }

  end(): void {
    this.#timer?.cancel();
  }
}
