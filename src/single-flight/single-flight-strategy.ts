import type { Reply } from "../backend/reply.ts";
import { malformedReplyError } from "../backend/reply.ts";
import type { ScriptRunner } from "../backend/script-runner.ts";
import type { AcquireStrategy, Attempt, AttemptRequest, Caller } from "../backend/store.ts";
import type { FlightScript } from "../protocol/all.ts";
import { FLIGHT_ENDED } from "../protocol/formats.ts";
import { flightChannelOf, flightKeysOf } from "../protocol/keys.ts";
import type { OutcomeOf } from "../protocol/signatures.ts";
import { HISTORY_LABEL } from "../protocol/stored-result.ts";
import { FLIGHT_TAG, type Tag } from "../protocol/token.ts";
import type { Channel } from "../single-backend/channel.ts";
import type { SingleBackendStore } from "../single-backend/single-backend-store.ts";
import { createFlightRunner } from "./flight-runner.ts";
import type { ResultFilter } from "./result-filter.ts";
import type { Served } from "./result-store.ts";

type FlightReply = Reply<OutcomeOf<"flight-acquire">>;

/** Ends the acquisition, because the reply has what the call needs: a result, a failure or the last fencing token. */
export function endWithoutLock({ fence, result }: Reply): Served {
  return { outcome: "done", fence, result };
}

/**
 * How many computations may end without serving a caller before it joins the wait queue. One is normal: a `fresh`
 * caller cannot use the computation that was running when it arrived.
 */
const QUEUE_AFTER_MESSAGES = 2;

/**
 * One single-flight wait on a single Redis server. FLIGHT_ACQUIRE returns the stored result, or else acquires the lock
 * if it is free. When a computation ends, one message makes all waiters run it again.
 *
 * If computations keep storing nothing, each message would cost every waiter a request and serve only one. So such a
 * waiter also joins the lock's wait queue, where it sleeps until it gets the lock or a result is stored.
 */
export class SingleFlightStrategy implements AcquireStrategy<Served> {
  readonly #store: SingleBackendStore;
  readonly #runner: ScriptRunner<FlightScript>;
  readonly #filter: ResultFilter;
  readonly #caller: Caller;
  #channel: Channel | undefined;
  /** Whether a message has arrived since the last request was sent. */
  #wasNotified = false;
  /** Whether the holder's release will publish a message that has not arrived yet. */
  #expectsMessage = false;
  /** How many computations have ended during this wait. */
  #messages = 0;
  /** Set once the caller has to join the wait queue. */
  #queue: AcquireStrategy | undefined;

  constructor(caller: Caller, store: SingleBackendStore, filter: ResultFilter) {
    this.#caller = caller;
    this.#store = store;
    this.#runner = createFlightRunner(store.runner);
    this.#filter = filter;
  }

  get tag(): Tag {
    return this.#store.tag && FLIGHT_TAG;
  }

  get longestPause(): number {
    return this.#queue?.longestPause ?? Infinity;
  }

  readonly #onMessage = (message: string): void => {
    if (this.#queue && message === FLIGHT_ENDED) return;

    if (message) this.#messages++;
    this.#wasNotified = true;
    this.#expectsMessage = false;
    this.#caller.wake();
  };

  leave(): string | undefined {
    this.#channel?.delete(this.#onMessage);
    this.#channel = undefined;
    return this.#queue?.leave?.();
  }

  async attempt(request: AttemptRequest): Promise<Attempt<Served>> {
    if (!this.#queue || this.#wasNotified) return this.#readOrAcquire(request);

    const queued = await this.#queue.attempt(request);
    if (queued.outcome !== "granted") return queued;

    // The queue grants the lock even if a result was stored.
    const answer = await this.#readOrAcquire(request);
    // If the lock was lost in between, the caller needs a new token to queue again.
    return answer.outcome === "busy" ? { outcome: "spent" } : answer;
  }

  async #readOrAcquire({ claim, wantsTimeLeft, send }: AttemptRequest): Promise<Attempt<Served>> {
    const caller = this.#caller;
    const { keys, settings, token } = claim;
    const { sharesFailures, resultsAfter, failuresAfter } = this.#filter;

    // Listen before sending, because a message may arrive before the response.
    if (caller.waits && this.tag && settings.fair !== false) {
      this.#channel ??= this.#store.channels.listen(flightChannelOf(keys.lock), this.#onMessage);
    }
    this.#wasNotified = false;

    this.#filter.onRequest();
    const answer = await this.#runner.script(send, "flight-acquire", flightKeysOf(keys), {
      token,
      ttl: settings.ttl,
      recordTtl: settings.recordTtl,
      wantsTimeLeft,
      resultsAfter,
      failuresAfter: sharesFailures ? failuresAfter : undefined,
    });
    const { outcome, fence } = answer;

    // The result was stored but its message never arrived, so the subscription may be dead.
    if (outcome === "kept" && this.#expectsMessage) this.#channel?.resubscribe(caller);
    this.#expectsMessage = false;

    if (outcome === "kept" || outcome === "failed") return endWithoutLock(answer);
    if (outcome === "granted" && !fence) throw malformedReplyError([outcome]);
    if (outcome === "granted") this.#filter.hasFoundHistory = answer.owner === HISTORY_LABEL;
    if (outcome === "granted" || outcome === "spent") return { ...answer, outcome };
    return this.#onBusy(answer, { wantsTimeLeft });
  }

  #onBusy(answer: FlightReply, { wantsTimeLeft }: Pick<AttemptRequest, "wantsTimeLeft">): Attempt<Served> {
    const filter = this.#filter;
    filter.onBusy();
    filter.onFence(answer.fence ?? 0);
    if (filter.endsAtFirstFence) return endWithoutLock(answer);

    // Plain locks and polling callers release without a message.
    const holderWillNotify = answer.outcome === "flying";
    if (holderWillNotify && this.#shouldQueue) this.#queue ??= this.#store.createStrategy(this.#caller);
    // This request did not create or refresh a queue entry, so the next one must follow immediately.
    if (this.#queue) this.#caller.wake();

    const { timeLeft, owner } = answer;
    const pause = holderWillNotify ? this.#awaitMessage() : undefined;
    return { outcome: "busy", timeLeft, owner, neverExpires: wantsTimeLeft && timeLeft < 0, pause };
  }

  get #shouldQueue(): boolean {
    const { sharesProcess, wakeups } = this.#store.transport;
    // If another waiter's unsubscribe may end this subscription too, rely on the queue, where each has its own channel.
    const mayMissMessages = !sharesProcess && !wakeups?.independent;
    return !!this.#channel && (mayMissMessages || this.#messages >= QUEUE_AFTER_MESSAGES);
  }

  /** Returns the delay before the next request, or `undefined` if the caller has to poll. */
  #awaitMessage(): number | undefined {
    const channel = this.#channel;
    channel?.subscribe(this.#caller);
    if (!channel?.isSubscribed) return undefined;
    this.#expectsMessage = !this.#wasNotified && !this.#queue;
    return Math.min(channel.heartbeat, this.#filter.longestPause);
  }
}
