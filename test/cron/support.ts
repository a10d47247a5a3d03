import { lastRun, runScheduled, type ScheduledLease, type ScheduledOptions } from "../../src/cron.ts";
import type { Locks } from "../../src/index.ts";
import type { VirtualClock } from "../../src/testing.ts";
import { type Outcome, outcome } from "../support/outcome.ts";

export const SECOND = 1000;
export const MINUTE = 60_000;
export const HOUR = 3_600_000;
export const DAY = 86_400_000;

export type Job = (lease: ScheduledLease) => unknown;

export const FAILURE: Error = new Error("failed");
export const fail = (): Promise<never> => Promise.reject(FAILURE);

/** Monday at midnight in UTC. */
export const MONDAY: number = Date.UTC(2027, 0, 4);

/** Sets the clock to `start`, and returns a function that advances it to so many milliseconds after that. */
export function startClockAt(clock: VirtualClock, start: number = MONDAY): (ms: number) => Promise<void> {
  clock.jumpWall(start - clock.now());
  return (ms) => clock.advance(Math.max(0, start + ms - clock.now()));
}

/** One scheduled job in virtual time. */
export class Schedule {
  /** How often any job has started. */
  starts = 0;
  /** The start of the minute in which the test began. */
  readonly at: Date;
  readonly #clock: VirtualClock;
  readonly #locks: Locks;

  constructor({ clock, locks }: { clock: VirtualClock; locks: Locks }) {
    this.#clock = clock;
    this.#locks = locks;
    this.at = new Date(Math.floor(clock.now() / MINUTE) * MINUTE);
  }

  /** The options of the run that was scheduled this many milliseconds before `at`. */
  before(ms: number): { at: Date } {
    return { at: new Date(this.at.getTime() - ms) };
  }

  /** Starts a call without advancing the clock. By default, it is for `at`. */
  start(options: Partial<ScheduledOptions> = {}, job?: Job, locks: Locks = this.#locks): Promise<Outcome<boolean>> {
    const schedule = "cron" in options ? options : { at: this.at, ...options };
    const counted: Job = (lease) => {
      this.starts++;
      return job?.(lease);
    };
    return outcome(runScheduled(locks, "x", schedule as ScheduledOptions, counted));
  }

  /** Makes a call, and resolves to its result, its error's code, or the error that the job threw. */
  async call(options?: Partial<ScheduledOptions>, job?: Job, locks?: Locks): Promise<unknown> {
    const { value, error } = await this.#clock.runUntilSettled(this.start(options, job, locks));
    return value ?? Object(error).code ?? error;
  }

  async isFinished(locks: Locks = this.#locks): Promise<boolean> {
    return !!(await this.#clock.runUntilSettled(lastRun(locks, "x")))?.finishedAt;
  }
}

/** A job that returns normally as soon as its signal aborts. */
export const untilAborted: Job = ({ signal }) => new Promise((resolve) => signal.addEventListener("abort", resolve));

/** A job that leaves only its start on record, with neither a finish nor a failure. */
export const releaseEarly: Job = (lease) => lease.release();
