import { classify, type Failure } from "../backend/failures.ts";
import { concernsSlots, isTooLarge, isUnrecognized, lacksPermission } from "../backend/redis-errors.ts";
import type { AcquireStrategy, Attempt, AttemptRequest, Busy, Caller, Claim, Done } from "../backend/store.ts";
import type { WaitingCall } from "../core/acquire/poll-delays.ts";
import type { Context } from "../core/context.ts";
import { withTimeout } from "../core/send/timers.ts";
import type { Settings } from "../core/settings.ts";
import type { Keys } from "../protocol/keys.ts";
import { QUEUE_TAG, type Tag } from "../protocol/token.ts";
import type { ListReply, ListScript, NameList } from "./list-script.ts";

/** How much more often a caller polls if it could be notified, because its requests are not billed. */
const NOTIFIED_POLL_RATE = 4;

export type BusyName = Busy & { keys: Keys };

/**
 * Why a script has not acquired its names, although the call may still get them:
 *
 * - A busy name: the call has to wait for that one alone.
 * - `shorten`: something went wrong that a shorter list may avoid.
 * - `distrust`: this backend cannot run one script for several names.
 */
export type Obstacle = BusyName | "shorten" | "distrust";

export interface Obstructed extends Done {
  obstacle: Obstacle;
  /** The failure that has caused the obstacle, if any. */
  failure: Failure | undefined;
}

/** The attempts to acquire a list of names with one script. */
export class MultiKeyStrategy implements AcquireStrategy<Obstructed> {
  readonly #caller: Caller;
  readonly #call: WaitingCall;
  readonly #list: NameList;
  /** Until this time on the monotonic clock, a busy name is polled. */
  readonly #pollsUntil: number;

  constructor(caller: Caller, call: WaitingCall, list: NameList, pollsUntil: number) {
    this.#caller = caller;
    this.#call = call;
    this.#list = list;
    this.#pollsUntil = pollsUntil;
  }

  /** As for a single name, the release of a `fair` caller or a loop hands the lock over even without pub/sub. */
  get tag(): Tag | undefined {
    const continuesLoop = (keys: Keys) => this.#caller.polling.continuesLoop(keys);
    return this.#call.settings.fair || this.#list.names.some(continuesLoop) ? QUEUE_TAG : undefined;
  }

  /** Even after a busy response, a late copy would take all of the names. The first name's cleanup stops it. */
  needsCleanup(claim: Claim): boolean {
    const { hasReply, mayHoldLocks } = this.#list.scriptFor(claim);
    return hasReply || mayHoldLocks;
  }

  listClaimsInDoubt(claim: Claim): readonly Claim[] {
    const script = this.#list.scriptFor(claim);
    return script.mayHoldLocks ? script.claims.slice(1) : [];
  }

  async attempt({ claim, send }: AttemptRequest): Promise<Attempt<Obstructed>> {
    const script = this.#list.scriptFor(claim);
    let reply: ListReply;
    try {
      reply = await script.run(send);
    } catch (thrown) {
      return this.#endAt(findObstacleIn(thrown), thrown);
    }
    if (reply.outcome === "spent") return this.#endAt("shorten");

    try {
      return await (reply.outcome === "granted" ? this.#onGranted(script, reply) : this.#onBusy(script, reply));
    } catch (thrown) {
      return this.#endAt(findObstacleIn(thrown) ?? this.#findObstacleInFailedRead(classify(thrown)), thrown);
    }
  }

  /** Without an obstacle, `thrown` is an ordinary failure. */
  #endAt(obstacle: Obstacle | undefined, thrown?: unknown): Obstructed {
    this.#call.wait.cancellation.throwIfCancelled();
    if (!obstacle) throw thrown;
    return { outcome: "done", obstacle, failure: thrown ? classify(thrown) : undefined };
  }

  /** One name's shard may be down, and retrying would keep the other names for the whole wait. */
  #findObstacleInFailedRead({ retryable }: Failure): Obstacle | undefined {
    const { context, budget } = this.#call;
    const willRetry = budget.waits && retryable && !budget.isCutShort(context.clock.monotonic());
    return willRetry ? "shorten" : undefined;
  }

  async #onGranted(script: ListScript, reply: ListReply): Promise<Attempt<Obstructed>> {
    const isProven = await this.#confirm(script, reply);
    if (!isProven) return this.#endAt("distrust");

    const { timeLeft, fence, mono, wall } = reply;
    return { outcome: "granted", timeLeft, fence, mono, wall };
  }

  async #onBusy(script: ListScript, reply: ListReply): Promise<Attempt<Obstructed>> {
    const { timeLeft, owner, waiters, position = 0 } = reply;
    const { context, budget } = this.#call;
    const keys = this.#list.names[position - 1] as Keys;
    const busy: BusyName = { outcome: "busy", keys, timeLeft, owner, neverExpires: timeLeft < 0 };

    // The call ends with this result, but the script may have found a leftover on the wrong shard.
    const isLastAttempt = !budget.waits || !budget.maySend(1);
    if (isLastAttempt) return (await this.#confirm(script, reply)) ? busy : this.#endAt(busy);

    // An earlier copy that was stopped may hold some of the other names, which must not stay held while we wait.
    if (script.mayHoldLocks) return this.#endAt(busy);
    // The lock will pass from waiter to waiter, so no poll would find it free.
    if (waiters) return this.#endAt(busy);
    if (context.clock.monotonic() >= this.#pollsUntil) return this.#endAt(busy);

    const pause = this.#caller.polling.pause();
    return { ...busy, pause: isNotified(context.store, this.#call.settings) ? pause / NOTIFIED_POLL_RATE : pause };
  }

  /** Only a read that was sent after the script's response can show that the script was wrong. */
  async #confirm(script: ListScript, reply: ListReply): Promise<boolean> {
    const { earlyRead } = reply;
    const earlyValues = earlyRead && (await this.#awaitRead(() => earlyRead));
    if (earlyValues && script.confirms(reply, earlyValues)) return true;

    return script.confirms(reply, await this.#awaitRead((timeout) => script.readLocks(timeout)));
  }

  #awaitRead<T>(read: (timeout: number) => Promise<T>): Promise<T> {
    const { context, budget, wait, settings } = this.#call;
    const { clock } = context;
    const timeout = Math.max(1, Math.min(settings.commandTimeout, budget.attemptEndsAt - clock.monotonic()));
    return withTimeout(clock, timeout, read(timeout), wait.cancellation);
  }
}

/** Whether this caller would get a notification if it waited for one name. */
export function isNotified({ transport }: Context["store"], { fair }: Settings): boolean {
  return !!transport?.wakeups && fair !== false;
}

/** Returns `undefined` for a failure that a request for one name would meet too. */
function findObstacleIn(thrown: unknown): Obstacle | undefined {
  const failure = classify(thrown);
  // An ACL may forbid the wait queue, which a single name can do without.
  if (concernsSlots(failure) || lacksPermission(thrown)) return "distrust";
  if (isUnrecognized(failure) || isTooLarge(failure)) return "shorten";

  // Such an error may be about one of the names, or about the read, which nothing else needs.
  const isMisconfigured = failure.kind === "configuration" && !failure.retryable;
  return isMisconfigured ? "shorten" : undefined;
}
