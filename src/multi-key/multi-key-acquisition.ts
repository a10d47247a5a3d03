// This folder acquires several names as one lock.
import { isLockError } from "../api/errors.ts";
import type { LockEvent } from "../api/events.ts";
import { type Failure, timeoutFailure } from "../backend/failures.ts";
import type { Done, Granted } from "../backend/store.ts";
import { acquire } from "../core/acquire/acquire.ts";
import { Acquisition, type EnclosingCall } from "../core/acquire/acquisition.ts";
import { OutageLimit } from "../core/acquire/outage-limit.ts";
import { runAsWait, Wait } from "../core/acquire/wait.ts";
import type { Context } from "../core/context.ts";
import { keepAlive } from "../core/keep-alive.ts";
import { HeldLock } from "../core/lease/held-lock.ts";
import { Hold } from "../core/lease/hold.ts";
import { withTimeout } from "../core/send/timers.ts";
import { isRetriedSingleAttempt, type Settings, timeForRetries, waitsForHolder } from "../core/settings.ts";
import type { Keys } from "../protocol/keys.ts";
import type { SingleBackendStore } from "../single-backend/single-backend-store.ts";
import { withCoalescedTimers } from "./coalesced-timers.ts";
import { joinLocks } from "./join.ts";
import { ListLength } from "./list-length.ts";
import { type ListScript, NameList } from "./list-script.ts";
import { type BusyName, isNotified, MultiKeyStrategy, type Obstructed } from "./multi-key-strategy.ts";

/** Compares keys by code unit. Every caller that waits with a lock takes them in this order, which prevents deadlocks. */
const byKey = (a: Keys, b: Keys) => (a.lock < b.lock ? -1 : 1);

/** How long a call that has timed out waits for its releases, in milliseconds. */
const RELEASE_WAIT_AFTER_TIMEOUT = 500;

/** A call polls for this share of its wait, and at most this many milliseconds. */
const POLLING_SHARE = 1 / 4;
const MAX_POLLING_TIME = 1000;

/** The `pollsUntil` of a script that does not wait for a busy name. */
const NO_POLLING = -Infinity;

/** `unavailable` means that `ifAvailable` is set and a lock is held, so the call ends. */
type StepResult = "acquired" | "unavailable";

/** A script can also stop at a busy name, or because the names have to be taken `one by one`. */
type ScriptResult = StepResult | BusyName | "one by one";

/**
 * One call for a multi-key lock, which gets all of its names or none. It waits in three stages, and holds no name in the
 * first two. A backend that cannot run one script for several names only has the third.
 *
 * 1. It polls with the script.
 * 2. It waits once for the busy name alone, and then tries the earlier names without waiting.
 * 3. It takes the rest in order, so that callers of single names cannot starve it.
 */
export class MultiKeyAcquisition {
  /** Its timers are coalesced, unlike those of `#instanceContext`. */
  readonly #context: Context<SingleBackendStore>;
  readonly #instanceContext: Context;
  /** In the caller's order. */
  readonly #names: readonly Keys[];
  readonly #sorted: readonly Keys[];
  readonly #settings: Settings;
  readonly #settingsPerName: Settings;
  /** When the call started and when its wait ends, on the monotonic clock. */
  readonly #calledAt: number;
  readonly #waitEndsAt: number;
  readonly #claimedGaps: readonly Keys[];
  /** Makes `close()` wait for the call even between two steps, because no lease has its locks yet. The steps end it. */
  readonly #wait: Wait;
  readonly #outageLimit: OutageLimit;
  readonly #listLength: ListLength;
  /** The locks that the call holds so far, without a lease. Between two steps, these are the first of the sorted names. */
  readonly #locks: HeldLock[] = [];
  /** Whether one script has acquired all names, so that they need no `JOIN`. */
  #isJoined = false;
  #stepsStarted = 0;
  /** The requests beyond the first of each step. They share one `maxAttempts`. */
  #retries = 0;

  constructor(context: Context, names: readonly Keys[], settings: Settings) {
    // `createLocks` rejects multi-key locks on a quorum.
    const coalesced = withCoalescedTimers(context as Context<SingleBackendStore>);
    this.#context = Object.assign(coalesced, { emit: withOneWaitingEventPerName(context.emit) });
    this.#instanceContext = context;
    this.#names = names;
    this.#sorted = names.toSorted(byKey);
    this.#settings = settings;
    // `minHold` and `maxHold` only start once all the locks are held.
    this.#settingsPerName = { ...settings, minHold: 0, maxHold: Infinity, fence: true, renew: true };
    this.#calledAt = context.clock.monotonic();
    this.#waitEndsAt = this.#calledAt + (settings.ifAvailable ? 0 : settings.wait);
    this.#claimedGaps = names.filter(({ lock }) => context.localHolders.claimGap(lock, this.#calledAt));
    this.#wait = new Wait(context, undefined, () => this.#waitEndsAt);
    this.#outageLimit = new OutageLimit(context, settings);
    this.#listLength = new ListLength(this.#context, settings);
  }

  /** Resolves to `undefined` if `ifAvailable` is set and any of the locks is held. */
  run(): Promise<Hold | undefined> {
    return this.#wait.run(() => this.#acquireAndJoin());
  }

  async #acquireAndJoin(): Promise<Hold | undefined> {
    const { clock } = this.#context;
    try {
      while ((await this.#acquireAll()) === "acquired") {
        if (this.#isJoined) return this.#createHold();

        const limits = { waitEndsAt: this.#waitEndsAt, outageLimit: this.#outageLimit };
        const loss = await joinLocks(this.#context, this.#locks, this.#settings, limits);
        if (!loss) return this.#createHold();

        // One lock was lost while the caller waited for the others. Start over if there is time.
        this.#retries++;
        await this.#releaseAllWithin(this.#waitEndsAt - clock.monotonic());
        if (clock.monotonic() >= this.#waitEndsAt) throw loss;
        if (this.#retries >= this.#settings.maxAttempts) throw loss;
      }

      // Each release stops waiting after one command timeout, and this call must not return before it has reported that.
      await this.#releaseAllWithin(2 * this.#settings.commandTimeout);
      return undefined;
    } catch (thrown) {
      if (isLockError(thrown, "TIMEOUT")) {
        // The process may exit or be frozen as soon as the call rejects. An abort or `close()` ends this wait, but does
        // not replace the error.
        await this.#releaseAllWithin(RELEASE_WAIT_AFTER_TIMEOUT).catch(() => {});
      } else {
        void this.#releaseAll();
      }
      throw thrown;
    } finally {
      this.#outageLimit.stop();
      this.#wait.finish();
    }
  }

  #createHold(): Hold {
    const lockByKeys = new Map(this.#locks.map((lock) => [lock.keys, lock]));
    const inCallersOrder = this.#names.map((keys) => lockByKeys.get(keys) as HeldLock);
    return new Hold(this.#instanceContext, this.#locks, inCallersOrder);
  }

  async #acquireAll(): Promise<StepResult> {
    const result = await this.#acquireFree(this.#sorted, this.#choosePollingEnd());
    if (result === "acquired" || result === "unavailable") return result;
    if (result === "one by one") return this.#acquireInOrder();

    // A `fair` caller would lose its place at the earlier names.
    const mayWaitAlone = waitsForHolder(this.#settings) && !this.#settings.fair;
    if (!mayWaitAlone) return this.#acquireInOrder(result);

    await this.#waitForNameAlone(result);
    return this.#acquireInOrder();
  }

  #choosePollingEnd(): number {
    const { store } = this.#context;
    const { fair, wait, maxAttempts } = this.#settings;
    if (fair) return NO_POLLING;

    // Polls would use up `maxAttempts`. Without `sharesProcess` they may be billed, or wait for a test's fake timers.
    const prefersNotification = maxAttempts < Infinity || !store.transport?.sharesProcess;
    if (isNotified(store, this.#settings) && prefersNotification) return NO_POLLING;
    return this.#calledAt + Math.min(wait * POLLING_SHARE, MAX_POLLING_TIME);
  }

  /** Ends with this name and all earlier ones, or with none. Waiting for an earlier name now could deadlock. */
  async #waitForNameAlone(busy: BusyName): Promise<void> {
    await this.#releaseAllWithin(this.#settings.commandTimeout);
    await this.#acquireOne(busy.keys);

    const earlier = this.#sorted.slice(0, this.#sorted.indexOf(busy.keys));
    const result = await this.#acquireFree(earlier, NO_POLLING);
    if (result !== "acquired") await this.#releaseAllWithin(this.#settings.commandTimeout);
  }

  /** Takes the remaining names, and keeps the earlier ones while it waits. `knownBusy` has just been found busy. */
  async #acquireInOrder(knownBusy?: BusyName): Promise<StepResult> {
    const sorted = this.#sorted;
    let busy = knownBusy;

    while (this.#locks.length < sorted.length) {
      const next = this.#locks.length;
      const freeEnd = busy ? sorted.indexOf(busy.keys, next) : sorted.length;
      const isSingle = freeEnd - next <= 1 || this.#listLength.current === 1;
      const keys = sorted[next] as Keys;

      const result = isSingle
        ? await this.#acquireOne(keys)
        : await this.#acquireFree(sorted.slice(next, freeEnd), NO_POLLING);
      if (result === "unavailable") return result;

      if (typeof result === "object") busy = result;
      else if (isSingle && busy?.keys === keys) busy = undefined;
    }
    return "acquired";
  }

  /**
   * Waits for one name like any other caller. It ignores the holder that a script has reported, which may be a leftover on
   * the wrong shard, and would make an outage of the right one look like a held lock.
   */
  async #acquireOne(keys: Keys): Promise<StepResult> {
    const acquisition = new Acquisition(this.#context, keys, this.#settingsPerName, this.#startStep());
    const grant = await acquire(acquisition);
    if (!grant) return "unavailable";

    this.#countRetries(acquisition);
    this.#locks.push(HeldLock.granted(this.#context, acquisition, grant));
    return "acquired";
  }

  /** Takes these names with as few scripts as possible, until one of those meets a busy name. */
  async #acquireFree(names: readonly Keys[], pollsUntil: number): Promise<ScriptResult> {
    for (let taken = 0; taken < names.length;) {
      if (this.#listLength.current === 1) return "one by one";

      const list = new NameList(this.#context, names.slice(taken, taken + this.#listLength.current));
      // A call only polls while it holds nothing.
      const acquisition = this.#createListAcquisition(list, taken > 0 ? NO_POLLING : pollsUntil);
      const ending = await acquire(acquisition);
      if (!ending) return "unavailable";

      this.#countRetries(acquisition);
      const script = list.scriptFor(acquisition.claim);
      if (ending.outcome === "granted") {
        this.#holdList(acquisition, script, ending);
        taken += list.names.length;
        continue;
      }

      if (script.mayHoldLocks) await this.#awaitCleanup(acquisition, ending.failure);
      if (typeof ending.obstacle === "object") return ending.obstacle;
      this.#listLength.shorten(ending.obstacle, list.names.length);
    }
    return "acquired";
  }

  #createListAcquisition(list: NameList, pollsUntil: number): Acquisition<Obstructed> {
    return new Acquisition(this.#context, list.names[0] as Keys, this.#settingsPerName, {
      ...this.#startStep(),
      createStrategy: (caller, call) => new MultiKeyStrategy(caller, call, list, pollsUntil),
    });
  }

  #holdList({ report }: Acquisition<Done>, { claims }: ListScript, grant: Granted): void {
    this.#isJoined = claims.length === this.#names.length;
    const settings = this.#isJoined ? this.#settings : this.#settingsPerName;
    const granted = { ...grant, fence: settings.fence ? grant.fence : undefined };

    for (const claim of claims) {
      const acquired = { claim: { ...claim, settings }, settings, calledAt: this.#calledAt };
      this.#locks.push(HeldLock.granted(this.#context, acquired, granted));
    }
    for (const { keys } of claims.slice(1)) report.onAcquired(keys);
  }

  /** The next step would otherwise find the call's own tokens, and take them for a holder. */
  async #awaitCleanup({ cleanup, report }: Acquisition<Done>, failure: Failure | undefined): Promise<void> {
    const now = this.#context.clock.monotonic();
    this.#outageLimit.start(now);
    const limit = Math.min(timeForRetries(this.#settings, this.#waitEndsAt - now), this.#outageLimit.endsAt - now);

    const hasEnded = await this.#waitWithin(limit, cleanup as Promise<void>);
    if (isRetriedSingleAttempt(this.#settings)) this.#outageLimit.carryOver();
    this.#outageLimit.stop();
    if (hasEnded) return;

    report.record(failure ?? timeoutFailure(limit));
    throw report.reportOutage();
  }

  #startStep(): EnclosingCall {
    return {
      calledAt: this.#calledAt,
      claimedGaps: this.#claimedGaps,
      // Only a response starts a later step, so running out of time there is no outage.
      mayOverrun: this.#stepsStarted++ > 0,
      countEarlierRetries: () => this.#retries,
      outageLimit: this.#outageLimit,
    };
  }

  #countRetries({ budget }: Acquisition<Done>): void {
    // `maxAttempts` counts requests, but even the first attempt to steal a lock needs several.
    this.#retries += (this.#settings.steal ? budget.attempts : budget.requestsSent) - 1;
  }

  #releaseAll(): Promise<unknown> {
    const releases = this.#locks.splice(0).map((lock) => lock.endForRelease().runQuietly());
    return keepAlive(this.#settings.waitUntil, Promise.all(releases));
  }

  /** Waits up to `ms` for the releases, so that the caller's next attempt does not find its own locks held. */
  async #releaseAllWithin(ms: number): Promise<void> {
    if (this.#locks.length > 0) await this.#waitWithin(ms, this.#releaseAll());
  }

  /** Resolves to whether `work` has ended within `ms`. Rejects if the signal or `close()` ends the call. */
  async #waitWithin(ms: number, work: Promise<unknown>): Promise<boolean> {
    const { clock } = this.#context;
    if (ms <= 0) return false;

    return runAsWait(this.#context, this.#settings.signal, clock.monotonic() + ms, (cancellation) =>
      withTimeout(clock, ms, work, cancellation).then(
        () => true,
        () => false,
      ),
    );
  }
}

/** Several steps of a call can find the same name busy. */
function withOneWaitingEventPerName(emit: Context["emit"]): Context["emit"] {
  const busyNames = new Set<string>();
  return (event: LockEvent) => {
    if (event.type === "waiting") {
      if (busyNames.has(event.name)) return;
      busyNames.add(event.name);
    }
    emit(event);
  };
}
