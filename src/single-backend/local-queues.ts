import type { Timer } from "../api/clock.ts";
import { MAX_SKIPPED } from "../protocol/formats.ts";
import { HOLDERS_PREFIX } from "../protocol/keys.ts";
import type { Channel, Channels } from "./channel.ts";
import type { QueueEntry } from "./queue-entry.ts";

/** The exclusive or the shared queue entries for one lock at this address, in order. */
interface LocalQueue {
  readonly entries: Set<QueueEntry>;
  first: QueueEntry;
  /** Yields the entries after `first`. A new iterator would have to skip every entry that was deleted before it. */
  readonly rest: Iterator<QueueEntry, undefined>;
  /** Whether so many expired entries are ahead that a release may give up before it reaches a live one. */
  isBehindExpired?: boolean;
  /** Wakes the first entry, whose request refreshes all of them. Undefined while that request is due. */
  heartbeat?: Timer | undefined;
}

/**
 * Shared and exclusive waiters each need their own heartbeat. Only a shared waiter's request admits others to a shared
 * lock, and Redis may have it ahead of an exclusive waiter that is first here.
 */
const queueKeyOf = ({ caller: { keys, settings } }: QueueEntry): string =>
  settings.isShared ? HOLDERS_PREFIX + keys.lock : keys.lock;

/**
 * The queue entries that share an address, and therefore a subscription. Normally these are all the entries in a
 * process, but in a Worker each entry has its own address.
 */
export class LocalQueues {
  readonly address: string;
  /** Set when the first entry is added. */
  channel!: Channel;
  readonly #channels: Channels;
  readonly #byId = new Map<string, QueueEntry>();
  readonly #byLock = new Map<string, LocalQueue>();

  constructor(channels: Channels, address: string) {
    this.#channels = channels;
    this.address = address;
  }

  /**
   * Called before an entry's first request. If the channel is already open, a message may arrive before the response.
   */
  expect(entry: QueueEntry): void {
    if (this.#channels.shared.has(this.address)) this.#listenFor(entry);
  }

  #listenFor(entry: QueueEntry): void {
    if (!this.#byId.size) this.channel = this.#channels.listen(this.address, this.#onMessage);
    this.#byId.set(entry.id, entry);
  }

  /** Called when Redis responds that the entry is queued. */
  add(entry: QueueEntry): void {
    const queue = this.#byLock.get(queueKeyOf(entry)) ?? this.#startQueue(entry);
    queue.entries.add(entry);
    this.#listenFor(entry);
    this.channel.subscribe(entry.caller);

    if (queue.first !== entry) return;
    queue.heartbeat?.cancel();
    queue.heartbeat = this.#channels.background.timer(this.channel.heartbeat, () => {
      queue.heartbeat = undefined;
      queue.first.caller.wake();
    });
  }

  #startQueue(first: QueueEntry): LocalQueue {
    const entries = new Set([first]);
    const queue: LocalQueue = { entries, first, rest: entries.values() };
    queue.rest.next();
    this.#byLock.set(queueKeyOf(first), queue);
    return queue;
  }

  isFirst(entry: QueueEntry): boolean {
    return this.#byLock.get(queueKeyOf(entry))?.first === entry;
  }

  firstExclusive(lock: string): QueueEntry | undefined {
    return this.#byLock.get(lock)?.first;
  }

  remove(entry: QueueEntry): void {
    if (!this.#byId.size || !this.#byId.delete(entry.id)) return;
    if (!this.#byId.size) this.channel.delete(this.#onMessage);

    const queue = this.#byLock.get(queueKeyOf(entry));
    if (!queue?.entries.delete(entry) || queue.first !== entry) return;

    const next = queue.rest.next().value;
    if (!next) {
      queue.heartbeat?.cancel();
      this.#byLock.delete(queueKeyOf(entry));
      return;
    }

    queue.first = next;
    queue.isBehindExpired = !entry.wasNotified && entry.ahead >= MAX_SKIPPED;
    // A shared lock admits several waiters at once, so if this one got no message, the next may have missed its own.
    const mayBeAdmitted = entry.wasGranted && !entry.wasNotified && entry.caller.settings.isShared;
    // The next waiter also takes over an overdue heartbeat, or the polling if there is no subscription. Until there is
    // one, a semaphore therefore admits these waiters one by one, because waking them all would cost a request each.
    if (mayBeAdmitted || !queue.heartbeat || !this.channel.isSubscribed) next.caller.wake();
  }

  /** Called after a release in this process. Wakes the next waiter if the release may have notified nobody. */
  onReleased(lock: string): void {
    if (this.#byLock.size === 0) return;

    for (const queue of [this.#byLock.get(lock), this.#byLock.get(HOLDERS_PREFIX + lock)]) {
      if (queue?.isBehindExpired) queue.first.caller.wake();
    }
  }

  /** Makes the waiter with this ID send a request, if it is at this address. */
  wake(id: string): QueueEntry | undefined {
    const entry = this.#byId.get(id);
    entry?.caller.wake();
    return entry;
  }

  readonly #onMessage = (message: string): void => {
    const entry = this.wake(message);
    if (entry) entry.wasNotified = true;
    // Messages may have been lost, so send one request per lock to catch up.
    if (!message) for (const { first } of this.#byLock.values()) first.caller.wake();
  };
}
