// When `schedule` makes a call. It asks which period is current instead of counting ticks, so nothing piles up behind a
// slow run. Times and durations are in milliseconds.
import { isLockError, type LockLostError, LockTimeoutError } from "../api/errors.ts";
import { printLine } from "../core/default-log.ts";
import { createDeferred } from "../core/deferred.ts";
import { onAbort } from "../core/send/abort-listeners.ts";
import { Cancellation, cancelledError } from "../core/send/cancellation.ts";
import { sleep } from "../core/send/timers.ts";
import type { Job } from "./job.ts";
import type { Occasion } from "./occasion.ts";
import type { LoopSettings } from "./options.ts";
import { ScheduledRun } from "./scheduled-run.ts";
import { formatTime, isEarlyForNext, isWithin, MAX_AGE, MINUTE, type Period, SECOND } from "./time.ts";

/** A timer does not notice that the machine was suspended or its clock was changed. */
const MAX_SLEEP = 5 * MINUTE;

/** How late a new process still makes up for a run that is not repeatable, as when a restart spans its due time. */
const MAX_STARTUP_DELAY = 5 * MINUTE;

export class ScheduleLoop {
  readonly #job: Job;
  readonly #options: LoopSettings;
  readonly #stop = new Cancellation();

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
    const { expression } = this.#options;

    let period = expression.periodAt(clock.now());
    await this.#makeUpFor(period);

    while (!this.#stop.cancelled) {
      const now = clock.now();
      if (isWithin(period, now)) {
        await sleep(clock, Math.min(period.end - now, MAX_SLEEP), this.#stop).catch(() => {});
        continue;
      }

      // If the clock was set back, no due time has passed.
      const isDue = now >= period.end;
      period = expression.periodAt(now);
      if (isDue) await this.#runDue(period);
    }
  }

  async #makeUpFor(period: Period): Promise<void> {
    const now = this.#job.context.clock.now();
    if (!this.#options.repeatable && now - period.start > MAX_STARTUP_DELAY) return;
    if (isEarlyForNext(period, now)) return;
    if (now >= this.#deadlineOf(period)) return;

    await this.#call({ ...this.#occasionIn(period, now), isStartup: true });
  }

  async #runDue(period: Period): Promise<void> {
    const now = this.#job.context.clock.now();
    if (isEarlyForNext(period, now)) return;

    if (now < this.#deadlineOf(period)) await this.#call(this.#occasionIn(period, now));
    else void this.#report(missedRunError(this.#job.keys.name, period, now));
  }

  /** When it is too late to start the period's run. */
  #deadlineOf({ start, end }: Period): number {
    const { wait = Infinity } = this.#options;
    return Math.min(end, start + wait, start + MAX_AGE);
  }

  #occasionIn(period: Period, now: number): Occasion {
    // A shorter wait might not leave time for a round trip.
    const wait = Math.max(Math.ceil(this.#deadlineOf(period) - now), SECOND);
    return { time: period.start, repeatable: this.#options.repeatable, wait, period };
  }

  /** Resolves when the call has ended or has lost its lease, because a job that hangs must not stop the schedule. */
  #call(occasion: Occasion): Promise<void> {
    const ended = createDeferred();
    let loss: LockLostError | undefined;

    const run = new ScheduledRun(this.#job, occasion, {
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
    void run
      .run()
      .catch(onError)
      .then(() => ended.resolve());
    return ended.promise;
  }

  /** Never rejects. If `onError` fails, the default log gets the error that it was given. */
  async #report(error: unknown): Promise<void> {
    const { onError } = this.#options;
    if (!onError) return logError(this.#job, error);

    try {
      await onError(error);
    } catch {
      logError(this.#job, error);
    }
  }
}

function missedRunError(lockName: string, { start }: Period, now: number): LockTimeoutError {
  return new LockTimeoutError(
    `Did not start the run of ${JSON.stringify(lockName)} at ${formatTime(start)}, because this process was paused or busy with the previous run until "wait" had passed. Increase "wait".`,
    { lockName, waited: Math.round(now - start), attempts: 0, holder: undefined },
  );
}

/** Node.js wraps the reason of a signal in an `AbortError`. */
function isCausedByLoss(error: unknown, { lockName }: LockLostError): boolean {
  return [error, Object(error).cause].some((each) => isLockError(each, "LOST") && each.lockName === lockName);
}

function logError({ context, keys: { name } }: Job, error: unknown): void {
  const backendText = isLockError(error, "BACKEND") ? Object(error.cause).message : undefined;
  const message = `Scheduled job ${JSON.stringify(name)} failed: ${describeError(error)}`;
  printLine({ kind: "schedule", name, message, backendText }, context.clock);
}

/** A job can throw anything, including an object that cannot be converted to a string. */
function describeError(error: unknown): string {
  if (Object(error) !== error) return String(error);

  const { message } = error as { message?: unknown };
  return typeof message === "string" ? message : 'it threw an object without a message. Pass "onError" to see it.';
}
