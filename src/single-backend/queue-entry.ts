import type { Reply } from "../backend/reply.ts";
import type { Caller } from "../backend/store.ts";
import { idOf } from "../protocol/token.ts";
import type { PollingSchedule } from "./polling-schedule.ts";

/**
 * One token in the wait queue. A caller gets a new entry with each new token, so that a late grant cannot be applied to
 * the wrong token.
 */
export class QueueEntry {
  readonly caller: Caller;
  readonly token: string;
  readonly id: string;
  /** Whether a pub/sub message or a release in this process has notified the entry. */
  wasNotified = false;
  /** Whether the entry got the lock, as opposed to giving up. */
  wasGranted = false;
  /** The number of waiters in front, according to the last response. */
  ahead = 0;
  /** Set if the response to a release in this process granted the lock to this entry. */
  grant: Reply | undefined;
  /** Before this time on the monotonic clock, the entry cannot get the lock without a message being published. */
  needsMessageUntil: number = -Infinity;
  /** Set once Redis has queued the entry. */
  schedule: PollingSchedule | undefined;

  constructor(caller: Caller, token: string) {
    this.caller = caller;
    this.token = token;
    this.id = idOf(token);
  }
}
