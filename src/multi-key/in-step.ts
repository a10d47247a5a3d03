// Keeps the locks of one call in step, so that an adapter can send their renewals and retries in one request.
import type { Clock, Timer } from "../api/clock.ts";
import { MAX_TIMER_SLACK, timerSlack } from "../backend/timer-slack.ts";
import type { Context } from "../core/context.ts";

/** The timers that fire together. */
interface Step {
  /** On the monotonic clock. */
  dueAt: number;
  callbacks: Set<() => void>;
  timer: Timer;
}

/** A clock on which timers that are due at nearly the same time fire together, and draw the same jitter. */
class StepClock implements Clock {
  readonly #clock: Clock;
  readonly #steps = new Set<Step>();
  #jitter = { value: 0, drawnAt: -Infinity };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  now(): number {
    return this.#clock.now();
  }

  monotonic(): number {
    return this.#clock.monotonic();
  }

  randomBytes(length: number): Uint8Array {
    return this.#clock.randomBytes(length);
  }

  random(): number {
    const now = this.monotonic();
    if (now - this.#jitter.drawnAt > MAX_TIMER_SLACK) this.#jitter = { value: this.#clock.random(), drawnAt: now };
    return this.#jitter.value;
  }

  timer(ms: number, callback: () => void): Timer {
    const step = this.#findStep(ms) ?? this.#startStep(ms);
    // The same function may be scheduled twice.
    const fire = () => callback();
    step.callbacks.add(fire);
    return { cancel: () => this.#leaveStep(step, fire), unref: () => step.timer.unref() };
  }

  /** A timer may fire a little early, but never late, because it may be the one that aborts a signal. */
  #findStep(ms: number): Step | undefined {
    const dueAt = this.monotonic() + ms;
    for (const step of this.#steps) {
      if (step.dueAt <= dueAt && step.dueAt >= dueAt - timerSlack(ms)) return step;
    }
    return undefined;
  }

  #startStep(ms: number): Step {
    const dueAt = this.monotonic() + ms;
    const timer = this.#clock.timer(ms, () => {
      this.#steps.delete(step);
      for (const fire of step.callbacks) fire();
    });
    const step: Step = { dueAt, callbacks: new Set(), timer };
    this.#steps.add(step);
    return step;
  }

  #leaveStep(step: Step, fire: () => void): void {
    step.callbacks.delete(fire);
    if (step.callbacks.size > 0) return;

    step.timer.cancel();
    this.#steps.delete(step);
  }
}

/** Returns the context for one call. */
export function withTimersInStep(context: Context): Context {
  return {
    ...context,
    clock: new StepClock(context.clock),
    background: new StepClock(context.background),
    // `close` changes these two.
    get closing() {
      return context.closing;
    },
    get isClosed() {
      return context.isClosed;
    },
  };
}
