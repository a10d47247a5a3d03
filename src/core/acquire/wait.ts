import type { Signal } from "../../api/signal.ts";
import { type Context, closedError } from "../context.ts";
import type { Work } from "../pending-work.ts";
import { onAbort } from "../send/abort-listeners.ts";
import { Cancellation } from "../send/cancellation.ts";
import { sleep } from "../send/timers.ts";

/** The time in which a caller waits. Its signal and `close()` can end it, and a notification can cut a sleep short. */
export class Wait implements Work {
  /** Every request and sleep of the wait uses this. */
  readonly cancellation: Cancellation = new Cancellation();
  /** Whether `wake` was called since `forgetWake`. A notification may arrive before the sleep begins. */
  wasWoken = false;
  onClose: Work["onClose"];
  readonly #context: Context;
  readonly #signal: Signal | undefined;
  readonly #getEndsAt: () => number;
  #running: Promise<unknown> | undefined;
  #stopListening: (() => void) | undefined;
  #resume: (() => void) | undefined;

  /** `getEndsAt` returns when the wait will have ended by itself, on the monotonic clock. */
  constructor(context: Context, signal: Signal | undefined, getEndsAt: () => number) {
    this.#context = context;
    this.#signal = signal;
    this.#getEndsAt = getEndsAt;
  }

  /** Runs the steps of the wait, which must settle when it is canceled. Call `finish` however they end. */
  run<T>(steps: () => Promise<T>): Promise<T> {
    const { clock, waits, isClosed } = this.#context;
    if (isClosed) return Promise.reject(closedError());

    // The steps may themselves cause an abort or a `close()`, so both are watched before they start.
    const signal = this.#signal;
    waits.add(this, clock.monotonic());
    this.#stopListening = onAbort(signal, () => this.cancellation.cancel(signal?.reason));

    const running = steps();
    this.#running = running;
    return running;
  }

  finish(): void {
    this.#stopListening?.();
    this.#context.waits.delete(this);
  }

  /** Ignores `wake`. */
  sleep(ms: number): Promise<void> {
    return sleep(this.#context.clock, ms, this.cancellation);
  }

  sleepUntilWoken(ms: number): Promise<void> {
    return sleep(this.#context.clock, ms, this.cancellation, (resume) => {
      this.#resume = resume;
    });
  }

  wake(): void {
    this.wasWoken = true;
    this.#resume?.();
  }

  forgetWake(): void {
    this.wasWoken = false;
    this.#resume = undefined;
  }

  // What `close()` needs from its `Work`.

  get until(): number {
    return this.#getEndsAt();
  }

  settled(): Promise<unknown> {
    return this.#running ?? Promise.resolve();
  }

  end(): void {
    this.cancellation.cancel(closedError());
  }
}

/** Runs a step of a call that is not an acquisition as a `Wait` of its own, which ends by `until`. */
export async function runAsWait<T>(
  context: Context,
  signal: Signal | undefined,
  until: number,
  step: (cancellation: Cancellation) => Promise<T>,
): Promise<T> {
  if (context.isClosed) throw closedError();
  if (signal?.aborted) throw signal.reason;

  const wait = new Wait(context, signal, () => until);
  try {
    const result = await wait.run(() => step(wait.cancellation));
    wait.cancellation.throwIfCancelled();
    return result;
  } catch (error) {
    wait.cancellation.throwIfCancelled();
    throw error;
  } finally {
    wait.finish();
  }
}
