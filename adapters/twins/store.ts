/** Where the twins of the scripts keep their data: the few commands of Redis that the protocol needs, with its meaning. */
export interface Store {
  /** Microseconds since 1970. Each call in one millisecond answers more than the one before: fences rest on that. */
  time(): number;
  /** The value of a key that has not expired. */
  get(key: string): string | undefined;
  /** Stores a value for `px` milliseconds. Throws if the store does not take it, and has then changed nothing. */
  set(key: string, value: string, px: number): void;
  delete(key: string): void;
  /** Milliseconds until the key expires; -2 for a key that is not there. */
  pttl(key: string): number;
  /** Lengthens the life of a key to `px` milliseconds, and never shortens it. */
  prolong(key: string, px: number): void;
  /** The keys that have not expired. */
  keys(): string[];
  /** Sends a message to everybody who is subscribed to the channel. */
  publish(channel: string, message: string): void;
  /**
   * Whether somebody is subscribed to the channel now. Where a store knows that, a subscriber keeps its place in line for as
   * long. Absent: a place lapses unless its waiter asks.
   */
  hasSubscriber?(channel: string): boolean;
  /**
   * For stores where writes conflict: how many milliseconds a queue entry lasts beyond what its waiter asks for, for each
   * other process in the queue. A heartbeat that arrives within that extra time writes nothing.
   */
  readonly queueSlack?: number;
}

/** The next time in microseconds after `last`, which a store returned before. `now` is in milliseconds. */
export function nextTime(now: number, last: number): number {
  const start = Math.floor(now) * 1000;
  return last >= start && last < start + 999 ? last + 1 : start;
}
