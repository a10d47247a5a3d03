// One call to `runScheduled`. See "Scheduled runs" in docs/internals/protocol.md for the interleavings.
import type { Lease } from "../api/lease.ts";
import { AdapterError } from "../backend/adapter-error.ts";
import type { Attempt, AttemptRequest, Caller, Granted, ResultToStore, StoreWait } from "../backend/store.ts";
import { acquire } from "../core/acquire/acquire.ts";
import { Acquisition } from "../core/acquire/acquisition.ts";
import type { Context } from "../core/context.ts";
import { DAY } from "../core/duration.ts";
import { runAndRelease } from "../core/hold/callback.ts";
import { Hold } from "../core/hold/hold.ts";
import type { Settings } from "../core/settings.ts";
import { encodeHistory, type History, type Run } from "../protocol/history.ts";
import type { Keys } from "../protocol/keys.ts";
import { resultValueOf } from "../protocol/stored-result.ts";
import { ANY_RESULT } from "../single-flight/flight.ts";
import { openResultStore } from "../single-flight/open-result-store.ts";
import { type ResultStore, reportRefusal } from "../single-flight/result-store.ts";
import { AnyResult, NewerHistory } from "./history-flight.ts";
import type { Occasion } from "./options.ts";
import { findRun, NO_RUNS, readHistory, withRun } from "./runs.ts";

/** Outlasts the longest interval, and the oldest `at`. */
const HISTORY_TTL = 35 * DAY;

/** How often a start that was not stored is tried again without a delay. */
const PROMPT_RETRIES = 2;

/**
 * Waits until the history shows that the run is another call's, or until this call holds the lock and has recorded its
 * start. Both are steps of one attempt, so the rules of every wait also apply to an outage in between.
 *
 * The finish is numbered with the lease's fencing token, as every result is, and the start with one less.
 */
export class ScheduledRun {
  readonly #context: Context;
  readonly #keys: Keys;
  readonly #settings: Settings;
  readonly #occasion: Occasion;
  readonly #flight = new NewerHistory();
  readonly #results: ResultStore;
  readonly #acquisition: Acquisition;
  #history: History = NO_RUNS;
  /** The scheduled time to record, which is that of an interrupted run if this call repeats one. */
  #scheduledAt: number;
  /** The starts that this call has sent, by their fencing tokens. The job has run under none of them. */
  readonly #starts = new Map<number, Run>();
  #unstoredStarts = 0;
  /** Whether the last attempt has released its grant. */
  #hasReleased = false;

  constructor(context: Context, keys: Keys, settings: Settings, occasion: Occasion) {
    this.#context = context;
    this.#keys = keys;
    this.#settings = settings;
    this.#occasion = occasion;
    this.#scheduledAt = occasion.time;
    this.#results = openResultStore(context, this.#flight);

    const beginWait = (caller: Caller) => this.#beginWait(caller);
    this.#acquisition = new Acquisition(context, keys, settings, { beginWait, rejectsFair: true });
  }

  /** Resolves to whether the job has run. */
  async run(job: (lease: Lease) => unknown): Promise<boolean> {
    const ending = await acquire(this.#acquisition);
    if (ending?.outcome !== "granted") {
      // This throws if the history is why the wait has ended.
      this.#readOwnRun();
      return false;
    }

    const hold = Hold.granted(this.#context, this.#acquisition, ending);
    await runAndRelease(hold, job, () => this.#storeFinish(hold));
    return true;
  }

  #beginWait(caller: Caller): StoreWait {
    const lock = this.#results.begin(caller);
    return {
      ...(lock.tag !== undefined && { tag: lock.tag }),
      attempt: (request) => this.#attempt(request, lock),
      hasReleased: () => this.#hasReleased || !!lock.hasReleased?.(),
    };
  }

  async #attempt(request: AttemptRequest, lock: StoreWait): Promise<Attempt> {
    const { schedule } = this.#acquisition;
    // Polling at every expiry of a renewed lock would undo the backoff.
    const wantsTimeLeft = schedule.attempts === 1;
    this.#hasReleased = false;

    for (;;) {
      const reply = await lock.attempt({ ...request, wantsTimeLeft });
      // The last attempt of a wait only leaves time for one request.
      schedule.exemptAttempt();
      if (reply.outcome === "granted") return this.#storeStart(request, reply);
      if (reply.outcome !== "served") return reply;

      this.#flight.learn(reply);
      if (!this.#isStillDue()) return reply;
      // A quorum reads again after its grant, and gives the lock back if it finds a newer history.
      if (lock.hasReleased?.()) return { outcome: "spent" };
    }
  }

  #isStillDue(): boolean {
    try {
      const run = this.#readOwnRun();
      this.#scheduledAt = run?.scheduledAt ?? this.#occasion.time;
      return !run || this.#mayStartAgain(run);
    } catch {
      // Within an attempt, an error about the history would count as the backend's.
      return false;
    }
  }

  #readOwnRun(): Run | undefined {
    const { name } = this.#keys;
    this.#history = readHistory(name, this.#flight.known);
    return findRun(name, this.#history, this.#occasion);
  }

  #mayStartAgain({ fence, finishedAt }: Run): boolean {
    if (finishedAt !== undefined) return false;
    return this.#occasion.repeatable || this.#starts.has(fence);
  }

  async #storeStart(request: AttemptRequest, grant: Granted): Promise<Attempt> {
    const { claim, send } = request;
    const fence = grant.fence as number;

    // A retry must send the same record, because the backend keeps the first one with each number.
    const start = this.#starts.get(fence) ?? { scheduledAt: this.#scheduledAt, fence, startedAt: this.#now() };
    this.#starts.set(fence, start);

    const text = this.#encodeHistoryWith(start);
    const isAccepted = await this.#results.store(claim, toResult(fence - 1, text), send);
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

  /** The backend also accepts a record if it has another with the same number, such as the previous holder's finish. */
  async #confirmStart({ claim, send }: AttemptRequest, number: number, text: string): Promise<boolean> {
    // A backend that has shown no record may still have the number of a deleted result.
    const { resultsAfter = ANY_RESULT } = this.#flight;
    const knowsStoredNumber = this.#results.readsWithGrant && resultsAfter !== ANY_RESULT;
    if (knowsStoredNumber && resultsAfter < number) return true;

    const stored = await openResultStore(this.#context, new AnyResult()).read(claim, send);
    return stored?.result === text;
  }

  async #storeFinish(hold: Hold): Promise<void> {
    // The job has released its lease or handed it over.
    if (hold.hasEnded) return;

    const fence = hold.first.fence as number;
    const text = this.#encodeHistoryWith({ ...(this.#starts.get(fence) as Run), finishedAt: this.#now() });
    const finish: ResultToStore = {
      ...toResult(fence, text),
      refused: (failure) => reportRefusal(this.#context, hold.first, failure),
    };

    // A job may return early when its signal aborts.
    const storage = await this.#results.storeByRelease(hold.first, () => (hold.signal().aborted ? undefined : finish));
    // Otherwise, the start already prevents a repeat.
    hold.first.needsTimelyRelease = this.#occasion.repeatable && storage !== "done";
  }

  #encodeHistoryWith(run: Run): string {
    return encodeHistory(withRun(this.#history, run, this.#settings.owner));
  }

  #now(): number {
    return Math.floor(this.#context.clock.now());
  }
}

function toResult(number: number, text: string): ResultToStore {
  return { value: resultValueOf(number, text), ttl: HISTORY_TTL };
}
