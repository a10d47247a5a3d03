import { onTestFinished } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { lastRun, type ScheduleOptions, schedule } from "../../src/cron.ts";
import { createLocks, type LockEvent, type Locks } from "../../src/index.ts";
import { type VirtualClock, virtualClock } from "../../src/testing.ts";
import { type Wire, wire } from "../support/virtual/wire.ts";
import { HOUR, type Job, MINUTE, MONDAY, SECOND, startClockAt } from "./support.ts";

export interface Instance {
  readonly locks: Locks;
  readonly network: Wire;
  /** What `schedule` has returned. */
  readonly stopped: Promise<void>;
}

/** The instances of a service that all schedule the job "x", in virtual time. */
export class Fleet {
  readonly clock: VirtualClock = virtualClock();
  readonly advanceTo: (ms: number) => Promise<void>;
  /** The scheduled time of each start, in minutes after the clock's start. */
  readonly starts: number[] = [];
  /** What `onError` has received, or the code of a lock error. */
  readonly errors: unknown[] = [];
  readonly events: LockEvent[] = [];
  /** When each start was, in seconds after its scheduled time. */
  readonly delays: number[] = [];
  readonly #store = memory({ clock: this.clock });
  readonly #options: ScheduleOptions;
  readonly #start: number;
  /** A client that schedules nothing, and whose network never fails. */
  readonly rival: Locks = createLocks(this.#store, { clock: this.clock, onEvent() {} });

  constructor(options: ScheduleOptions, start: number = MONDAY) {
    this.#options = options;
    this.#start = start;
    this.advanceTo = startClockAt(this.clock, start);
  }

  /** `treat` applies from the instance's first request. */
  add(job?: Job, options?: Partial<ScheduleOptions>, treat?: Wire["treat"]): Instance {
    const { clock } = this;
    const network = wire(this.#store, clock, treat);
    const locks = createLocks(network, { clock, onEvent: (event) => this.events.push(event) });
    const onError = (error: unknown) => this.errors.push(Object(error).code ?? error);
    onTestFinished(() => clock.runUntilSettled(locks.close()));

    const stopped = schedule(locks, "x", { onError, ...this.#options, ...options }, (lease) => {
      this.starts.push((+lease.at - this.#start) / MINUTE);
      this.delays.push((clock.now() - +lease.at) / SECOND);
      return job?.(lease);
    });
    return { locks, network, stopped };
  }

  addMany(count: number, job?: Job, options?: Partial<ScheduleOptions>): Instance[] {
    return Array.from({ length: count }, () => this.add(job, options));
  }

  async stop({ locks, stopped }: Instance, grace?: string): Promise<void> {
    await this.clock.runUntilSettled(Promise.all([locks.close({ grace }), stopped]));
  }

  async isFinished(): Promise<boolean> {
    return !!(await lastRun(this.rival, "x"))?.finishedAt;
  }

  /** A job that takes this long, and rejects as soon as its signal aborts. */
  workFor(ms: number): Job {
    return ({ signal }) =>
      new Promise<void>((resolve, reject) => {
        const timer = this.clock.timer(ms, resolve);
        signal.addEventListener("abort", () => {
          timer.cancel();
          reject(signal.reason);
        });
      });
  }
}

/** The hourly job has run after 60 minutes, and its only instance has stopped. */
export async function createFleetWithHistory(options: Partial<ScheduleOptions> = {}): Promise<Fleet> {
  const fleet = new Fleet({ cron: "0 * * * *", ...options });
  const first = fleet.add();
  await fleet.advanceTo(HOUR + SECOND);
  await fleet.stop(first);
  return fleet;
}
