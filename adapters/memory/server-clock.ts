import { MAX_ENTRY_SCORE, QUEUE_EPOCH } from "../../src/protocol/formats.ts";

const YEAR = 365 * 86_400_000;

/** Whether the wait queue's scores work at this time and for `margin` milliseconds around it: from 2001 to 2055. */
function suitsQueue(time: number, margin = 0): boolean {
  return time - margin > MAX_ENTRY_SCORE && time + margin < QUEUE_EPOCH + MAX_ENTRY_SCORE;
}

/** The time that scripts see. Fake timers may start at any date, such as 1970, so it is shifted to one that works. */
export class ServerClock {
  /** In milliseconds. It only changes when it has to, because the scripts see that as a jump of the clock. */
  #shift: number | undefined;

  timeAt(now: number): number {
    if (this.#shift === undefined || !suitsQueue(now + this.#shift)) {
      this.#shift = suitsQueue(now, YEAR) ? 0 : QUEUE_EPOCH - Math.floor(now);
    }
    return now + this.#shift;
  }
}
