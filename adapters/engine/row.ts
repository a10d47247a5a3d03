/** The row of one lock, as a step reads it. */
export interface Row {
  /** The database's time, in microseconds since 1970. */
  time: number;
  /** Grows with every write, and is 0 if the lock has no row. */
  version: number;
  /** When the row was reserved, in milliseconds since 1970, negated by a preempting renewal. A write resets it to 0. */
  reservedAt: number;
  /** The fencing token that guards compare with. 0 lets no guard pass. */
  fence: number;
  /** When the row may be deleted, in milliseconds since 1970, if the store reads that. */
  lives?: number;
  /** What Redis would store under each key of the lock, by key prefix. */
  state: State;
}

export type Entry = [value: string, expires: number];
export type State = Record<string, Entry>;

/** A write that succeeds only if the row still has the version and the reservation that were read. */
export interface Change {
  from: Pick<Row, "version" | "reservedAt" | "lives">;
  version: number;
  fence: number;
  /** When the lock expires and when the row may be deleted, in milliseconds since 1970. */
  expires: number;
  lives: number;
  state: State;
  /**
   * A `grant` gives the lock a new holder, so it is durable and an open guarded transaction blocks it. A `lazy` write may
   * be lost in a crash, because locks expire and waiters rejoin the queue.
   */
  kind: "grant" | "durable" | "lazy";
  messages: [channel: string, message: string][];
}

/** A `preempting` reservation replaces an `ordinary` one that is still active. */
export type Reservation = "ordinary" | "preempting";

/** How long a reservation lasts, in milliseconds. It is short because the process that made it may have died. */
export const RESERVATION_TTL = 1000;

export const HOUR = 3_600_000;

export const isReserved = ({ time, reservedAt }: Row): boolean =>
  reservedAt !== 0 && Math.abs(time / 1000 - Math.abs(reservedAt)) < RESERVATION_TTL;
