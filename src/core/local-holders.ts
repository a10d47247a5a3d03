// Times are on the monotonic clock, and durations are in milliseconds.
import type { Clock } from "../api/clock.ts";
import type { Claim, LockStore } from "../backend/store.ts";
import { isTagged } from "../protocol/token.ts";
import type { LeaseDeadline } from "./deadline.ts";
import type { Settings } from "./settings.ts";

/** How often one caller polls a name that its own instance holds. */
const CHECK_INTERVAL = 1000;

/** If the lock stays free for more than this share of a hold, polls find it free often enough. */
const GAP_SHARE = 1 / 4;

/** Every poller with the default `retry` finds a lock that stays free for this long. */
const LONGEST_GAP = 1000;

/** For how long after a release patient callers leave the lock to the loop. A loop that takes longer has paused. */
const YIELD_AFTER_RELEASE = 50;

/** The age from which a streak is a loop. A handover costs more commands, which a short batch should not pay. */
const LOOP_AGE = 2000;

/** How many released names are remembered. */
const MAX_GAPS = 1000;

/** A lock that has a lease. */
interface LocalHolder {
  readonly claim: Claim;
  readonly settings: Settings;
  readonly wasQueued: boolean;
  /** When its call started. A restored lock has no call. */
  readonly calledAt: number | undefined;
  readonly deadline: Pick<LeaseDeadline, "timeLeft">;
}

/** One holder's time with a name. */
interface Turn {
  readonly holder: LocalHolder;
  readonly grantedAt: number;
  /** The first grant of its streak, which may be its own. Undefined if this holder cannot be part of one. */
  readonly streakBeganAt: number | undefined;
  /** What it has left of the previous gap. Its own gap is longer by that, so that a short hold does not end a streak. */
  readonly unusedGap: number;
  /** When a caller last checked that the holder still has its lock. */
  checkedAt?: number;
}

/** The time after a turn, in which a call has to start and be granted to continue the streak. */
interface Gap {
  readonly from: number;
  readonly until: number;
  readonly streakBeganAt: number;
  /** Whether another call is likely, because that turn or its call has followed an earlier turn. */
  readonly expectsCall: boolean;
  /** Whether a call has started within it. */
  isClaimed?: boolean;
}

/**
 * The names that the leases of one instance hold, so that its other callers need not poll them.
 *
 * It also notices a *streak*, in which each call for a name closely follows the last release. Polls rarely find such a
 * lock free, so once the streak is a loop, its tokens get the tag that makes polling callers join the wait queue. See
 * "Polling behind a local holder" and "Loops" in docs/internals/protocol.md.
 */
export class LocalHolders {
  readonly #clock: Clock;
  readonly #store: LockStore;
  /** A later grant replaces an earlier one, which has then lost its lock without knowing it. */
  readonly #turnByLock = new Map<string, Turn>();
  /** The oldest is first. */
  readonly #gapByLock = new Map<string, Gap>();

  constructor(clock: Clock, store: LockStore) {
    this.#clock = clock;
    this.#store = store;
  }

  get size(): number {
    return this.#turnByLock.size;
  }

  add(holder: LocalHolder, now: number): void {
    const { lock } = holder.claim.keys;
    const gap = this.#gapByLock.get(lock);
    const streakBeganAt = this.#findStreakStart(holder, gap, now);
    const unusedGap = gap && gap.streakBeganAt === streakBeganAt ? gap.until - now : 0;
    this.#turnByLock.set(lock, { holder, grantedAt: now, streakBeganAt, unusedGap });
    this.#gapByLock.delete(lock);
  }

  #findStreakStart({ settings, calledAt }: LocalHolder, gap: Gap | undefined, now: number): number | undefined {
    const { transport } = this.#store;
    // With pub/sub, every release hands the lock over, and a quorum has no wait queue.
    if (!transport || transport.wakeups) return undefined;
    if (settings.fair !== undefined || settings.isShared || calledAt === undefined) return undefined;

    return gap && isWithin(gap, calledAt) && isWithin(gap, now) ? gap.streakBeganAt : now;
  }

  delete(holder: LocalHolder): void {
    const { lock } = holder.claim.keys;
    const turn = this.#turnByLock.get(lock);
    if (turn?.holder !== holder) return;

    this.#turnByLock.delete(lock);
    this.#beginGap(lock, turn);
  }

  #beginGap(lock: string, { holder, grantedAt, streakBeganAt, unusedGap }: Turn): void {
    if (streakBeganAt === undefined) return;

    const from = this.#clock.monotonic();
    const until = from + Math.min(GAP_SHARE * (from - grantedAt) + unusedGap, LONGEST_GAP);
    const expectsCall = streakBeganAt < grantedAt || isTagged(holder.claim.token);
    this.#gapByLock.set(lock, { from, until, streakBeganAt, expectsCall });
    if (this.#gapByLock.size > MAX_GAPS) this.#gapByLock.delete(this.#gapByLock.keys().next().value as string);
  }

  /** Returns whether a call is the first within a gap, as that of a pool's worker is after its own release. */
  claimGap(lock: string, calledAt: number): boolean {
    const gap = this.#gapByLock.get(lock);
    if (!gap || gap.isClaimed || !isWithin(gap, calledAt)) return false;

    gap.isClaimed = true;
    return true;
  }

  /** Whether a call is the next one of a loop, so that its release has to hand the lock over. */
  continuesLoop(lock: string, { fair }: Settings, calledAt: number): boolean {
    const gap = this.#gapByLock.get(lock);
    // Even an immediate call after one long hold is often chance, and its tag would make every waiter pay.
    if (!gap?.expectsCall || fair === false) return false;
    return isWithin(gap, calledAt) && calledAt - gap.streakBeganAt >= LOOP_AGE;
  }

  /** Whether this instance holds the lock with a loop's tag, or has only just released it in a streak. */
  isHeldByLoop(lock: string, now: number): boolean {
    const turn = this.#findTurn(lock);
    if (turn) return turn.streakBeganAt !== undefined && isTagged(turn.holder.claim.token);

    const gap = this.#gapByLock.get(lock);
    return !!gap?.expectsCall && now < Math.min(gap.until, gap.from + YIELD_AFTER_RELEASE);
  }

  /**
   * Returns whether a poll that is due now has to be sent. Behind a local holder, that is only the first one in each
   * interval, which notices if the lock was deleted or forced.
   */
  claimPoll(lock: string, now: number, { yieldsToLoop }: { yieldsToLoop: boolean }): boolean {
    const turn = this.#findTurn(lock);
    if (!turn) return !yieldsToLoop;
    if (mayBeRelayed(turn.holder) && !yieldsToLoop) return true;

    turn.checkedAt ??= now;
    const isCheckDue = now - turn.checkedAt >= CHECK_INTERVAL;
    if (isCheckDue) turn.checkedAt = now;
    return isCheckDue;
  }

  #findTurn(lock: string): Turn | undefined {
    const turn = this.#turnByLock.get(lock);
    // Unlike the lease's own checks, this aborts no signal, which in a Worker may belong to another request.
    return turn && turn.holder.deadline.timeLeft() > 0 ? turn : undefined;
  }
}

const isWithin = ({ from, until }: Gap, time: number): boolean => time >= from && time <= until;

/** Such a lock may pass from waiter to waiter, and a caller only learns from its polls that it has to join the queue. */
function mayBeRelayed({ claim, settings, wasQueued }: LocalHolder): boolean {
  return isTagged(claim.token) || settings.fair || wasQueued;
}
