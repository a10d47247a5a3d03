import type { Timer } from "../api/clock.ts";
import type { Channel, Channels } from "./channel.ts";
import type { QueueEntry } from "./queue-entry.ts";

/** The places of one name at this address, in order. */
interface LocalQueue {
  readonly entries: Set<QueueEntry>;
  /** Wakes the first of them, whose request refreshes all. Absent while that request is due. */
  heartbeat?: Timer | undefined;
}

/** The places that share an address, and so a subscription: all of a process, or in a Worker a single one. */
export class LocalQueues {
  readonly address: string;
  /** Known once a place was added. */
  channel!: Channel;
  readonly #channels: Channels;
  readonly #byId = new Map<string, QueueEntry>();
  readonly #byLock = new Map<string, LocalQueue>();

  constructor(channels: Channels, address: string) {
    this.#channels = channels;
    this.address = address;
  }

  /** The first request for this place is about to be sent. If messages come already, one may overtake the reply. */
  expect(entry: QueueEntry): void {
    if (this.#channels.shared.has(this.address)) this.#listenFor(entry);
  }

  #listenFor(entry: QueueEntry): void {
    if (!this.#byId.size) this.channel = this.#channels.listen(this.address, this.#onMessage);
    this.#byId.set(entry.id, entry);
  }

  /** Redis replied that it has this place. */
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
    // The next waiter takes over a heartbeat that is due, or the polling.
    if (!queue.heartbeat || !this.channel.isSubscribed) this.first(lock)?.caller.wake();
  }

  /** Makes the waiter with this id send a request, if it is here. */
  wake(id: string): QueueEntry | undefined {
    const entry = this.#byId.get(id);
    entry?.caller.wake();
    return entry;
  }

  readonly #onMessage = (message: string): void => {
    const entry = this.wake(message.split(" ")[0] as string);
    if (entry) entry.wasNotified = true;
    // Messages may have been lost: one request for each name finds out.
    if (!message) for (const lock of this.#byLock.keys()) this.first(lock)?.caller.wake();
  };
}
