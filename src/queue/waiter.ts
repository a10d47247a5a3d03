import { malformed, type Reply } from "../backend/reply.ts";
import type { Attempt, Caller, Send, Wait } from "../backend/store.ts";
import { ENTRY_TTL, MAX_ENTRY_TTL } from "../protocol/formats.ts";
import { queueKeysOf, sharedKeysOf } from "../protocol/keys.ts";
import { QUEUE_ACQUIRE } from "../protocol/queue-scripts.ts";
import { SHARED_ACQUIRE } from "../protocol/shared-scripts.ts";
import { idOf, ownerOf, type Tag } from "../protocol/token.ts";
import { HEARTBEAT } from "./channel.ts";
import type { LocalQueues } from "./local-queues.ts";
import { LONGEST_PAUSE, PollingSchedule } from "./polling-schedule.ts";
import { QueueEntry } from "./queue-entry.ts";
import type { Queues } from "./queues.ts";

/**
 * How long a caller without pub/sub polls before it may join the queue, in milliseconds. The delay saves money on REST
 * backends, which bill every request.
 */
const QUEUE_AFTER = 1000;

const QUEUED = ["waiting", "watch", "handed"] as const;
const QUEUE_REPLIES = {
  outcomes: ["granted", "spent", "busy", ...QUEUED],
  counted: QUEUED,
  texts: { handed: "value" },
} as const;

/**
 * One call that waits for a lock on a single Redis server. `Acquisition` runs the loop: it calls `attempt`, sleeps for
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
export class Waiter implements Wait {
  readonly #caller: Caller;
  readonly #queues: Queues;
  /** Whether polling has failed for long enough that the caller has to join the queue. */
  #mustQueue = false;
  /** Whether the caller has been queued, with this token or an earlier one. */
  #hasQueued = false;
  #entry: QueueEntry | undefined;
  /** Routes notifications to the queue entry. Undefined if the caller polls. */
  #local: LocalQueues | undefined;

  constructor(caller: Caller, queues: Queues) {
    this.#caller = caller;
    this.#queues = queues;
  }

  /** A `fair` caller's release hands the lock over even without pub/sub, so polling callers must know to queue. */
  get tag(): Tag | undefined {
    return this.#caller.settings.fair ? ":" : undefined;
  }

  /** Once the caller is queued, a failed request must be retried before its entry expires. */
  get longestPause(): number {
    return this.#hasQueued ? HEARTBEAT : Infinity;
  }

  get #canSubscribe(): boolean {
    return !!this.#queues.runner.transport.wakeups && this.#caller.settings.fair !== false;
  }

  /** Whether even a poll has to check the queue, because the caller must not overtake waiters. */
  get #needsQueue(): boolean {
    const { fair, limit } = this.#caller.settings;
    return fair || limit > 1;
  }

  attempt(send: Send): Promise<Attempt> {
    if (!this.#caller.triesSetFirst || this.#needsQueue) return this.#queueOrPoll(send);
    return this.#queues.runner.set(this.#caller, send).then((granted) => granted ?? this.#queueOrPoll(send));
  }

  leave(): string | undefined {
    const entry = this.#entry;
    if (!entry) return undefined;
    this.#entry = undefined;
    this.#local?.remove(entry);
    return this.#addressOf(entry);
  }

  #queueOrPoll(send: Send): Promise<Attempt> {
    const { waits, settings } = this.#caller;
    const queues = waits && (settings.fair || this.#canSubscribe || this.#mustQueue);
    if (queues && this.#needsQueue) return this.#queue(send);
    if (!queues || !this.#queues.arePermitted) return this.#poll(send);
    return this.#queue(send).catch((thrown) => {
      this.#queues.bypassOrRethrow(thrown);
      return this.#poll(send);
    });
  }

  /** Tries to acquire the lock without joining the queue. */
  async #poll(send: Send): Promise<Attempt> {
    const caller = this.#caller;
    const { limit, fence } = caller.settings;
    const answer = await (this.#needsQueue
      ? this.#request(new QueueEntry(caller), "", send)
      : this.#queues.runner.acquire(caller, fence, caller.wantsTimeLeft, send));
    // A caller that only polls would starve if the queue never empties.
    if (answer.outcome === "relayed" || limit > 1) this.#mustQueue = answer.mono - caller.began >= QUEUE_AFTER;
    answer.neverExpires = caller.wantsTimeLeft && answer.left < 0;
    answer.wasQueued = this.#hasQueued;
    answer.address = this.#entry && this.#addressOf(this.#entry);
    return answer;
  }

  /** Tries to acquire the lock, and joins the queue or refreshes the entry if the lock is held. */
  #queue(send: Send): Promise<Attempt> {
    const entry = this.#entry?.token === this.#caller.token ? this.#entry : this.#newEntry();
    if (entry.grant) return Promise.resolve(this.#onGranted(entry, entry.grant));
    const ttl = this.#local ? ENTRY_TTL : Math.min(ENTRY_TTL + (entry.schedule?.next ?? 0), MAX_ENTRY_TTL);
    return this.#request(entry, `${ttl}`, send);
  }

  #newEntry(): QueueEntry {
    this.leave();
    this.#local = this.#canSubscribe ? this.#queues.localQueues() : undefined;
    this.#entry = new QueueEntry(this.#caller);
    this.#local?.expect(this.#entry);
    return this.#entry;
  }

  /** The entry's address in the queue: its pub/sub channel, or the ID of its token if the caller polls. */
  #addressOf(entry: QueueEntry): string {
    return this.#local?.address ?? entry.id;
  }

  /** Runs the acquire script. `entryTtl` is in milliseconds, or empty to stay out of the queue. */
  async #request(entry: QueueEntry, entryTtl: string, send: Send): Promise<Attempt> {
    const { runner } = this.#queues;
    const { keys, settings, began } = this.#caller;
    const [script, keysOf] = settings.limit > 1 ? [SHARED_ACQUIRE, sharedKeysOf] : [QUEUE_ACQUIRE, queueKeysOf];
    const waited = this.#hasQueued ? `${Math.round(runner.clock.monotonic() - began)}` : "";
    const terms = [`${settings.ttl}`, `${settings.recordTtl}`];
    const args = [entry.token, ...terms, this.#addressOf(entry), entryTtl, waited, settings.fair ? "1" : ""];
    const answer = await runner.run(send, script, QUEUE_REPLIES, keysOf(keys), args);
    const { outcome, value } = answer;
    if (outcome === "granted") return this.#onGranted(entry, answer as Attempt);
    if (outcome === "busy" || outcome === "spent") return answer as Attempt;
    // The lock is reserved for another waiter. Wake it if it is in this process, in case its message was lost.
    if (value) this.#local?.wake(idOf(value.slice(1)));
    const owner = value ? ownerOf(value) : answer.owner;
    const pause = this.#onQueued(entry, answer, runner.clock.monotonic());
    // Only Redis can contain another application's keys. An older Durable Object may just omit the remaining TTL.
    const neverExpires = answer.left < 0 && !runner.transport.server;
    return { ...answer, outcome: "busy", owner, left: -1, pause, neverExpires };
  }

  /** Records that the caller is queued, and returns the delay before its next request, in milliseconds. */
  #onQueued(entry: QueueEntry, { outcome, left, waiters: ahead = 0 }: Reply, now: number): number {
    const local = this.#local;
    this.#hasQueued = true;
    entry.ahead = ahead;
    local?.add(entry);
    // Only the first waiter in each process watches for a crashed holder or an abandoned reservation.
    const watches = !ahead || !local || local.isFirst(entry);
    const expiresIn = watches && left >= 0 && (!ahead || outcome === "handed") ? left + 1 : Infinity;
    // `watch` means that the holder is a polling client or another library, so its release may publish nothing.
    const awaitsMessage = local?.channel.isSubscribed && outcome !== "watch";
    entry.needsMessageUntil = awaitsMessage ? now + expiresIn - 1 : -Infinity;
    entry.schedule ??= new PollingSchedule(this.#caller);
    if (watches && !awaitsMessage) return Math.min(entry.schedule.after(ahead, now), expiresIn);
    return Math.min(Math.max(LONGEST_PAUSE, local?.channel.heartbeat ?? 0), expiresIn);
  }

  #onGranted(entry: QueueEntry, grant: Attempt): Attempt {
    if (!grant.fence) throw malformed([grant.outcome]);
    if (!this.#caller.settings.fence) grant.fence = undefined;
    grant.wasQueued = this.#hasQueued;
    // A message should have arrived before this grant, so the subscription has silently stopped working.
    if (!entry.wasNotified && grant.mono < entry.needsMessageUntil) this.#local?.channel.resubscribe(this.#caller);
    return grant;
  }
}
