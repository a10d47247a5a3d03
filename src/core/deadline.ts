import type { Clock } from "../api/clock.ts";
import type { Instant } from "../redis/reply.ts";

/** Milliseconds since a moment, on the clock that has advanced further; below 0 if both have yet to reach it. */
export function since(clock: Clock, { mono, wall }: Instant): number {
  return Math.max(clock.monotonic() - mono, clock.now() - wall);
}

/** `ms` less the drift between two clocks: 1 % and 2 ms, as in Redlock. */
export function minusDrift(ms: number): number {
  return ms - ms / 100 - 2;
}

/** How long before the deadline the signal fires, in milliseconds: on busy machines timers were up to 23 ms late. */
export function signalLead(ttl: number): number {
  return Math.min(ttl / 10, 25);
}

/** Until when a lease is held, on both clocks: whichever comes first ends it. */
export class LeaseDeadline {
  /** On the monotonic clock. */
  mono: number = -Infinity;
  #wall = -Infinity;
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Milliseconds until then, below 0 afterwards. */
  left(): number {
    return Math.min(this.mono - this.#clock.monotonic(), this.#wall - this.#clock.now());
  }

  /** Moves it to `life` ms after a moment, never back. Returns the milliseconds until that time. */
  extend({ mono, wall }: Instant, life: number): number {
    const left = Math.min(mono - this.#clock.monotonic(), wall - this.#clock.now()) + life;
    // Both times come from one reply: after a clock jumped, the later of each would be a time that no reply gave.
    if (left > this.left()) {
      this.mono = mono + life;
      this.#wall = wall + life;
    }
    return left;
  }
}
