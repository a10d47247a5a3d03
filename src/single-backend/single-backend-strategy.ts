import { malformedReplyError, type Reply } from "../backend/reply.ts";
import type { AcquireStrategy, Attempt, AttemptRequest, Busy, Caller, Granted, SendRequest } from "../backend/store.ts";
import { ENTRY_TTL, MAX_ENTRY_TTL } from "../protocol/formats.ts";
import { queueKeysOf, sharedKeysOf } from "../protocol/keys.ts";
import { idOf, ownerOf, QUEUE_TAG, type Tag, withoutMarker } from "../protocol/token.ts";
import { HEARTBEAT_INTERVAL } from "./channel.ts";
import type { LocalQueues } from "./local-queues.ts";
import { LONGEST_PAUSE, PollingSchedule } from "./polling-schedule.ts";
import { QueueEntry } from "./queue-entry.ts";
import type { Queues } from "./queues.ts";

/**
 * How long a caller without pub/sub polls before it may join the queue, in milliseconds. The delay saves money on REST
 * backends, which bill every request.
 */
const QUEUE_AFTER = 1000;

/** A caller polls for at most this share of its `wait`, so that a short wait does not end before it joins the queue. */
const POLLING_SHARE = 1 / 4;

/** The TTL of a queue entry, for a request that respects the queue but does not join it. */
const NO_ENTRY = undefined;

/** The longest delay that a polling caller's entry outlasts, with the same margin as a subscriber's, in milliseconds. */
const LONGEST_COVERED_PAUSE = MAX_ENTRY_TTL - ENTRY_TTL + HEARTBEAT_INTERVAL;

/**
 * One call that waits for a lock on a single backend. `waitForLock` runs the loop: it calls `attempt`, sleeps for
 * the returned `pause` or until it is woken, and calls `attempt` again.
 *
 * With pub/sub, a wait goes like this:
 *
 * 1. The waiter runs QUEUE_ACQUIRE. If the lock is held, the same script adds an entry to the wait queue, which is a
 *    sorted set. The entry expires after 3 seconds unless another request refreshes it.
 * 2. The waiter subscribes to its process's channel and sleeps. The first waiter for the lock in each process repeats
 *    its request every second. This heartbeat refreshes the process's entries in that queue and makes up for lost
 *    messages.
 * 3. The holder runs QUEUE_RELEASE, which pops the first live entry, reserves the lock for it by setting the lock key
 *    to `?` + its token, and publishes its ID.
 * 4. The message wakes the waiter, which runs QUEUE_ACQUIRE again. The script removes the `?`, sets the full TTL and
 *    returns the fencing token. Only a response grants the lock, so a late or forged message cannot create a second
 *    holder.
 *
 * If the holder and the first waiter are in the same process, the response to the release grants the lock directly, and
 * step 4 needs no request. If the holder crashes, the first waiter retries when the lock expires. If a waiter crashes,
 * its entry or reservation expires and the next waiter gets the lock.
 *
 * Without pub/sub, the waiter polls with ACQUIRE and stays out of the queue. That would starve it while the lock is
 * handed from waiter to waiter without ever being free, so if that is happening after `QUEUE_AFTER`, it joins the queue
 * and polls from there. A `fair` caller always joins immediately.
 */
export class SingleBackendStrategy implements AcquireStrategy {
  readonly #caller: Caller;
  readonly #queues: Queues;
  /** Whether polling has failed for long enough that the caller has to join the queue. */
  #mustQueue = false;
  /** Whether the caller has been queued, with this token or an earlier one. */
  #hasQueued = false;
  #entry: QueueEntry | undefined;
  /** Routes notifications to the queue entry. Undefined if the caller polls. */
  #localQueues: LocalQueues | undefined;

  constructor(caller: Caller, queues: Queues) {
    this.#caller = caller;
    this.#queues = queues;
  }

  /** The release of a `fair` caller or a loop hands the lock over even without pub/sub, so pollers must know to queue. */
  get tag(): Tag | undefined {
    const { settings, keys, polling } = this.#caller;
    return settings.fair || polling.continuesLoop(keys) ? QUEUE_TAG : undefined;
  }

  /** Once the caller is queued, a failed request is retried before its entry expires, unless the backend is overloaded. */
  get longestPause(): number {
    return this.#hasQueued ? HEARTBEAT_INTERVAL : Infinity;
  }

  get #canSubscribe(): boolean {
    return !!this.#queues.runner.transport.wakeups && this.#caller.settings.fair !== false;
  }

  /** Whether even a poll has to check the queue, because the caller must not overtake waiters. */
  get #needsQueue(): boolean {
    const { fair, isShared } = this.#caller.settings;
    return fair || isShared;
  }

  attempt(request: AttemptRequest): Promise<Attempt> {
    const { claim, triesSetFirst, send } = request;
    if (!triesSetFirst || this.#needsQueue) return this.#queueOrPoll(request);
    return this.#queues.runner.set(claim, send).then((granted) => granted ?? this.#queueOrPoll(request));
  }

  leave(): string | undefined {
    const entry = this.#entry;
    if (!entry) return undefined;

    this.#entry = undefined;
    this.#localQueues?.remove(entry);
    return this.#addressOf(entry);
  }

  get #wantsToQueue(): boolean {
    const { waits, settings } = this.#caller;
    if (!waits) return false;
    return settings.fair || this.#canSubscribe || this.#mustQueue;
  }

  #queueOrPoll(request: AttemptRequest): Promise<Attempt> {
    if (!this.#wantsToQueue) return this.#poll(request);
    if (this.#needsQueue) return this.#queue(request);

    // Other callers can do without the queue if Redis denies a permission that it needs.
    if (!this.#queues.arePermitted) return this.#poll(request);
    return this.#queue(request).catch((thrown) => {
      this.#queues.bypassOrRethrow(thrown);
      return this.#poll(request);
    });
  }

  /** Tries to acquire the lock without joining the queue. */
  async #poll({ claim, wantsTimeLeft, send }: AttemptRequest): Promise<Attempt> {
    const { settings, began } = this.#caller;
    const reply = this.#needsQueue
      ? await this.#runQueueScript(new QueueEntry(this.#caller, claim.token), NO_ENTRY, send)
      : await this.#queues.runner.acquire(claim, { fence: settings.fence, wantsTimeLeft }, send);

    // `relayed` means busy, and that the lock may pass from holder to holder without ever being free, as permits do.
    const mayStarve = settings.isShared || (reply.outcome === "relayed" && !this.#caller.polling.yieldsToLoop());
    // A shared caller cannot tell a loop from other holders, so joining sooner would raise the bill of every short wait.
    const queueAfter = settings.isShared ? QUEUE_AFTER : Math.min(QUEUE_AFTER, POLLING_SHARE * settings.wait);
    if (mayStarve && !settings.acceptsStarvation) this.#mustQueue = reply.mono - began >= queueAfter;

    if (reply.outcome === "spent") return { outcome: "spent" };
    if (reply.outcome === "granted") return this.#toGranted(reply, this.#entry && this.#addressOf(this.#entry));

    const { timeLeft, owner } = reply;
    const isPlainPoll = !mayStarve && !this.#wantsToQueue;
    return { outcome: "busy", timeLeft, owner, neverExpires: wantsTimeLeft && timeLeft < 0, isPlainPoll };
  }

  /** Tries to acquire the lock, and joins the queue or refreshes the entry if the lock is held. */
  async #queue({ claim, send }: AttemptRequest): Promise<Attempt> {
    const entry = this.#entryFor(claim.token);
    // A release in this process may already have granted the lock.
    if (entry.grant) return this.#onGranted(entry, entry.grant);

    // The entry of a polling caller also has to outlast its next delay.
    const ttl = this.#localQueues ? ENTRY_TTL : Math.min(ENTRY_TTL + (entry.schedule?.next ?? 0), MAX_ENTRY_TTL);
    const reply = await this.#runQueueScript(entry, ttl, send);
    if (reply.outcome === "granted") return this.#onGranted(entry, reply);
    if (reply.outcome === "spent") return { outcome: "spent" };
    return this.#onQueued(entry, reply);
  }

  /** Each token gets its own queue entry. */
  #entryFor(token: string): QueueEntry {
    if (this.#entry?.token === token) return this.#entry;

    this.leave();
    this.#localQueues = this.#canSubscribe ? this.#queues.localQueues() : undefined;
    this.#entry = new QueueEntry(this.#caller, token);
    this.#localQueues?.expect(this.#entry);
    return this.#entry;
  }

  /** The entry's address in the queue: its pub/sub channel, or the ID of its token if the caller polls. */
  #addressOf(entry: QueueEntry): string {
    return this.#localQueues?.address ?? entry.id;
  }

  /** `entryTtl` is in milliseconds, or `NO_ENTRY`. */
  #runQueueScript(entry: QueueEntry, entryTtl: number | undefined, send: SendRequest): Promise<Reply> {
    const { runner } = this.#queues;
    const { keys, settings, began } = this.#caller;
    const { isShared } = settings;
    const script = isShared ? "shared-acquire" : "queue-acquire";
    const scriptKeys = isShared ? sharedKeysOf(keys) : queueKeysOf(keys);
    const values = () => ({
      token: entry.token,
      ttl: settings.ttl,
      recordTtl: settings.recordTtl,
      address: this.#addressOf(entry),
      entryTtl,
      // Lets the script restore a lost entry to its position.
      waited: this.#hasQueued ? Math.round(runner.clock.monotonic() - began) : undefined,
      fair: settings.fair,
    });

    return runner.script(send, script, scriptKeys, values);
  }

  /** Records that the caller is queued. To `Acquisition`, that is a busy lock with a delay of our choice. */
  #onQueued(entry: QueueEntry, reply: Reply): Busy {
    const { clock } = this.#queues.runner;
    const { value: reservation } = reply;
    // The lock is reserved for another waiter. Wake it if it is in this process, in case its message was lost.
    if (reservation) this.#localQueues?.wake(idOf(withoutMarker(reservation)));

    this.#hasQueued = true;
    entry.ahead = reply.waiters ?? 0;
    this.#localQueues?.add(entry);

    const pause = this.#planNextRequest(entry, reply, clock.monotonic());
    const owner = reservation ? ownerOf(reservation) : reply.owner;
    // The pause already allows for the lock's expiry, so `Acquisition` is not told about it.
    return { outcome: "busy", owner, timeLeft: -1, pause, neverExpires: reply.timeLeft < 0 };
  }

  /** Returns the delay before a queued caller's next request, in milliseconds. */
  #planNextRequest(entry: QueueEntry, { outcome, timeLeft }: Reply, now: number): number {
    const local = this.#localQueues;
    const isFirstInQueue = entry.ahead === 0;
    const isFirstInProcess = isFirstInQueue || !local || local.isFirst(entry);

    // Nobody is notified of an expiry. So the first waiter asks again when the holder's lock expires, and the first
    // waiter of each process asks again when a reservation expires.
    const returnsAtExpiry = isFirstInQueue || (isFirstInProcess && outcome === "handed");
    const untilExpiry = returnsAtExpiry && timeLeft >= 0 ? timeLeft + 1 : Infinity;

    const expectsMessage = local?.channel.isSubscribed && outcome !== "watch";
    entry.needsMessageUntil = expectsMessage ? now + untilExpiry - 1 : -Infinity;
    entry.schedule ??= new PollingSchedule(this.#caller);

    // Without messages, one waiter per process polls, and more often as its turn approaches.
    if (isFirstInProcess && !expectsMessage) {
      const untilNextPoll = Math.min(entry.schedule.after(entry.ahead, now), this.#chooseLongestPause(now));
      return Math.min(untilNextPoll, Math.max(untilExpiry, this.#caller.polling.spreadDelay()));
    }

    // This delay is only a fallback, because a message or the heartbeat timer in `LocalQueues` wakes the caller.
    const fallback = Math.max(LONGEST_PAUSE, local.channel.heartbeat);
    return Math.min(fallback, untilExpiry);
  }

  /** Returns the longest delay between two polls from the queue. Beyond `LONGEST_COVERED_PAUSE`, the entry expires. */
  #chooseLongestPause(now: number): number {
    const { settings, calledAt, polling } = this.#caller;
    if (settings.fair) return LONGEST_COVERED_PAUSE;
    // The caller may have chosen a long `retry` to save requests.
    if (polling.spreadDelay() === 0) return Infinity;
    // Newcomers would keep joining the holders ahead of a caller that needs several of them to leave.
    if (settings.limit === 1 || settings.weight > 1) return LONGEST_COVERED_PAUSE;

    // A permit that is reserved during a longer sleep expires and spends the token, so the last attempt would be wasted.
    const timeLeft = calledAt + settings.wait - now;
    return Math.max(LONGEST_COVERED_PAUSE, timeLeft - LONGEST_COVERED_PAUSE);
  }

  #onGranted(entry: QueueEntry, reply: Reply): Granted {
    const grant = this.#toGranted(reply, undefined);
    entry.wasGranted = true;

    // A message should have arrived before this grant, so the subscription has silently stopped working.
    if (!entry.wasNotified && reply.mono < entry.needsMessageUntil) {
      this.#localQueues?.channel.resubscribe(this.#caller);
    }
    return grant;
  }

  /** The queue's scripts always grant a fencing token, even to a caller that does not want one. */
  #toGranted({ outcome, timeLeft, fence, mono, wall }: Reply, address: string | undefined): Granted {
    const wantsFence = this.#caller.settings.fence;
    if (wantsFence && !fence) throw malformedReplyError([outcome]);

    const wasQueued = this.#hasQueued;
    return { outcome: "granted", timeLeft, fence: wantsFence ? fence : undefined, mono, wall, wasQueued, address };
  }
}
