import { ENTRY_TTL, MAX_ENTRY_TTL } from "../protocol/formats.ts";
import { queueKeysOf, sharedKeysOf } from "../protocol/keys.ts";
import { QUEUE_ACQUIRE } from "../protocol/queue-scripts.ts";
import { SHARED_ACQUIRE } from "../protocol/shared-scripts.ts";
import { idOf, ownerOf } from "../protocol/token.ts";
import { malformed, type Reply } from "../redis/reply.ts";
import type { Attempt, Caller, Send, Wait } from "../redis/store.ts";
import { HEARTBEAT } from "./channel.ts";
import type { LocalQueues } from "./local-queues.ts";
import { LONGEST_PAUSE, PollingSchedule } from "./polling-schedule.ts";
import { QueueEntry } from "./queue-entry.ts";
import type { Queues } from "./queues.ts";

/** How long a caller polls before it takes a place, in milliseconds, as each request is billed over REST. */
const QUEUE_AFTER = 1000;

const QUEUED = ["waiting", "watch", "handed"] as const;
const QUEUE_REPLIES = {
  outcomes: ["granted", "spent", "busy", ...QUEUED],
  counted: QUEUED,
  texts: { handed: "value" },
} as const;

/**
 * One call that wants a lock at one Redis. If it can subscribe, it joins the line at once, and sleeps until a message wakes
 * it. Otherwise it polls, and joins only when the lock passes from holder to holder without being free.
 */
export class Waiter implements Wait {
  readonly #caller: Caller;
  readonly #queues: Queues;
  /** Whether it has polled in vain for so long that it joins the line. */
  #mustQueue = false;
  /** Whether it has had a place, with this token or an earlier one. */
  #hasQueued = false;
  #entry: QueueEntry | undefined;
  /** Where messages reach its place. A polling caller has none. */
  #local: LocalQueues | undefined;

  constructor(caller: Caller, queues: Queues) {
    this.#caller = caller;
    this.#queues = queues;
  }

  /** A failed request is repeated in time to keep the place. */
  get longestPause(): number {
    return this.#hasQueued ? HEARTBEAT : Infinity;
  }

  get #canSubscribe(): boolean {
    return !!this.#queues.runner.transport.wakeups && this.#caller.settings.fair !== false;
  }

  /** Whether even a poll has to look at the line. */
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

  /** Requests the lock, and takes no place. */
  async #poll(send: Send): Promise<Attempt> {
    const caller = this.#caller;
    const { limit, fence } = caller.settings;
    const answer = await (this.#needsQueue
      ? this.#request(new QueueEntry(caller), "", send)
      : this.#queues.runner.acquire(caller, fence, caller.wantsTimeLeft, send));
    // Beside a line that never empties, a caller that only polls would starve.
    if (answer.outcome === "relayed" || limit > 1) this.#mustQueue = answer.mono - caller.began >= QUEUE_AFTER;
    answer.neverExpires = caller.wantsTimeLeft && answer.left < 0;
    answer.wasQueued = this.#hasQueued;
    return answer;
  }

  /** Requests the lock, else a place in line. */
  #queue(send: Send): Promise<Attempt> {
    const entry = this.#entry?.token === this.#caller.token ? this.#entry : this.#newEntry();
    if (entry.grant) return Promise.resolve(this.#onGranted(entry, entry.grant));
    const ttl = this.#local ? ENTRY_TTL : Math.min(ENTRY_TTL + (entry.pace?.next ?? 0), MAX_ENTRY_TTL);
    return this.#request(entry, `${ttl}`, send);
  }

  #newEntry(): QueueEntry {
    this.leave();
    this.#local = this.#canSubscribe ? this.#queues.localQueues() : undefined;
    this.#entry = new QueueEntry(this.#caller);
    this.#local?.expect(this.#entry);
    return this.#entry;
  }

  /** The channel on which it gets messages, or the id of its token if it polls. */
  #addressOf(entry: QueueEntry): string {
    return this.#local?.address ?? entry.id;
  }

  /** `placeTtl`: in milliseconds, or empty to take no place. */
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
    // The waiter that was handed the lock may be in this process, and its message may have been lost.
    if (value) this.#local?.wake(idOf(value.slice(1)));
    const owner = value ? ownerOf(value) : answer.owner;
    const pause = this.#onQueued(entry, answer, runner.clock.monotonic());
    // Only Redis has keys of other programs. An older Durable Object does not always reply the time left.
    const neverExpires = answer.left < 0 && !runner.transport.server;
    return { ...answer, outcome: "busy", owner, left: -1, pause, neverExpires };
  }

  /** Returns the pause before the next request, in milliseconds. */
  #onQueued(entry: QueueEntry, { outcome, left, waiters: ahead = 0 }: Reply, now: number): number {
    const local = this.#local;
    this.#hasQueued = true;
    local?.add(entry);
    // Only the first waiter of a process watches for a holder or a waiter that has died.
    const watches = !ahead || !local || local.first(this.#caller.keys.lock) === entry;
    const expiresIn = watches && left >= 0 && (!ahead || outcome === "handed") ? left + 1 : Infinity;
    // Behind a holder that polled, or another library, no message comes.
    const awaitsMessage = local?.channel.isSubscribed && outcome !== "watch";
    entry.needsMessageUntil = awaitsMessage ? now + expiresIn - 1 : -Infinity;
    entry.pace ??= new PollingSchedule(this.#caller);
    if (watches && !awaitsMessage) return Math.min(entry.pace.after(ahead, now), expiresIn);
    return Math.min(Math.max(LONGEST_PAUSE, local?.channel.heartbeat ?? 0), expiresIn);
  }

  #onGranted(entry: QueueEntry, grant: Attempt): Attempt {
    if (!grant.fence) throw malformed([grant.outcome]);
    if (!this.#caller.settings.fence) grant.fence = undefined;
    grant.wasQueued = this.#hasQueued;
    // A message should have come first, so the subscription is deaf.
    if (!entry.wasNotified && grant.mono < entry.needsMessageUntil) this.#local?.channel.resubscribe(this.#caller);
    return grant;
  }
}
