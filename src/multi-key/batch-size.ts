// How many names a call requests together. See "Batches" in docs/internals/protocol.md.
import type { Transport } from "../api/transport.ts";
import type { Failure } from "../backend/failures.ts";
import type { WaitSchedule } from "../core/acquire/wait-schedule.ts";
import { type Settings, waitsForHolder } from "../core/settings.ts";

/** Limits how many commands one busy name can waste. */
const MAX_BATCH_SIZE = 64;

/** A batch shrinks by this factor after a busy name or a failure, because the next one is then likely to be wasted too. */
const SHRINK_FACTOR = 4;

/** A shorter wait, in milliseconds, may leave no time to try again. */
const MIN_WAIT = 1000;

/** On a slow pool, wasted requests delay the wait and the renewals, so a batch should only take this share of their time. */
const MAX_SHARE_OF_TIME = 0.05;

/** A batch is not atomic, so two calls can each get some of their common names, and one of them has to try again. */
function mayUseBatches(settings: Settings): boolean {
  // A stolen lock cannot be returned to its holder.
  if (settings.steal) return false;
  if (!waitsForHolder(settings)) return false;
  return settings.wait >= MIN_WAIT && settings.maxAttempts > 1;
}

/** The size of one call's next batch. Times are on the monotonic clock, and durations are in milliseconds. */
export class BatchSize {
  current: number;
  readonly #settings: Settings;
  readonly #waitEndsAt: number;
  /** Whether a batch takes one round trip, so that it is hardly slower or less reliable than one command. */
  readonly #isPipelined: boolean;
  readonly #isPool: boolean;
  #largest: number;

  constructor(transport: Transport | undefined, settings: Settings, waitEndsAt: number) {
    this.#settings = settings;
    this.#waitEndsAt = waitEndsAt;
    this.#isPipelined = transport?.pipelines === true || transport?.connection === "single";
    this.#isPool = transport?.connection === "pool";
    this.#largest = mayUseBatches(settings) ? MAX_BATCH_SIZE : 1;
    this.current = this.#isPipelined ? this.#largest : 1;
  }

  /** Grows by one for each name that was easy to get, so that batches double. */
  onAcquired({ attempts, began }: WaitSchedule, now: number): void {
    if (this.#isTooSlow(now - began, now)) this.current = 1;
    else if (attempts > 1) this.#shrink();
    else this.current = Math.min(this.current + 1, this.#largest);
  }

  /** A later name of a batch got no usable response. */
  onFailure({ situation }: Failure): void {
    // Each further batch could wait for another of the client's silent connections.
    const mayHaveSilentConnections = this.#isPool || (situation === "unanswered" && !this.#isPipelined);
    if (mayHaveSilentConnections) this.#largest = 1;
    this.#shrink();
  }

  /** Returns how long to wait for the later names of a batch that is sent now. */
  chooseTimeout(now: number): number {
    const { commandTimeout, ttl, maxOutage = Infinity } = this.#settings;
    const waitLeft = this.#waitEndsAt - now;
    // Most of the wait is for the later steps, if they can meet more silent connections.
    const shareOfWait = this.#isPipelined ? Math.max(waitLeft, MIN_WAIT) / 2 : waitLeft / 5;

    // The locks are not renewed yet, so one lost response must not use up the TTL of the others.
    return Math.min(commandTimeout, ttl / 3, maxOutage / 2, shareOfWait);
  }

  #shrink(): void {
    this.current = Math.min(Math.ceil(this.current / SHRINK_FACTOR), this.#largest);
  }

  #isTooSlow(took: number, now: number): boolean {
    if (this.#isPipelined) return false;

    const { commandTimeout, ttl } = this.#settings;
    // The next batch can take twice as long, and must not time out.
    if (took > commandTimeout / 4) return true;
    return took >= MAX_SHARE_OF_TIME * Math.min(this.#waitEndsAt - now, ttl);
  }
}
