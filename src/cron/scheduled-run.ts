// One call for one scheduled run. See "Scheduled runs" in docs/internals/protocol.md for the interleavings.
import { isLockError, type LockBackendError, type LockLostError } from "../api/errors.ts";
import type { Lease } from "../api/lease.ts";
import { AdapterError } from "../backend/adapter-error.ts";
import { backendError } from "../backend/backend-error.ts";
import { classify } from "../backend/failures.ts";
import type { AcquireStrategy, Attempt, AttemptRequest, Caller, Granted, ResultToStore } from "../backend/store.ts";
import { acquire } from "../core/acquire/acquire.ts";
import { Acquisition } from "../core/acquire/acquisition.ts";
import type { Context } from "../core/context.ts";
import { DAY } from "../core/duration.ts";
import { emitFailure } from "../core/failed-event.ts";
import { keepAlive } from "../core/keep-alive.ts";
import { runAndRelease } from "../core/lease/callback.ts";
import { Hold } from "../core/lease/hold.ts";
import type { ResultOnRelease } from "../core/lease/release.ts";
import { encodeHistory, type History, type Run } from "../protocol/history.ts";
import { resultValueOf } from "../protocol/stored-result.ts";
import { openResultStore } from "../single-flight/open-result-store.ts";
import { ANY_RESULT } from "../single-flight/result-filter.ts";
import { type ResultStore, reportRefusal, type Served } from "../single-flight/result-store.ts";
import { AnyResult, NewerHistory } from "./history-filter.ts";
import { type Job, type JobFunction, rejectUnfinishedWork } from "./job.ts";
import { confirmSlowRun } from "./job-state.ts";
import type { Occasion } from "./occasion.ts";
import {
  correctOccasion,
  findRunInProgress,
  mayBeRepair,
  NO_RUNS,
  type Plan,
  pauseAfter,
  planStart,
  readHistory,
  withRun,
} from "./runs.ts";
import { StopGuard } from "./stop-guard.ts";
import { findOtherExpressions } from "./taken-names.ts";
import { isWithin, NEVER, toDate } from "./time.ts";
import type { ScheduledLease } from "./types.ts";

/** Outlasts the oldest `at`. It counts from the next due time, so that a quarterly job keeps its history. */
const HISTORY_TTL = 35 * DAY;

/** How often a start that was not stored is tried again without a delay. */
const PROMPT_RETRIES = 2;

/** What a call records, besides the earlier runs. */
interface Start extends Pick<History, "next" | "repeatable" | "repeats" | "failedAt"> {
  readonly run: Run;
}

interface Listeners {
  /** An attempt has ended, with or without a response. */
  onAttempted?(): void;
  /** The call was stopped after it had sent a start, so no other will run the job. By default, this emits an event. */
  onUsedUp?(error: LockBackendError): void;
  /** The lease has ended with a loss, although the job may never return. */
  onLost?(error: LockLostError): void;
}

/**
 * Waits until the history shows that the run is another call's, or until this call holds the lock and has recorded its
 * start. Both are steps of one attempt, so the rules of every wait also apply to an outage in between.
 *
 * The finish or failure is numbered with the lease's fencing token, as every result is, and the start with one less.
 */
export class ScheduledRun {
  /** Whether the call has rejected because `close` or the signal ended its wait. */
  wasStopped = false;
  /** When `schedule` may start the run again, if this call has left it unfinished. */
  repeatAt: number = NEVER;
  readonly #job: Job;
  readonly #context: Context;
  readonly #listeners: Listeners;
  readonly #filter = new NewerHistory();
  readonly #results: ResultStore;
  readonly #acquisition: Acquisition<Served>;
  readonly #guard: StopGuard;
  /** When `wait` runs out, on the wall clock. */
  readonly #waitEndsAt: number;
  #occasion: Occasion;
  #history: History = NO_RUNS;
  /** The history as it was known when the last attempt began. */
  #earlierHistory: History = NO_RUNS;
  #plan: Plan;
  /** Set if the history has ended the wait with an error. */
  #refusal: unknown;
  /** The starts that this call has sent, by their fencing tokens. The job has run under none of them. */
  readonly #starts = new Map<number, Start>();
  #unstoredStarts = 0;
  /** Whether the last attempt has released its grant. */
  #hasReleased = false;

  constructor(job: Job, occasion: Occasion, listeners: Listeners = {}) {
    const { context, keys } = job;
    this.#job = job;
    this.#context = context;
    this.#listeners = listeners;
    this.#occasion = occasion;
    this.#waitEndsAt = context.clock.now() + occasion.wait;
    this.#plan = { scheduledAt: occasion.time, repeats: 0 };
    this.#results = openResultStore(context, this.#filter);

    const settings = { ...job.settings, wait: occasion.wait, signal: undefined };
    const createStrategy = (caller: Caller) => this.#createStrategy(caller);
    this.#acquisition = new Acquisition(context, keys, settings, { createStrategy });
    this.#guard = new StopGuard(job, this.#acquisition);
  }

  get hasStarted(): boolean {
    return this.#starts.size > 0;
  }

  /** Resolves to whether the job has run. */
  run(): Promise<boolean> {
    const { keys, settings, work, watch } = this.#job;
    const run = (watched: JobFunction) => this.#waitAndRun(watched);
    // A late call only reads, which is no wait for a lock.
    const isTraced = watch && !this.#occasion.schedule?.isLate;
    const ran = isTraced ? watch(keys.name, work as (lease: Lease) => unknown, run, "busy", settings) : run(work);
    return keepAlive(settings.waitUntil, ran);
  }

  async #waitAndRun(work: JobFunction): Promise<boolean> {
    const hold = await this.#waitForStart();
    if (!hold) {
      this.#guard.end();
      return false;
    }

    void hold.settled().then(() => this.#guard.end());
    hold.onEnd = () => {
      if (hold.loss) this.#listeners.onLost?.(hold.loss);
    };

    const runJob = async (lease: Lease) => {
      const at = toDate(this.#plan.scheduledAt);
      const result = await work(Object.defineProperty(lease, "at", { value: at }) as ScheduledLease);
      rejectUnfinishedWork(lease.name, result);
      // The checks of every callback come next.
      return result;
    };
    await runAndRelease(hold, runJob, (ending) => this.#storeEnd(hold, ending));
    this.repeatAt = NEVER;
    return true;
  }

  /** Resolves to `undefined` if the run is not this call's to start. */
  async #waitForStart(): Promise<Hold | undefined> {
    this.#guard.listen();
    try {
      const ending = await acquire(this.#acquisition);
      if (ending?.outcome === "granted") return Hold.granted(this.#context, this.#acquisition, ending);
      if (this.#refusal) throw this.#refusal;
      return undefined;
    } catch (error) {
      const slowRun = this.#findSlowRun(error);
      if (slowRun && (await confirmSlowRun(this.#job, slowRun).catch(() => false))) return undefined;

      this.#guard.end();
      this.wasStopped = !!this.#acquisition.wait.cancellation.cancelled;
      if (this.#guard.hasBrokenCommitment) this.#reportUsedUp();
      throw error;
    } finally {
      this.#guard.stopListening();
    }
  }

  /** Returns the run that seems to have caused a timeout, if the next run replaces this one or `schedule` has started it. */
  #findSlowRun(error: unknown): Run | undefined {
    const { period, schedule } = this.#occasion;
    if (!period || schedule?.isLate) return undefined;
    // A timeout with a cause has ended in an outage.
    if (!isLockError(error, "TIMEOUT") || error.cause) return undefined;
    // The unfinished run may be this call's own, which no job has begun.
    if (this.hasStarted) return undefined;

    // All waiters make their last attempts together. If that run has just ended, the winner has yet to record its start.
    const findIn = (history: History) => findRunInProgress(history, this.#now(), this.#job.settings.maxHold);
    const run = findIn(this.#history) ?? findIn(this.#earlierHistory);
    if (this.#waitEndsAt >= period.end) return run;
    return schedule && run && isWithin(period, run.scheduledAt) ? run : undefined;
  }

  #reportUsedUp(): void {
    if (this.#occasion.repeatable) return;

    const error = backendError(this.#context.store, this.#job.keys.name, "start the run of", {
      ...classify("the call was stopped while its start was being recorded, so other instances may skip the run"),
      hint: 'Give close() a "grace", or make the job "repeatable"',
    });
    const { onUsedUp } = this.#listeners;
    const since = this.#acquisition.budget.calledAt;
    if (onUsedUp) onUsedUp(error);
    else emitFailure(this.#context, this.#job, { during: "acquire", error, since });
  }

  #createStrategy(caller: Caller): AcquireStrategy<Served> {
    const strategy = this.#results.createStrategy(caller);
    return {
      ...(strategy.tag !== undefined && { tag: strategy.tag }),
      attempt: (request) => this.#attempt(request, strategy).finally(this.#listeners.onAttempted),
      hasReleased: () => this.#hasReleased || !!strategy.hasReleased?.(),
    };
  }

  async #attempt(request: AttemptRequest, strategy: AcquireStrategy<Served>): Promise<Attempt<Served>> {
    const { budget } = this.#acquisition;
    // Polling at every expiry of a renewed lock would undo the backoff.
    const wantsTimeLeft = budget.attempts === 1;
    this.#hasReleased = false;
    this.#earlierHistory = this.#history;

    // Without a history, the attempt would acquire the lock, although these calls then have nothing to start.
    const { isNew, isLate } = this.#occasion.schedule ?? {};
    if ((isNew || isLate) && this.#history === NO_RUNS) {
      const stored = await this.#results.read(request.claim, request.send);
      if (!this.#learnHistory(stored)) return { outcome: "done" };
    }

    for (;;) {
      const reply = await strategy.attempt({ ...request, wantsTimeLeft });
      // The last attempt of a wait only leaves time for one request.
      budget.exemptAttempt();
      if (reply.outcome === "granted") return this.#storeStart(request, reply);
      if (reply.outcome !== "done") return reply;

      if (!this.#learnHistory(reply)) return reply;
      // A quorum reads again after its grant, and gives the lock back if it finds a newer history.
      if (strategy.hasReleased?.()) return { outcome: "spent" };
    }
  }

  /** Returns whether the call still has a run to start. */
  #learnHistory(served: Served | undefined): boolean {
    const { name } = this.#job.keys;
    const isOwn = ({ fence }: Run) => this.#starts.has(fence);
    if (served) this.#filter.learn(served);
    this.repeatAt = NEVER;

    try {
      this.#history = readHistory(name, served?.result);
      this.#occasion = correctOccasion(this.#history, this.#occasion);
      const plan = planStart(this.#history, { name, occasion: this.#occasion, now: this.#now(), isOwn });
      return !!plan && this.#adoptPlan(plan);
    } catch (error) {
      // Within an attempt, an error about the history would count as the backend's.
      this.#refusal = error;
      return false;
    }
  }

  /** Returns false if it is too early for the plan. */
  #adoptPlan(plan: Plan): boolean {
    const { notBefore = -Infinity } = plan;
    if (this.#now() < notBefore) {
      this.repeatAt = notBefore;
      return false;
    }

    this.#plan = plan;
    return true;
  }

  async #storeStart(request: AttemptRequest, grant: Granted): Promise<Attempt> {
    const { claim, send } = request;
    const fence = grant.fence as number;
    this.#guard.commit();

    // A retry must send the same record, because the backend keeps the first one with each number.
    const start = this.#starts.get(fence) ?? this.#createStart(fence);
    this.#starts.set(fence, start);
    // The loop does not rely on the history for this pause, or it would spin on a backend that loses it.
    const pause = pauseAfter(this.#plan.repeats, this.#occasion.period);
    if (this.#occasion.repeatable) this.repeatAt = start.run.startedAt + pause;

    const text = this.#encodeHistoryWith(start);
    const isAccepted = await this.#results.store(claim, this.#toResult(fence - 1, text, start), send);
    if (isAccepted && (await this.#confirmStart(request, fence - 1, text))) return grant;

    // The next grant has a larger fencing token.
    await this.#context.store.release({ claim, purpose: "cleanup" }, send);
    this.#hasReleased = true;
    if (this.#unstoredStarts++ < PROMPT_RETRIES) return { outcome: "spent" };
    if (isAccepted) throw new AdapterError("the start of the run could not be confirmed");

    throw new AdapterError("the start of the run could not be recorded", {
      definitive: true,
      hint: "The history may be newer than the lock's fencing token. Check the backend's clock",
    });
  }

  #createStart(fence: number): Start {
    const { scheduledAt, repeats } = this.#plan;
    const run = { scheduledAt, fence, startedAt: this.#now() };
    const { repeatable } = mayBeRepair(this.#history, this.#plan, run.startedAt) ? this.#history : this.#occasion;
    return { run, next: this.#findNextDueTime(), repeatable, repeats };
  }

  /** This looks for the job's other expressions at the last moment, because they may be scheduled after this one. */
  #findNextDueTime(): number | undefined {
    const { period } = this.#occasion;
    const { next = -Infinity } = this.#history;
    // A run by hand leaves the schedule alone.
    if (!period) return next > this.#plan.scheduledAt ? next : undefined;

    // An expression that is new has not missed its past due times.
    const since = Math.max(this.#plan.scheduledAt, Math.min(this.#now(), next - 1));
    return Math.min(period.end, ...findOtherExpressions(this.#job).map((other) => other.periodAt(since).end));
  }

  /** The backend also accepts a record if it has another with the same number, such as the previous holder's finish. */
  async #confirmStart({ claim, send }: AttemptRequest, number: number, text: string): Promise<boolean> {
    // Unless the grant has found a history, the backend may have the number of a failure or a deleted result.
    const { resultsAfter = ANY_RESULT, hasFoundHistory } = this.#filter;
    const knowsStoredNumber = this.#results.readsWithGrant && hasFoundHistory;
    if (knowsStoredNumber && resultsAfter < number) return true;

    const stored = await openResultStore(this.#context, new AnyResult()).read(claim, send);
    return stored?.result === text;
  }

  async #storeEnd(hold: Hold, ending: "returned" | "threw"): Promise<ResultOnRelease> {
    // A job may return early when its signal aborts.
    const hasFailed = hold.signal().aborted || ending === "threw";
    // The job has released its lease or handed it over.
    if (hold.hasEnded && !hold.loss) return {};

    const fence = hold.first.fence as number;
    const start = this.#starts.get(fence) as Start;
    const now = this.#now();
    const end = hasFailed
      ? { ...start, failedAt: now }
      : { ...start, run: { ...start.run, finishedAt: now }, repeats: 0 };
    const result: ResultToStore = {
      ...this.#toResult(fence, this.#encodeHistoryWith(end), start),
      refused: (failure) => reportRefusal(this.#context, hold.first, failure),
    };

    const onRelease = await this.#results.storeByRelease(hold.first, () =>
      hasFailed || !hold.loss ? result : undefined,
    );
    // Unless the job is repeatable, its start already prevents a repeat.
    return {
      ...onRelease,
      needsTimelyRelease: this.#occasion.repeatable && !hasFailed && onRelease.needsTimelyRelease,
    };
  }

  #encodeHistoryWith({ run, ...lastStart }: Start): string {
    return encodeHistory({ ...lastStart, owner: this.#job.settings.owner, runs: withRun(this.#history.runs, run) });
  }

  #toResult(number: number, text: string, { next = 0 }: Start): ResultToStore {
    return { value: resultValueOf(number, text), ttl: Math.max(next - this.#now(), 0) + HISTORY_TTL };
  }

  #now(): number {
    return Math.floor(this.#context.clock.now());
  }
}
