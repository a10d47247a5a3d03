// One run in five has periods in which every request to a server, or every response from it, takes one to ten times a
// client's command timeout. The clients of those runs have different values of `Transport.connection`.
//
// A waiter sends nothing while it waits for an overdue response, so invariants 8, 13 and 15 allow for that time. The
// allowance ends when the response arrives or a repeat is due. See docs/internals/protocol.md#slow-responses.
import type { Client } from "../application/client.ts";

/** The documented command timeouts between repeats. They are not imported, so that a change to the library fails. */
const INTERVALS = { unknown: [1, 6, 12, 24], single: [6, 12, 24], pool: [1] };

/** How early a simulated timer can fire because of floating-point error, in milliseconds. */
const ROUNDING = 0.001;

/** How long the wait for one lock may last for an overdue reply, during which the progress checks expect no request. */
export class Pacing {
  /** How long it may wait for its last acquire request beyond one command timeout, in milliseconds. */
  overtime = 0;
  readonly #client: Client;
  readonly #timeline: { now: number };
  readonly #timeout: number;
  readonly #oldestUsefulGrant: number;
  /** How many of its requests have had no timely reply. */
  #unanswered = 0;
  /** When its last acquire request was sent, and when the overtime before that ended, in simulation time. */
  #sentAt = 0;
  #earlierOvertimeEndedAt = -Infinity;
  /** The last reply to an acquire request that had already been repeated. */
  #replyToOriginal: { sentAt: number; at: number } | undefined;
  #lastAcquire: Promise<unknown> | undefined;

  constructor(client: Client, timeline: { now: number }, { ttl, renew }: { ttl: number; renew: boolean }) {
    this.#client = client;
    this.#timeline = timeline;
    this.#timeout = Math.min(client.plan.commandTimeout, ttl);
    this.#oldestUsefulGrant = renew ? (ttl * 2) / 3 : ttl / 3;
  }

  sent(reply: Promise<unknown>, { isAcquire }: { isAcquire: boolean }): void {
    const { clock, plan } = this.#client;
    const intervals = INTERVALS[plan.connection ?? "unknown"];
    const interval = this.#timeout * (intervals[this.#unanswered] ?? Math.max(...intervals));
    const sentAt = this.#timeline.now;
    const allow = (ms: number) => {
      const waited = Math.min(ms, interval, this.#oldestUsefulGrant);
      this.overtime = Math.max(0, waited - this.#timeout);
    };

    this.#unanswered++;
    if (isAcquire) {
      this.#earlierOvertimeEndedAt = this.lastOvertimeAt;
      this.#sentAt = sentAt;
      this.#lastAcquire = reply;
      allow(Infinity);
    }

    const onReply = () => {
      const took = (this.#timeline.now - sentAt) * plan.clock.rate;
      if (took + clock.lateness < this.#timeout) this.#unanswered--;
      if (reply === this.#lastAcquire) allow(took);
      else if (isAcquire) this.#replyToOriginal = { sentAt, at: this.#timeline.now };
    };
    reply.then(onReply, onReply);
  }

  /** Whether the call may repeat an unanswered request that it first sent `age` ms ago, on its monotonic clock. */
  mayRepeatAfter(age: number): boolean {
    return age > this.#timeout - ROUNDING && age < this.#oldestUsefulGrant - ROUNDING;
  }

  /** Whether the call may have stopped waiting for every copy of a request that it first sent `age` ms ago. */
  mayGiveUpAfter(age: number): boolean {
    return age > Math.max(this.#timeout, this.#oldestUsefulGrant) - ROUNDING;
  }

  /** If the reply that has just arrived belongs to a request that was since repeated, how long it took. Otherwise 0. */
  get tripOfOriginal(): number {
    const reply = this.#replyToOriginal;
    return reply?.at === this.#timeline.now ? reply.at - reply.sentAt : 0;
  }

  /** The last moment at which it was in overtime, in simulation time. */
  get lastOvertimeAt(): number {
    const { now } = this.#timeline;
    const { rate } = this.#client.plan.clock;
    const overdueAt = this.#sentAt + this.#timeout / rate;
    if (!this.overtime || now < overdueAt) return this.#earlierOvertimeEndedAt;
    return Math.min(now, overdueAt + this.overtime / rate);
  }
}
