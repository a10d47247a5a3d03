import type { Clock } from "../../api/clock.ts";
import { withTimeout } from "../send/timers.ts";

/** Sends the requests of one lock sequentially. */
export class SerialQueue {
  readonly #commandTimeout: number;
  /** The most recent request, while any is in flight. */
  #previous: Promise<unknown> | undefined;
  #queued = 0;

  constructor(commandTimeout: number) {
    this.#commandTimeout = commandTimeout;
  }

  /**
   * Sends once the previous requests have settled or timed out. The timeout is needed because promises from a Worker
   * request that has ended never settle. `longestWait` shortens it, in milliseconds.
   */
  run<T>(clock: Clock, send: () => Promise<T>, longestWait: number = Infinity): Promise<T> {
    const before = this.#previous;
    const timeout = Math.min(this.#queued * this.#commandTimeout, longestWait);
    const turn = before ? withTimeout(clock, timeout, before).then(send, send) : send();

    this.#queued++;
    this.#previous = turn;
    turn.then(this.#onSettled, this.#onSettled);
    return turn;
  }

  readonly #onSettled = (): void => {
    if (--this.#queued === 0) this.#previous = undefined;
  };
}
