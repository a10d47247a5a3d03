import { classify, type Failure } from "../backend/failures.ts";
import { concernsSlots, isTooLarge, isUnrecognized, lacksPermission } from "../backend/redis-errors.ts";
import type { AcquireStrategy, Attempt, AttemptRequest, Busy, Caller, Claim, Done, Granted } from "../backend/store.ts";
import { acquire } from "../core/acquire/acquire.ts";
import { Acquisition, type EnclosingCall } from "../core/acquire/acquisition.ts";
import type { Context } from "../core/context.ts";
import { withTimeout } from "../core/send/timers.ts";
import type { Settings } from "../core/settings.ts";
import type { Keys } from "../protocol/keys.ts";
import { ID_LENGTH, QUEUE_TAG, type Tag } from "../protocol/token.ts";
import type { SingleBackendStore } from "../single-backend/single-backend-store.ts";
import { type ListReply, ListScript } from "./list-script.ts";

/** How much more often a caller polls if it could be notified, because its requests are not billed. */
const NOTIFIED_POLL_RATE = 4;

/** A name that another caller holds. */
export type BusyName = Busy & { keys: Keys };

/**
 * Why a script has not acquired its names, although the call may still get them:
 *
 * - A busy name: the call has to wait for that one alone.
 * - `split`: something went wrong that a shorter list may avoid.
 * - `distrust`: this backend cannot run one script for several names.
 */
export type Obstacle = BusyName | "split" | "distrust";

/** How a wait ends at an obstacle. */
export interface Obstructed extends Done {
  obstacle: Obstacle;
  /** The failure that has caused the obstacle, if any. */
  failure: Failure | undefined;
}

interface ListOptions {
  names: readonly Keys[];
  settings: Settings;
  /** Until this time on the monotonic clock, a busy name is polled. */
  pollsUntil: number;
}

/** The attempts to acquire a list of names with one script. */
export class MultiKeyStrategy implements AcquireStrategy<Obstructed> {
  readonly acquisition: Acquisition<Obstructed>;
  readonly #context: Context;
  readonly #store: SingleBackendStore;
  readonly #options: ListOptions;
  /** A late grant makes the acquisition replace its token, while the earlier ones still need their cleanup. */
  readonly #scriptByClaim = new Map<Claim, ListScript>();
  #caller!: Caller;

  constructor(context: Context, options: ListOptions, call: EnclosingCall) {
    this.#context = context;
    this.#store = context.store as SingleBackendStore;
    this.#options = options;

    const createStrategy = (caller: Caller) => {
      this.#caller = caller;
      return this;
    };
    this.acquisition = new Acquisition(context, options.names[0] as Keys, options.settings, {
      ...call,
      createStrategy,
    });
  }

  /** Resolves to `undefined` if `ifAvailable` is set and a lock is held. */
  run(): Promise<Granted | Obstructed | undefined> {
    return acquire(this.acquisition);
  }

  /** The requests with the current tokens. */
  get script(): ListScript {
    const { claim } = this.acquisition;
    const script = this.#scriptByClaim.get(claim) ?? new ListScript(this.#store.runner, this.#mintClaims(claim));
    this.#scriptByClaim.set(claim, script);
    return script;
  }

  #mintClaims(first: Claim): Claim[] {
    const ending = first.token.slice(ID_LENGTH);
    const mintToken = () => this.#context.tokens.mint(undefined) + ending;
    return this.#options.names.map((keys) => (keys === first.keys ? first : { ...first, keys, token: mintToken() }));
  }

  /** As for a single name, the release of a `fair` caller or a loop hands the lock over even without pub/sub. */
  get tag(): Tag | undefined {
    const { settings, names } = this.#options;
    return settings.fair || names.some((keys) => this.#caller.polling.continuesLoop(keys)) ? QUEUE_TAG : undefined;
  }

  /** Even after a busy response, a late copy would take all of the names. The first name's cleanup stops it. */
  get needsCleanup(): boolean {
    const { hasReply, mayHoldLocks } = this.script;
    return hasReply || mayHoldLocks;
  }

  listClaimsInDoubt(claim: Claim): readonly Claim[] {
    const script = this.#scriptByClaim.get(claim);
    return script?.mayHoldLocks ? script.claims.slice(1) : [];
  }

  async attempt({ send }: AttemptRequest): Promise<Attempt<Obstructed>> {
    let reply: ListReply;
    try {
      reply = await this.script.run(send);
    } catch (thrown) {
      return this.#endAt(findObstacleIn(thrown), thrown);
    }
    if (reply.outcome === "spent") return this.#endAt("split");

    try {
      return await (reply.outcome === "granted" ? this.#onGranted(reply) : this.#onBusy(reply));
    } catch (thrown) {
      return this.#endAt(findObstacleIn(thrown) ?? this.#findObstacleInFailedRead(classify(thrown)), thrown);
    }
  }

  /** Without an obstacle, `thrown` is an ordinary failure. */
  #endAt(obstacle: Obstacle | undefined, thrown?: unknown): Obstructed {
    this.acquisition.wait.cancellation.throwIfCancelled();
    if (!obstacle) throw thrown;
    return { outcome: "done", obstacle, failure: thrown ? classify(thrown) : undefined };
  }

  /** One name's shard may be down, and retrying would keep the other names for the whole wait. */
  #findObstacleInFailedRead({ retryable }: Failure): Obstacle | undefined {
    const { budget } = this.acquisition;
    const willRetry = budget.waits && retryable && !budget.isCutShort(this.#context.clock.monotonic());
    return willRetry ? "split" : undefined;
  }

  async #onGranted(reply: ListReply): Promise<Attempt<Obstructed>> {
    const isProven = await this.#confirm(reply);
    if (!isProven) return this.#endAt("distrust");

    const { timeLeft, fence, mono, wall } = reply;
    return { outcome: "granted", timeLeft, fence, mono, wall };
  }

  async #onBusy(reply: ListReply): Promise<Attempt<Obstructed>> {
    const { timeLeft, owner, waiters, position = 0 } = reply;
    const { budget } = this.acquisition;
    const keys = this.#options.names[position - 1] as Keys;
    const busy: BusyName = { outcome: "busy", keys, timeLeft, owner, neverExpires: timeLeft < 0 };

    // The call ends with this result, but the script may have found a leftover on the wrong shard.
    const isLastAttempt = !budget.waits || !budget.maySend(1);
    if (isLastAttempt) return (await this.#confirm(reply)) ? busy : this.#endAt(busy);

    // An earlier copy that was stopped may hold some of the other names, which must not stay held while we wait.
    if (this.script.mayHoldLocks) return this.#endAt(busy);
    // The lock will pass from waiter to waiter, so no poll would find it free.
    if (waiters) return this.#endAt(busy);
    if (this.#context.clock.monotonic() >= this.#options.pollsUntil) return this.#endAt(busy);

    const pause = this.#caller.polling.pause();
    return { ...busy, pause: isNotified(this.#store, this.#options.settings) ? pause / NOTIFIED_POLL_RATE : pause };
  }

  /** Only a read that was sent after the script's response can show that the script was wrong. */
  async #confirm(reply: ListReply): Promise<boolean> {
    const { script } = this;
    const { earlyRead } = reply;
    const earlyValues = earlyRead && (await this.#awaitRead(() => earlyRead));
    if (earlyValues && script.confirms(reply, earlyValues)) return true;

    return script.confirms(reply, await this.#awaitRead((timeout) => script.readLocks(timeout)));
  }

  #awaitRead<T>(read: (timeout: number) => Promise<T>): Promise<T> {
    const { clock } = this.#context;
    const { budget, wait, settings } = this.acquisition;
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
  if (isUnrecognized(failure) || isTooLarge(failure)) return "split";

  // Such an error may be about one of the names, or about the read, which nothing else needs.
  const isMisconfigured = failure.kind === "configuration" && !failure.retryable;
  return isMisconfigured ? "split" : undefined;
}
