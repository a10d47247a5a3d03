import { AdapterError } from "../../src/backend/adapter-error.ts";
import { DEFAULT_TIMEOUT } from "../support/timers.ts";

/**
 * Renewals go first because they have a deadline, and requests wait for releases because each leads to one. Cleanups after
 * callers that gave up go last: under overload they would otherwise use up the capacity, and make more callers give up.
 * A `resumed` task needs its slot back. It has already had its turn, so it goes ahead of those that have not started.
 */
export const Priority = { renewal: 0, release: 1, resumed: 2, request: 3, cleanup: 4 } as const;
export type Priority = (typeof Priority)[keyof typeof Priority];

/** How long a task may wait for a slot, in milliseconds: just under the default `commandTimeout` of its caller. */
const MAX_WAIT = 4000;

/** How long a request may wait however slow the database is, in milliseconds. */
const MIN_WAIT = 100;

/** How long the client counts as overloaded after a task has outlasted the default `commandTimeout`, in milliseconds. */
const OVERLOAD_DURATION = 30_000;

/** How many requests may wait for a slot. Timing out and retrying a longer queue would block the event loop. */
const MAX_QUEUED = 10_000;

export interface Limits {
  /** How many tasks may run at the same time. */
  slots: number;
  /** When a running task stops counting, in milliseconds. */
  slotTtl: number;
}

/** The slot of a running task. Both methods may be called repeatedly. */
export interface Slot {
  /** Lets another task run, while this one adds no statement of its own. */
  giveUp(): void;
  /** Waits for a slot again. Rejects if that takes too long. */
  retake(): Promise<void> | undefined;
}

type Work<T> = (slot: Slot) => Promise<T>;

interface Waiter {
  since: number;
  /** Reports whether the task got a slot. */
  settle(isAdmitted: boolean): void;
}

/**
 * Decides how long a request may wait for a slot. Under overload it must also have time left to run, because a request
 * that ends late is repeated or cleaned up, which adds to the load.
 */
class RequestBudget {
  #lastRunTime = 0;
  #lastEndedAt = 0;
  #expectedRunTime = 0;
  #overloadedUntil = 0;

  onTaskEnded({ arrivedAt, startedAt }: { arrivedAt: number; startedAt: number }): void {
    const now = performance.now();
    if (now - arrivedAt > DEFAULT_TIMEOUT) this.#overloadedUntil = now + OVERLOAD_DURATION;

    // One stall delays every running task and is over when they end, so tasks that overlap count only once.
    if (startedAt < this.#lastEndedAt) return;
    this.#lastEndedAt = now;

    // The shorter of the last two, because a single slow task may have had a dead connection.
    const runTime = now - startedAt;
    this.#expectedRunTime = Math.min(runTime, this.#lastRunTime);
    this.#lastRunTime = runTime;
  }

  maxWaitAt(now: number): number {
    if (now >= this.#overloadedUntil) return MAX_WAIT;
    return Math.max(MIN_WAIT, MAX_WAIT - this.#expectedRunTime);
  }
}

/**
 * Bounds the work that is handed to the client. A client's own queue is first in, first out and sends everything, however
 * late. Renewals would wait behind every burst, and after a stall, retries would fill the queue faster than it drains.
 */
export class Limiter {
  readonly #limits: Limits;
  /** The waiting tasks by priority, oldest first. */
  readonly #queues = Object.values(Priority).map(() => new Map<object, Waiter>());
  /** When each running task started, oldest first. */
  readonly #running = new Map<object, number>();
  /** Created once, because a stack trace for every rejected task would add to the overload. */
  readonly #waitedTooLongError: Error;
  readonly #queueFullError: Error;
  readonly #requestBudget = new RequestBudget();

  /** `hint` is for the error of a task that gets no slot. */
  constructor(limits: Limits, hint: string) {
    this.#limits = limits;
    this.#waitedTooLongError = overloadedError(hint, 100);
    this.#queueFullError = overloadedError(hint, MAX_WAIT);
  }

  /** Runs `work` once a slot is free, or rejects if that is too long after `arrivedAt`. `task` identifies it. */
  async run<T>(task: object, priority: Priority, work: Work<T>, arrivedAt: number = performance.now()): Promise<T> {
    if (this.#running.size < this.#limits.slots) this.#running.set(task, arrivedAt);
    else if (this.#isFull(priority)) throw this.#queueFullError;
    else await this.#waitForSlot(task, priority, arrivedAt);

    const startedAt = performance.now();
    try {
      return await work(this.#createSlot(task, priority));
    } finally {
      this.#requestBudget.onTaskEnded({ arrivedAt, startedAt });
      this.#running.delete(task);
      this.#admit();
    }
  }

  #createSlot(task: object, priority: Priority): Slot {
    let isHeld = true;
    return {
      giveUp: () => {
        isHeld = false;
        this.#running.delete(task);
        this.#admit();
      },
      retake: () => {
        if (isHeld) return undefined;

        isHeld = true;
        return this.#waitForSlot(task, Math.min(priority, Priority.resumed) as Priority, performance.now());
      },
    };
  }

  /** Changes the priority of a task if it is still waiting. */
  move(task: object, priority: Priority): void {
    const waiter = this.#dequeue(task);
    if (waiter) this.#queues[priority]?.set(task, waiter);
  }

  #isFull(priority: Priority): boolean {
    return priority >= Priority.request && (this.#queues[priority]?.size ?? 0) >= MAX_QUEUED;
  }

  async #waitForSlot(task: object, priority: Priority, since: number): Promise<void> {
    const timer = setTimeout(() => this.#dequeue(task)?.settle(false), MAX_WAIT);
    const isAdmitted = await new Promise<boolean>((settle) => {
      this.#queues[priority]?.set(task, { since, settle });
      this.#admit();
    });

    clearTimeout(timer);
    if (!isAdmitted) throw this.#waitedTooLongError;
  }

  #dequeue(task: object): Waiter | undefined {
    const queue = this.#queues.find((each) => each.has(task));
    const waiter = queue?.get(task);
    queue?.delete(task);
    return waiter;
  }

  #admit(): void {
    const now = performance.now();
    for (const [task, since] of this.#running) {
      if (now - since < this.#limits.slotTtl) break;
      this.#running.delete(task);
    }

    for (const [priority, queue] of this.#queues.entries()) {
      // Renewals, releases and cleanups are useful even if they end late.
      const maxWait = priority === Priority.request ? this.#requestBudget.maxWaitAt(now) : MAX_WAIT;
      for (const [task, { since, settle }] of queue) {
        if (this.#running.size >= this.#limits.slots) return;
        queue.delete(task);
        // Its timer is late if the event loop was blocked, and never fires if a Worker's request was cancelled.
        const isInTime = now - since < maxWait;
        if (isInTime) this.#running.set(task, now);
        settle(isInTime);
      }
    }
  }
}

function overloadedError(hint: string, retryAfter: number): Error {
  return new AdapterError("earlier statements from this process are still waiting for a response", {
    hint,
    definitive: true,
    retryAfter,
  });
}
