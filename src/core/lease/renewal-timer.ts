import type { Clock, Timer } from "../../api/clock.ts";
import type { LockBackendError, LostReason } from "../../api/errors.ts";
import type { ExtendReply, OnLate } from "../../backend/store.ts";
import { timerSlack } from "../../backend/timer-slack.ts";
import { signalLead } from "../deadline.ts";
import { DAY } from "../duration.ts";
import type { Settings } from "../settings.ts";
import type { LeaseEvent } from "./lease-event.ts";

/** What the timer needs from its lock. */
interface Renewable {
  readonly settings: Settings;
  readonly ttl: number;
  readonly maxHoldEndsAt: number;
  readonly outlastsMaxHold: boolean;
  readonly isPastMaxHold: boolean;
  readonly hasEnded: boolean;
  timeLeft(): number;
  renew(onLate: OnLate<ExtendReply>): Promise<boolean>;
  onExtendReply(reply: ExtendReply): void;
  lose(reason: LostReason): void;
  reachMaxHold(): void;
  emit(event: LeaseEvent): void;
}

/**
 * The single timer of a held lock. It renews the lock, and ends it just before its deadline. It also watches `maxHold`,
 * because with a second timer, a renewal could start after that following a stall. All times are on the monotonic clock.
 */
export class RenewalTimer {
  /** Why the last renewal failed, unless it succeeded. */
  failure: LockBackendError | undefined;
  /** Once this is set, the timer only watches the deadline. */
  isStopped = false;
  readonly #lock: Renewable;
  readonly #clock: Clock;
  /** The latest deadline that the holder has requested. */
  #extendedUntil = -Infinity;
  #renewAt = Infinity;
  #attempts = 0;
  #hasStoppedAtMaxHold = false;
  #timer: Timer | undefined;

  constructor(lock: Renewable, clock: Clock) {
    this.#lock = lock;
    this.#clock = clock;
  }

  /** The reason to report if the deadline passes now. */
  get reason(): LostReason {
    if (this.#hasStoppedAtMaxHold) return "max-hold";
    return this.failure ? "unreachable" : "expired";
  }

  /** `timeLeft` is the time until the deadline and `drift` is how much longer the key lives, both in milliseconds. */
  start(timeLeft: number, drift: number): void {
    const { settings, ttl } = this.#lock;
    const now = this.#clock.monotonic();
    this.failure = undefined;
    this.#attempts = 0;
    this.#renewAt = settings.renew ? now + Math.min(ttl, timeLeft + drift) / 3 : Infinity;
    this.#watchFrom(now, timeLeft);
  }

  /** Lets the lease last until the deadline that its holder requested, even beyond `maxHold`. */
  extend(deadline: number): void {
    this.#extendedUntil = Math.max(this.#extendedUntil, deadline);
    this.#watch();
  }

  /** When the lease ends at the latest: at `maxHold`, unless the holder has extended it beyond that. */
  get #endAt(): number {
    const { isPastMaxHold, maxHoldEndsAt } = this.#lock;
    return isPastMaxHold ? Infinity : Math.max(maxHoldEndsAt, this.#extendedUntil);
  }

  cancel(): void {
    this.#timer?.cancel();
  }

  readonly #watch = (): void => this.#watchFrom(this.#clock.monotonic(), this.#lock.timeLeft());

  #watchFrom(now: number, timeLeft: number): void {
    const lock = this.#lock;
    const untilSignal = timeLeft - signalLead(lock.ttl);
    this.cancel();

    if (now >= this.#endAt) lock.reachMaxHold();
    if (untilSignal <= 0) lock.lose(this.reason);
    if (lock.hasEnded) return;

    if (now >= this.#renewAt - timerSlack(lock.ttl / 3)) void this.#renew(now, timeLeft);
    // A clock may fire a timer of 25 days immediately, and this one would then spin.
    const next = Math.min(untilSignal, this.#endAt - now, this.#renewAt - now, DAY);
    this.#timer = this.#clock.timer(Math.max(1, next), this.#watch);
  }

  /**
   * Renews every third of the TTL, and twice as often while renewals fail. A failed request does not end the lock;
   * only the deadline does. `HedgedSender` does not slow renewals down, because each one moves the deadline further than the last.
   */
  async #renew(now: number, timeLeft: number): Promise<void> {
    const lock = this.#lock;
    this.#renewAt = Infinity;
    if (!lock.settings.renew || this.isStopped) return;
    if (now >= lock.maxHoldEndsAt && !lock.outlastsMaxHold) {
      this.#hasStoppedAtMaxHold = true;
      return;
    }

    const attempts = ++this.#attempts;
    try {
      await lock.renew((reply) => this.#onLateReply(reply, attempts));
      this.#onResponse(attempts);
      this.#renewAt = this.#clock.monotonic() + lock.ttl / 3;
    } catch (error) {
      this.failure = error as LockBackendError;
      if (!lock.hasEnded) lock.emit({ type: "failed", during: "renew", attempts, error: this.failure });
      this.#renewAt = now + this.#chooseRetryDelay(timeLeft);
    }
    this.#watch();
  }

  /** `timeLeft` is how many milliseconds the lock had when the failed renewal began. */
  #chooseRetryDelay(timeLeft: number): number {
    const { ttl } = this.#lock;
    const regular = ttl / 6;
    // Only the first renewal gets an early retry, because more would multiply an outage's requests.
    if (this.#attempts > 1) return regular;

    // An early retry that hangs delays the next one, so it is only for a lock that cannot wait.
    return regular < timeLeft - signalLead(ttl) ? regular : timeLeft / 2;
  }

  #onResponse(attempts: number): void {
    this.failure = undefined;
    if (this.#lock.timeLeft() > 0) this.#lock.emit({ type: "renewed", attempts });
  }

  /** A late response counts like any other. The timer finds the new deadline when it fires. */
  #onLateReply(reply: ExtendReply, attempts: number): void {
    if (this.#lock.timeLeft() === 0) return;

    this.#lock.onExtendReply(reply);
    this.#onResponse(attempts);
  }
}
