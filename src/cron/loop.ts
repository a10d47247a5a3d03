// When `schedule` makes a call. It asks which period is current instead of counting ticks, so nothing piles up behind a
// slow run. Times and durations are in milliseconds.
import { isLockError, type LockLostError } from "../api/errors.ts";
import { printMessage } from "../core/default-log.ts";
import { createDeferred } from "../core/deferred.ts";
import { describeError } from "../core/describe-error.ts";
import { onAbort } from "../core/send/abort-listeners.ts";
import { Cancellation, cancelledError } from "../core/send/cancellation.ts";
import { sleep } from "../core/send/timers.ts";
import { type Job, MAX_POLL_DELAY } from "./job.ts";
import { type DueTime, occasionOfSchedule } from "./occasion.ts";
import type { LoopSettings } from "./options.ts";
import { waitForTurn } from "./pacing.ts";
import { ScheduledRun } from "./scheduled-run.ts";
import { isEarlyForNext, isWithin, MINUTE, NEVER, type Period, SECOND } from "./time.ts";

/** A timer does not notice that the machine was suspended or its clock was changed. */
const MAX_SLEEP = 5 * MINUTE;

/** How much the clocks and round trips of two instances may differ. */
const HEAD_START = SECOND;

export class ScheduleLoop {
  readonly #job: Job;
  readonly #options: LoopSettings;
  readonly #stop = new Cancellation();
  #wake: (() => void) | undefined;

  constructor(job: Job, options: LoopSettings) {
    this.#job = job;
    this.#options = options;
  }

  /** Resolves once `close` or the signal has stopped the loop, and its last run has ended. */
  async run(): Promise<void> {
    const { context, settings } = this.#job;
    const stop = () => this.#stop.cancel(cancelledError());
    const stopListening = onAbort(settings.signal, stop);
    context.closeListeners.add(stop);

    try {
      await this.#runPeriods();
    } finally {
      stopListening();
      context.closeListeners.delete(stop);
    }
  }

  async #runPeriods(): Promise<void> {
    const { clock } = this.#job.context;
    const startupAt = clock.now();
    const period = this.#options.expression.periodAt(startupAt);
    let due: DueTime = { period, startupAt, hasStarted: false, callAt: -Infinity };

    while (!this.#stop.cancelled) {
      const now = clock.now();
      if (!isWithin(due.period, now)) due = this.#findDueAfter(due.period, now);

      if (now >= due.callAt) await this.#call(due);
      else await this.#sleep(Math.min(due.callAt, due.period.end) - now);
    }
  }

  #findDueAfter(previous: Period, now: number): DueTime {
    const period = this.#options.expression.periodAt(now);
    // If the clock was set back, no due time has passed.
    const isDue = now >= previous.end && !isEarlyForNext(period, now);
    return { period, hasStarted: false, callAt: isDue ? now : NEVER };
  }

  #sleep(ms: number): Promise<void> {
    const onSleep = (wake: () => void) => {
      this.#wake = wake;
    };
    return sleep(this.#job.context.clock, Math.min(ms, MAX_SLEEP), this.#stop, onSleep).catch(() => {});
  }

  /** Resolves when the call has ended or has lost its lease, because a job that hangs must not stop the schedule. */
  async #call(due: DueTime): Promise<void> {
    const { context } = this.#job;
    const endTurn = await waitForTurn(context, this.#stop);
    if (this.#stop.cancelled) return endTurn();

    const ended = createDeferred();
    const calledAt = context.clock.now();
    let loss: LockLostError | undefined;

    const run = new ScheduledRun(this.#job, occasionOfSchedule(due, this.#options, calledAt), {
      onAttempted: endTurn,
      onUsedUp: (error) => void this.#report(error),
      onLost: (error) => {
        loss = error;
        void this.#report(error);
        ended.resolve();
      },
    });
    const onError = (error: unknown) => {
      if (run.wasStopped) return;
      if (loss && isCausedByLoss(error, loss)) return;
      void this.#report(error);
    };
    const onEnd = () => {
      endTurn();
      this.#planRepeat(due, run, calledAt);
      ended.resolve();
    };

    due.callAt = NEVER;
    void run.run().catch(onError).then(onEnd);
    await ended.promise;
  }

  /**
   * Call this once the job has returned, because one that has lost its lock may still be working. An instance whose job
   * has failed lets the others go first, in case the cause is its own. The longer they have waited, the less often they poll.
   */
  #planRepeat(due: DueTime, { hasStarted, repeatAt }: ScheduledRun, calledAt: number): void {
    const now = this.#job.context.clock.now();
    const othersPollBy = hasStarted ? now + Math.min(now - calledAt, MAX_POLL_DELAY) : now;
    due.hasStarted ||= hasStarted;
    due.callAt = due.hasStarted ? Math.max(repeatAt, othersPollBy) + HEAD_START : repeatAt;
    this.#wake?.();
  }

  /** Never rejects. If `onError` fails, the default log gets the error that it was given. */
  async #report(error: unknown): Promise<void> {
    // The name is not masked, because it comes from the application's code, and not from a request.
    const log = () =>
      printMessage(`Scheduled job ${JSON.stringify(this.#job.keys.name)} failed: ${describeError(error)}`);
    const { onError = log } = this.#options;
    try {
      await onError(error);
    } catch {
      log();
    }
  }
}

/** Node.js wraps the reason of a signal in an `AbortError`. */
function isCausedByLoss(error: unknown, { lockName }: LockLostError): boolean {
  return [error, Object(error).cause].some((each) => isLockError(each, "LOST") && each.lockName === lockName);
}
