import { idOf } from "../protocol/token.ts";
import type { Attempt, Caller } from "../redis/store.ts";
import type { PollingSchedule } from "./polling-schedule.ts";

/** One token in line. A caller that takes a new token takes a new place, so a late grant cannot reach the wrong token. */
export class QueueEntry {
  readonly caller: Caller;
  readonly token: string;
  readonly id: string;
  /** Whether a message or a release of this process has named it. */
  wasNotified = false;
  /** The grant that the reply to a release of this process brought. */
  grant: Attempt | undefined;
  /** Until this time it cannot get the lock without a message, on the monotonic clock. */
  needsMessageUntil: number = -Infinity;
  /** Known once Redis has queued it. */
  pace: PollingSchedule | undefined;

  constructor(caller: Caller) {
    this.caller = caller;
    this.token = caller.token;
    this.id = idOf(this.token);
  }
}
