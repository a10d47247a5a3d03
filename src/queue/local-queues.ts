import type { Timer } from "../api/clock.ts";
import type { Channel, Channels } from "./channel.ts";
import type { QueueEntry } from "./queue-entry.ts";

/** The queue entries for one lock at this address, in order. */
interface LocalQueue {
  readonly entries: Set<QueueEntry>;
  /** Wakes the first entry, whose request refreshes all of them. Undefined while that request is due. */
  heartbeat?: Timer | undefined;
}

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
    const { lock } = entry.caller.keys;
    const queue = this.#byLock.get(lock) ?? { entries: new Set() };
    this.#byLock.set(lock, queue);
    queue.entries.add(entry);
    this.#listenFor(entry);
    this.channel.subscribe(entry.caller);
    if (this.first(lock) !== entry) return;
    queue.heartbeat?.cancel();
    queue.heartbeat = this.#channels.background.timer(this.channel.heartbeat, () => {
      queue.heartbeat = undefined;
      this.first(lock)?.caller.wake();
    });
  }

  first(lock: string): QueueEntry | undefined {
    return this.#byLock.get(lock)?.entries.values().next().value;
  }

  remove(entry: QueueEntry): void {
    if (!this.#byId.size || !this.#byId.delete(entry.id)) return;
    if (!this.#byId.size) this.channel.delete(this.#onMessage);
    const { lock } = entry.caller.keys;
    const queue = this.#byLock.get(lock);
    const wasFirst = this.first(lock) === entry;
    if (!queue?.entries.delete(entry) || !wasFirst) return;
    if (!queue.entries.size) {
      queue.heartbeat?.cancel();
      this.#byLock.delete(lock);
    }
    // The next waiter takes over an overdue heartbeat, or the polling if there is no subscription.
    if (!queue.heartbeat || !this.channel.isSubscribed) this.first(lock)?.caller.wake();
  }

  /** Makes the waiter with this ID send a request, if it is at this address. */
  wake(id: string): QueueEntry | undefined {
    const entry = this.#byId.get(id);
    entry?.caller.wake();
    return entry;
  }

  readonly #onMessage = (message: string): void => {
    const entry = this.wake(message.split(" ")[0] as string);
    if (entry) entry.wasNotified = true;
    // Messages may have been lost, so send one request per lock to catch up.
    if (!message) for (const lock of this.#byLock.keys()) this.first(lock)?.caller.wake();
  };
}
