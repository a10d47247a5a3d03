import { SortedSet } from "./sorted-set.ts";

/** The last receipts of each lock, in the format of formats.ts. */
export interface ReceiptLists {
  /** Returns "" if the lock has none. */
  get(lock: string): string;
  /** Keeps the list for at least `RECEIPT_TTL`, whatever happens to the lock. */
  set(lock: string, list: string): void;
}

/** The keys that the scripts work on: the few Redis commands that the protocol needs, with Redis semantics. */
export interface Keyspace {
  /** Microseconds since 1970. Calls within one millisecond return increasing values, which fencing tokens rely on. */
  time(): number;
  /** The value of a key that has not expired. */
  get(key: string): string | undefined;
  /** Stores a value for `px` milliseconds. If the keyspace rejects the value, it throws and changes nothing. */
  set(key: string, value: string, px: number): void;
  delete(key: string): void;
  /** Milliseconds until the key expires, or -2 if it does not exist. */
  pttl(key: string): number;
  /** Raises the TTL of a key to `px` milliseconds, but never lowers it. */
  prolong(key: string, px: number): void;
  /** The keys that have not expired. */
  keys(): string[];
  /** Sends a message to all subscribers of the channel. */
  publish(channel: string, message: string): void;
  /**
   * Whether the channel currently has a subscriber. If a keyspace implements this, a waiter stays queued for as long as
   * it is subscribed. Otherwise its queue entry expires unless it sends heartbeats.
   */
  hasSubscriber?(channel: string): boolean;
  /**
   * For keyspaces where writes conflict: how many milliseconds a queue entry lasts beyond what its waiter asks for, for
   * each other process in the queue. A heartbeat that arrives within that extra time writes nothing.
   */
  readonly queueSlack?: number;
  /** For keyspaces in which a key for each receipt would cost too much. */
  readonly receiptLists?: ReceiptLists;
  /**
   * For keyspaces that can keep a sorted set as an object, which scripts then change in place. Other keyspaces keep it
   * as JSON, so every script takes time in proportion to its size.
   */
  getSorted?(key: string): SortedSet;
  setSorted?(key: string, value: SortedSet, px: number): void;
}

/** Returns the sorted set at a key, or an empty one. */
export const readSortedSet = (data: Keyspace, key: string): SortedSet =>
  data.getSorted?.(key) ?? new SortedSet(data.get(key));

/** Stores a sorted set for `px` milliseconds. As in Redis, an empty set has no key. */
export function writeSortedSet(data: Keyspace, key: string, value: SortedSet, px: number): void {
  if (!value.size) data.delete(key);
  else if (data.setSorted) data.setSorted(key, value, px);
  else data.set(key, JSON.stringify(value), px);
}

/** Returns the keyspace's next time in microseconds, given the `last` one that it returned. `now` is in milliseconds. */
export function nextTime(now: number, last: number): number {
  const start = Math.floor(now) * 1000;
  return last >= start && last < start + 999 ? last + 1 : start;
}
