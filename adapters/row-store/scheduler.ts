import { AdapterError, detailsOf } from "../../src/backend/adapter-error.ts";
import { isDroppedConnection } from "../support/dropped-connection.ts";
import { Resender } from "../support/resend.ts";
import { DEFAULT_TIMEOUT } from "../support/timers.ts";
import { attemptSteps, type Rows } from "./attempt.ts";
import { backoffDelay, MAX_TRIES, sleepBeforeRetry } from "./backoff.ts";
import { HeldRows } from "./held-rows.ts";
import { Limiter, Priority, type Slot } from "./limiter.ts";
import type { Reservation } from "./row.ts";
import { LEFT_OUT, type LeftOut, Sender } from "./sender.ts";
import { SharedStatements } from "./shared-statements.ts";
import type { Step } from "./step.ts";
import type { RowStore, StepResult } from "./store.ts";

/** How long steps wait for an earlier attempt on their row, whose connection may hang, in milliseconds. */
const HUNG_AFTER = 1000;

/** How long a renewal respects the reservations of other steps, in milliseconds. */
const PREEMPT_AFTER = 200;

/** Enough to keep a connection busy, and few enough that a renewal has little to wait for. */
const SLOTS_PER_CONNECTION = 8;

/** A Worker can cancel a request in mid-statement, so the slots of a client that may serve many requests expire. */
const SHARED_LIMITS = { slots: 64, slotTtl: 30_000 };

/** Bounds the memory for tokens whose request was never sent. Forgetting one only raises a priority. */
const MAX_UNSENT = 100_000;

/** How much work a client can take. */
export interface Capacity {
  /** Whether it belongs to one process or one request. A binding or an HTTP client may serve all requests of a Worker. */
  sharesProcess?: boolean;
  /** Whether the platform manages the connections, so that it has no pool that could be full of dead ones. */
  isBinding?: boolean;
  /** The size of its pool. */
  connections?: number | undefined;
  /** The real size of its pool, if `connections` is less to keep the slots few. */
  poolSize?: number;
}

interface Job {
  step: Step;
  priority: Priority;
  began: number;
  /** How long its caller waits for the reply, in milliseconds. */
  timeout: number;
  conflicts: number;
  /** Whether a shared read has left out its row, so that it has to be read alone. */
  wasLeftOut?: boolean;
  /** The error of an attempt whose connection dropped. It may have written, which a later refusal must not hide. */
  droppedError?: unknown;
  resolve(reply: unknown): void;
  reject(error: unknown): void;
}

/** The jobs that wait for the next attempt on a row, oldest first. */
interface Batch {
  readonly lock: string;
  jobs: Job[];
  /** The priority with which it waits for a slot. */
  priority?: Priority;
  /** Ends the backoff of a batch that has no urgent job. */
  resume?(): void;
  /** The attempt in progress, with a timer once jobs are waiting behind it. */
  running?: { timer?: ReturnType<typeof setTimeout> } | undefined;
}

/**
 * Decides when steps are sent, and retries them after a conflict. Steps of one process on the same row share an attempt,
 * because they would otherwise conflict with each other.
 *
 * It relies on this order of events:
 *
 * 1. A batch has one `#drain`, which makes one attempt at a time. An attempt takes its jobs only once it has a slot, so a
 *    job that joins earlier is part of it, and a later one waits behind that attempt's retries.
 * 2. `#drain` finds its batch empty and closes it without an `await` in between, or a job could join and never be sent.
 * 3. A token counts as sent before its attempt starts, so the release of a granted lock never has a cleanup's priority.
 *
 * The steps on a row can still overtake each other, because a renewal's fast path and the successor of a hung attempt run
 * in parallel. That is safe, because every write is conditional on the state of the row.
 */
export class Scheduler {
  readonly #rows: Rows;
  readonly #limiter: Limiter;
  /** Runs the requests for large rows. If they took every slot, each would wait twice: for its shared read and its own. */
  readonly #leftOutLimiter: Limiter;
  readonly #resender: Resender;
  /** The batch that new steps on each row join. Undefined in a Worker, where one request cannot work for another. */
  readonly #batches: Map<string, Batch> | undefined;
  /** The tokens whose last request has not been sent. */
  readonly #unsentTokens = new Set<string | undefined>();

  /** `advice` says what to check if the database does not respond. */
  constructor(store: RowStore, { sharesProcess, connections, poolSize }: Capacity, advice: string) {
    const slots = SLOTS_PER_CONNECTION * (connections ?? 1);
    // A step needs a slot to join a shared statement, so the running ones must leave it one.
    const maxStatements = Math.min(poolSize ?? connections ?? 1, slots - 1);
    // In a Worker, one request cannot send a statement for another.
    const shared = sharesProcess ? new SharedStatements(maxStatements) : undefined;
    this.#rows = { store, held: new HeldRows(), sender: new Sender(store, shared) };
    this.#resender = new Resender({ connections, shouldResend: isDroppedConnection });
    this.#batches = sharesProcess ? new Map() : undefined;

    const usesWholePool = connections !== undefined && (poolSize ?? connections) === connections;
    const remedy = `use fewer locks at a time${usesWholePool ? " or give them more connections" : ""}`;
    const hint = `${advice}. If that is not the cause, ${remedy}`;
    this.#limiter = new Limiter(sharesProcess ? { slots, slotTtl: Infinity } : SHARED_LIMITS, hint);
    this.#leftOutLimiter = new Limiter({ slots: maxStatements, slotTtl: Infinity }, hint);
  }

  /** Resolves to the reply of the step's script. */
  run(lock: string, step: Step, timeout: number = DEFAULT_TIMEOUT): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const priority = this.#prioritize(step);
      const job: Job = { step, priority, began: performance.now(), timeout, conflicts: 0, resolve, reject };

      const batch = this.#batches?.get(lock);
      // A renewal that shared an attempt would lose its fast path, and wait for the round trips of the other steps.
      if (isRenewal(job) && this.#rows.store.fastPaths?.find(lock, step)) void this.#drain({ lock, jobs: [job] });
      else if (batch) this.#join(batch, job);
      else this.#open({ lock, jobs: [job] });
    });
  }

  /** Releasing a token whose last request was never sent is a cleanup, because its caller cannot have got the lock. */
  #prioritize({ priority, token }: Step): Priority {
    if (!token) return priority;
    if (priority === Priority.release) return this.#unsentTokens.has(token) ? Priority.cleanup : priority;

    if (this.#unsentTokens.size >= MAX_UNSENT) this.#unsentTokens.clear();
    this.#unsentTokens.add(token);
    return priority;
  }

  #join(batch: Batch, job: Job): void {
    batch.jobs.push(job);
    if (isUrgent(job)) batch.resume?.();

    if (batch.running) {
      batch.running.timer ??= setTimeout(() => this.#close(batch), HUNG_AFTER);
      return;
    }

    // A waiting batch has the priority of its most urgent job, unless its only caller has given up.
    const isAbandoned =
      job.priority === Priority.cleanup && batch.jobs.every(({ step }) => step.token === job.step.token);
    if (isAbandoned || job.priority < (batch.priority ?? 0)) {
      batch.priority = job.priority;
      for (const limiter of [this.#limiter, this.#leftOutLimiter]) limiter.move(batch, job.priority);
    }
  }

  #open(batch: Batch): void {
    this.#batches?.set(batch.lock, batch);
    void this.#drain(batch);
  }

  /** Stops new steps from joining this batch, and moves its waiting jobs to a new one. */
  #close(batch: Batch): void {
    if (this.#batches?.get(batch.lock) !== batch) return;
    this.#batches.delete(batch.lock);
    if (batch.jobs.length) this.#open({ lock: batch.lock, jobs: batch.jobs.splice(0) });
  }

  async #drain(batch: Batch): Promise<void> {
    // Lets the steps that start in the same tick join.
    await undefined;

    let tookBefore = 0;
    while (batch.jobs.length) {
      const began = performance.now();
      batch.priority = batch.jobs.reduce((top, job) => Math.min(top, job.priority), Infinity) as Priority;
      try {
        await this.#attemptWithSlot(batch, batch.priority);
      } catch (error) {
        for (const job of batch.jobs.splice(0)) job.reject(job.droppedError ?? error);
      }

      const conflicts = batch.jobs[0]?.conflicts;
      const took = performance.now() - began;
      // The first retry is immediate because it reserves the row. A single slow attempt may have been just a stall.
      if (conflicts && conflicts > 1) await backOff(batch, conflicts, Math.min(took, tookBefore));
      tookBefore = took;
    }

    this.#close(batch);
  }

  #attemptWithSlot(batch: Batch, priority: Priority): Promise<void> {
    const attempt = (slot: Slot) => this.#attempt(batch, slot);
    const { wasLeftOut, conflicts, began } = batch.jobs[0] as Job;
    // A retry has already read its row, and an urgent step must go ahead of every request, so both wait as usual.
    if (!wasLeftOut || conflicts || priority <= Priority.release) return this.#limiter.run(batch, priority, attempt);
    return this.#leftOutLimiter.run(batch, priority, attempt, began);
  }

  /** Settles the jobs of the batch, or puts them back for another attempt. Never rejects. */
  async #attempt(batch: Batch, slot: Slot): Promise<void> {
    const { lock } = batch;
    const jobs = batch.jobs.splice(0);
    for (const job of jobs) if (job.priority === Priority.request) this.#unsentTokens.delete(job.step.token);

    batch.running = {};
    try {
      const results = await this.#send(lock, jobs, slot);
      const retries =
        results === LEFT_OUT ? [this.#markLeftOut(jobs[0] as Job)] : settleAndCollectRetries(jobs, results);
      batch.jobs = retries.concat(batch.jobs);
    } catch (error) {
      for (const job of jobs) {
        // Another job's result may have made the row too large.
        if (jobs.length > 1 && detailsOf(error).kind === "too-large") void this.#drain({ lock, jobs: [job] });
        else job.reject(job.droppedError ?? error);
      }
    } finally {
      clearTimeout(batch.running.timer as ReturnType<typeof setTimeout>);
      batch.running = undefined;
    }
  }

  /** A request that has only been read counts as unsent again, so it goes last if its caller gives up. */
  #markLeftOut(job: Job): Job {
    if (job.priority === Priority.request && !job.droppedError) this.#unsentTokens.add(job.step.token);
    return { ...job, wasLeftOut: true };
  }

  /** Makes one attempt, and resends it if its connection drops. */
  #send(lock: string, jobs: Job[], slot: Slot): Promise<StepResult[] | LeftOut | undefined> {
    const steps = jobs.map((job) => job.step);
    const wasLeftOut = !!jobs[0]?.wasLeftOut;
    const attempt = () =>
      attemptSteps(this.#rows, { lock, steps, wasLeftOut, slot }, reservationFor(jobs)).catch((error) => {
        if (isDroppedConnection(error)) for (const job of jobs) job.droppedError ??= error;
        throw error;
      });
    return this.#resender.send(attempt, resendTimeoutFor(jobs));
  }
}

/** Settles each job that has a result or has had too many conflicts, and returns the others. */
function settleAndCollectRetries(jobs: Job[], results: StepResult[] = []): Job[] {
  const retries: Job[] = [];
  for (const [index, job] of jobs.entries()) {
    const result = results[index];
    if (result) {
      if ("reply" in result) job.resolve(result.reply);
      else job.reject(result.error);
      continue;
    }

    job.conflicts++;
    if (job.conflicts >= MAX_TRIES) job.reject(tooManyConflictsError());
    else retries.push(job);
  }
  return retries;
}

const isRenewal = (job: Job): boolean => job.priority === Priority.renewal;

/** A renewal has a deadline, and every waiter may depend on a release. */
const isUrgent = (job: Job): boolean => job.priority <= Priority.release;

function backOff(batch: Batch, conflicts: number, took: number): Promise<void> {
  if (batch.jobs.some(isUrgent)) {
    return sleepBeforeRetry(batch.jobs.some(isRenewal) ? Math.min(conflicts, 6) : conflicts);
  }

  const { began, timeout } = batch.jobs[0] as Job;
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, backoffDelay(conflicts, took, began + timeout - performance.now()));
    batch.resume = () => resolve(clearTimeout(timer));
  });
}

/** A short timeout does not end the resends early, because a call that waits still uses a late response. */
function resendTimeoutFor(jobs: Job[]): number {
  const now = performance.now();
  return jobs.reduce((longest, { began, timeout }) => Math.max(longest, began + timeout - now), DEFAULT_TIMEOUT);
}

function reservationFor(jobs: Job[]): Reservation | undefined {
  if (!jobs[0]?.conflicts) return undefined;
  const now = performance.now();
  return jobs.some((job) => isRenewal(job) && now - job.began > PREEMPT_AFTER) ? "preempting" : "ordinary";
}

function tooManyConflictsError(): Error {
  return new AdapterError("other callers kept changing the row of this lock", {
    hint: "Spread the callers over more locks. Row level security on the lock table also causes this error",
  });
}
